// What observers keep of a digest for the whole run. Two digests that differ get the same hash with probability 2^-64.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string>

#include "core/digest.hpp"
#include "core/hash.hpp"

namespace conclave {

[[gnu::flatten]] inline std::uint64_t digest_hash(const Digest& digest) {
  const auto words = std::bit_cast<std::array<std::uint64_t, 4>>(digest.bytes);
  return chain({}, words[0], words[1], words[2], words[3]).low;
}

/// Keeps the bytes of a digest that messages show, and a hash of all its bytes.
class ShortDigest {
 public:
  [[gnu::always_inline]] explicit ShortDigest(const Digest& digest) : hash_(digest_hash(digest)) {
    std::memcpy(shown_.data(), digest.bytes.data(), shown_.size());
  }

  [[gnu::always_inline]] bool operator==(const ShortDigest& other) const { return hash_ == other.hash_; }
  /// Digests that differ in their shown bytes keep their order.
  bool operator<(const ShortDigest& other) const {
    return shown_ != other.shown_ ? shown_ < other.shown_ : hash_ < other.hash_;
  }
  /// Returns the same text as Digest::text().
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
