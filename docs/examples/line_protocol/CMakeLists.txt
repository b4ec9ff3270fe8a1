# The example of docs/internals/add-a-protocol.md, built and run as a test.
eventd_test(NAME line_protocol_test
  SOURCES line_protocol.cpp line_protocol.hpp line_protocol_test.cpp
  LINK eventd::runtime)
