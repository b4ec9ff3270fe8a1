eventd_module(NAME actors
  PUBLIC eventd::storage CAF::core
  PRIVATE Boost::json Boost::url date::date-tz OpenSSL::Crypto
    PkgConfig::cjose simdjson::simdjson
  PRECOMPILED caf
  JOIN "text/|object/|filter/|kind/|registry/|source/.*/" .)
