# The example of docs/sources.md, built and run like any other test.
eventd_test(NAME page_source_test
  SOURCES page_source.cpp page_source.hpp page_source_test.cpp
  LINK eventd::actors Boost::json)
