// Non-cryptographic hashing, the same bits on every compiler and machine: XXH3 for texts, and a chain for events, of
// which there are millions a second. For what an adversary may try to collide, use Digest (digest.hpp).
#pragma once

#include <bit>
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace conclave {

static_assert(std::endian::native == std::endian::little,
              "canonical encodings are hashed in place: little-endian only");

/// 128 bits: a fingerprint of a run, or of a part of it.
struct Hash128 {
  std::uint64_t low = 0;
  std::uint64_t high = 0;

  constexpr auto operator<=>(const Hash128&) const = default;
  /// As numbers of 128 bits, without the carry out. A sum of hashes stands for a set in which things count.
  constexpr Hash128& operator+=(Hash128 other) {
    low += other.low;
    high += other.high + (low < other.low ? 1 : 0);
    return *this;
  }
  /// 32 lower-case hexadecimal digits, high half first.
  std::string text() const;
};

std::uint64_t hash64(std::string_view bytes, std::uint64_t seed = 0);
Hash128 hash128(std::string_view bytes);

/// A product folded into 64 bits: the step that XXH3 and wyhash are made of.
constexpr std::uint64_t folded_product(std::uint64_t a, std::uint64_t b) {
  __extension__ using Wide = unsigned __int128;
  const Wide product = static_cast<Wide>(a) * b;
  return static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64);
}

/// One link of a hash chain: the state so far and four words of content. Two rounds of a Feistel network, so for equal
/// content it is a permutation of the states: chains that have parted once do not meet again by what is equal in them.
constexpr Hash128 chain(Hash128 state, std::uint64_t a, std::uint64_t b, std::uint64_t c, std::uint64_t d) {
  constexpr std::uint64_t kDigitsOfPi[] = {0x243f6a8885a308d3u, 0x13198a2e03707344u, 0xa4093822299f31d0u,
                                           0x082efa98ec4e6c89u};  // any constants with bits of both kinds would do
  const std::uint64_t high = state.high + folded_product(state.low ^ a ^ kDigitsOfPi[0], b ^ kDigitsOfPi[1]);
  const std::uint64_t low = state.low + folded_product(high ^ c ^ kDigitsOfPi[2], d ^ kDigitsOfPi[3]);
  return {low, high};
}

}  // namespace conclave
