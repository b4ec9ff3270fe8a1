# The example of docs/internals/write-a-source.md, built and run as a test.
eventd_test(NAME page_source_test
  SOURCES page_source.cpp page_source.hpp page_source_test.cpp
  LINK eventd::actors Boost::json)
