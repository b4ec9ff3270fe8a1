# eventd reads the files of RocksDB itself, to find and repair damage.
if(NOT RocksDB_VERSION MATCHES "^(7\\.8|9\\.10)\\.")
  message(FATAL_ERROR "eventd was checked with RocksDB 7.8 and 9.10, but found "
    "${RocksDB_VERSION}, with which it could lose data. Build it on Debian 12 or "
    "13, or see docs/internals/decisions/0053-only-verified-rocksdb-versions-are-supported.md")
endif()
