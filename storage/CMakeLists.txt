eventd_module(NAME storage
  PUBLIC Boost::headers Boost::system
  PRIVATE eventd::rocksdb Raft::raft PkgConfig::isal PkgConfig::liblz4
  HOT "(raft|state)/" .)

# Debian builds RocksDB for any processor of an architecture, so its CRC32C may
# not use the instruction. Where RocksDB is linked in, it calls ours instead.
set(extend _ZN7rocksdb6crc32c6ExtendEjPKcm)
target_link_options(eventd_storage INTERFACE
  LINKER:--wrap=${extend},--undefined=__wrap_${extend})
