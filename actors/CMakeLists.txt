eventd_module(NAME actors
  PUBLIC eventd::storage CAF::core fmt::fmt
  PRIVATE Boost::json Boost::url date::date-tz OpenSSL::Crypto
    PkgConfig::cjose PkgConfig::pcre2 simdjson::simdjson
  PRECOMPILED
  HOT "base/text/|channel/([^/]*$|index/|reader/)|log/writer/" "log/replica/"
    "cluster/(link/(link|link_bytes|short_forms)\\.cpp|forwarder|local_actors)"
  JOIN "(base/object|base/filter|kind|objects|source/.*)/" "(base|cluster|log)/"
    "(channel|subscription|control/supervisor|channel_sender)/"
    "(source|group|extensions/(engine|workload))/"
    "(control|extensions/rollout)/")
