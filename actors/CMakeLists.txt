eventd_module(NAME actors
  PUBLIC eventd::storage CAF::core fmt::fmt
  PRIVATE Boost::json Boost::url date::date-tz OpenSSL::Crypto
    PkgConfig::cjose PkgConfig::pcre2 simdjson::simdjson
  PRECOMPILED
  HOT "(channel|index|log_writer|reader|text)/" "replica/"
    "link/(link|link_bytes|short_forms)\\.cpp|cluster/(forwarder|local_actors)"
  JOIN "(object|filter|kind|registry|store|source/.*)/"
    "(protocol|tracing|host|cluster|link|directory|mender|scrubber|reclaimer)/"
    "(later|subscription|supervisor|delivery)/" "(engine|source|group|workload)/"
    "(controller|runner|rollout)/")
