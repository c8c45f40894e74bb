// What observers keep of a digest for the whole run. Two digests that differ get the same hash with probability 2^-64.
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <string>

#include "core/digest.hpp"
#include "core/hash.hpp"

namespace conclave {

inline std::uint64_t digest_hash(const Digest& digest) {
  return hash64({reinterpret_cast<const char*>(digest.bytes.data()), digest.bytes.size()});
}

/// The bytes that messages show, and the hash of all.
class ShortDigest {
 public:
  explicit ShortDigest(const Digest& digest) : hash_(digest_hash(digest)) {
    std::memcpy(shown_.data(), digest.bytes.data(), shown_.size());
  }

  bool operator==(const ShortDigest&) const = default;
  /// Digests that differ in their shown bytes keep their order.
  bool operator<(const ShortDigest& other) const {
    return shown_ != other.shown_ ? shown_ < other.shown_ : hash_ < other.hash_;
  }
  /// As Digest::text().
  std::string text() const {
    std::string out;
    append_hex(out, shown_.data(), shown_.size());
    return out;
  }

 private:
  std::uint64_t hash_;
  std::array<std::uint8_t, kShownBytes> shown_{};
};

}  // namespace conclave
