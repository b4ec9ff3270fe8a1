eventd_module(NAME storage
  FOLDERS .
  PUBLIC Boost::headers Boost::system
  PRIVATE eventd::rocksdb Raft::raft
  PRECOMPILED std)
