eventd_module(NAME storage
  PUBLIC Boost::headers Boost::system
  PRIVATE eventd::rocksdb Raft::raft PkgConfig::isal PkgConfig::liblz4
  HOT "(raft|state)/" .)

# Debian builds RocksDB for any processor of an architecture, so its CRC32C may
# not use the instruction. Where RocksDB is linked in, it calls ours instead.
foreach(function 6ExtendEjPKcm 13Crc32cCombineEjjm)
  set(symbol _ZN7rocksdb6crc32c${function})
  target_link_options(eventd_storage INTERFACE
    LINKER:--wrap=${symbol},--undefined=__wrap_${symbol})
endforeach()
