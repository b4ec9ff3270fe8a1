eventd_module(NAME actors
  PUBLIC eventd::storage CAF::core
  PRIVATE Boost::json Boost::url date::date-tz OpenSSL::Crypto
    PkgConfig::cjose simdjson::simdjson
  PRECOMPILED caf json
  JOIN "(text|object|filter|source/.*)/" "(kind|registry|store)/"
    "(protocol|host|cluster|link)/"
    "(log_writer|replica|reader|mender|scrubber|reclaimer)/"
    "(directory|channel)/"
    "(subscription|supervisor)/" "(engine|source|delivery)/"
    "(group|workload)/")
