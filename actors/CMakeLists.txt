eventd_module(NAME actors
  FOLDERS .
  PUBLIC eventd::storage CAF::core
  PRIVATE Boost::json Boost::url date::date-tz OpenSSL::Crypto
    PkgConfig::cjose simdjson::simdjson
  PRECOMPILED caf)
