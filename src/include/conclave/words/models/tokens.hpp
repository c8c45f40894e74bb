// Token counts: those of one call, and options that give them as a constant or a distribution.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/options/random_duration.hpp"

namespace conclave {

/// The most input or output tokens of one call.
inline constexpr std::uint64_t kCallTokensMax = 100'000'000;

struct TokenUsage {
  std::uint64_t input = 0;  ///< It includes `cached`.
  std::uint64_t cached = 0;
  std::uint64_t output = 0;

  bool operator==(const TokenUsage&) const = default;
  TokenUsage& operator+=(const TokenUsage& other) {
    input += other.input;
    cached += other.cached;
    output += other.output;
    return *this;
  }
  static void fields(auto& self, auto& field) {
    field("input", self.input);
    field("cached", self.cached);
    field("output", self.output);
  }
};

/// `500`, or `{ mean: 500, distribution: lognormal, shape: 0.8, cap: 4096 }`.
struct TokenCount {
  std::uint64_t mean = 0;
  DurationLaw distribution = DurationLaw::exponential;
  std::optional<Factor> shape{};
  std::optional<Factor> alpha{};
  std::optional<std::uint64_t> deviation{};
  std::optional<std::uint64_t> cap{};

  static TokenCount fixed(std::uint64_t tokens) { return {.mean = tokens, .distribution = DurationLaw::fixed}; }
  /// The sample is rounded to the nearest integer, and is at most kCallTokensMax.
  std::uint64_t sample(const Stream& draws) const;
  static const ParamTable& keys();
};

template <>
struct ParamType<TokenCount> {
  static std::string name() { return "integer, or distribution"; }
  static std::string schema();
  static std::optional<TokenCount> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const TokenCount& count);
};

template <>
struct SectionOf<TokenCount> {
  static const ParamTable* table() { return &TokenCount::keys(); }
};

}  // namespace conclave
