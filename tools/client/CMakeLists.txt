eventd_module(NAME client
  PUBLIC eventd::runtime
  PRIVATE CLI11::CLI11
  PRECOMPILED)
