// A random order of 0..size-1 that is computed from a key instead of stored: a Feistel network over the next power of
// four, applied again until the result is in range (cycle walking).
#pragma once

#include <cstdint>

#include "core/random.hpp"

namespace conclave {

class KeyedPermutation {
 public:
  KeyedPermutation(std::uint32_t size, std::uint64_t key) : key_(key), size_(size) {
    while (std::uint64_t{1} << (2 * half_bits_) < size) half_bits_++;
  }

  /// Requires position < size.
  std::uint32_t operator[](std::uint32_t position) const {
    do position = encrypt(position);
    while (position >= size_);
    return position;
  }

 private:
  /// Halves of a few bits need more than the usual four rounds to give uniform orders.
  static constexpr std::uint64_t kRounds = 8;

  std::uint32_t encrypt(std::uint32_t value) const {
    const std::uint32_t mask = (1u << half_bits_) - 1;
    std::uint32_t left = value >> half_bits_, right = value & mask;
    for (std::uint64_t round = 0; round < kRounds; round++) {
      const std::uint32_t mixed = left ^ (static_cast<std::uint32_t>(mix(key_ + (round << 32 | right))) & mask);
      left = right;
      right = mixed;
    }
    return left << half_bits_ | right;
  }

  std::uint64_t key_;
  std::uint32_t size_;
  std::uint32_t half_bits_ = 2;
};

}  // namespace conclave
