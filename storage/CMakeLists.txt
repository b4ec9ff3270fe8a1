eventd_module(NAME storage
  PUBLIC Boost::headers Boost::system
  PRIVATE eventd::rocksdb Raft::raft
  PRECOMPILED std
  JOIN .)
