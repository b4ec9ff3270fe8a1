// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <sstream>

#include <boost/beast/version.hpp>
#include <boost/version.hpp>
#include <caf/config.hpp>
#include <openssl/crypto.h>
#include <rocksdb/version.h>

#include "runtime/base/config/config.hpp"
#include "storage/raft/shim.h"

namespace eventd::runtime {

namespace {

std::string boost_version() {
  return std::to_string(BOOST_VERSION / 100'000) + "."
         + std::to_string(BOOST_VERSION / 100 % 1'000);
}

std::string caf_version() {
  return std::to_string(CAF_VERSION / 10'000) + "."
         + std::to_string(CAF_VERSION / 100 % 100) + "."
         + std::to_string(CAF_VERSION % 100);
}

std::string rocksdb_version() {
  return std::to_string(ROCKSDB_MAJOR) + "." + std::to_string(ROCKSDB_MINOR)
         + "." + std::to_string(ROCKSDB_PATCH);
}

} // namespace

std::string version_number() {
  return EVENTD_VERSION;
}

std::string version_text() {
  std::ostringstream out;
  out << "eventd " << EVENTD_VERSION << "\nBoost.Beast " << BOOST_BEAST_VERSION
      << " (Boost " << boost_version() << ")\nRocksDB " << rocksdb_version()
      << "\nCAF " << caf_version() << "\nlibraft " << shim_version()
      << "\nOpenSSL " << OpenSSL_version(OPENSSL_VERSION) << "\n";
  return out.str();
}

std::string version_json() {
  std::ostringstream out;
  out << R"({"eventd":")" << EVENTD_VERSION << R"(","beast":")"
      << BOOST_BEAST_VERSION << R"(","boost":")" << boost_version()
      << R"(","rocksdb":")" << rocksdb_version() << R"(","caf":")"
      << caf_version() << R"(","libraft":")" << shim_version()
      << R"(","openssl":")" << OpenSSL_version(OPENSSL_VERSION) << R"("})";
  return out.str();
}

} // namespace eventd::runtime
