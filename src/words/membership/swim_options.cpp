#include "words/membership/swim_options.hpp"

#include <algorithm>
#include <bit>

#include "core/groups/agent_options.hpp"
#include "core/groups/group_stack.hpp"
#include "core/variants.hpp"

namespace conclave {

namespace {

__extension__ using WideUnsigned = unsigned __int128;

/// The size of the largest message with piggybacked updates, without those updates.
constexpr std::uint64_t kSwimHeaderBytes = 20;
/// Up to this size, memberlist does not scale the interval of full exchanges.
constexpr std::uint32_t kUnscaledMembersMax = 32;

std::uint32_t decimal_digits(std::uint32_t n) {
  std::uint32_t digits = 1;
  for (; n >= 10; n /= 10) digits++;
  return digits;
}

/// 1000 × max(1, log10 n), rounded down as memberlist does. The digits keep powers of ten exact.
std::uint64_t size_factor_thousandths(std::uint32_t n) {
  if (n <= 10) return 1000;
  return std::max<std::uint64_t>(1000 * fixed_log2(n) / fixed_log2(10), 1000 * (decimal_digits(n) - 1));
}

Duration times_ratio(Duration duration, std::uint64_t numerator, std::uint64_t denominator) {
  const WideUnsigned scaled = static_cast<WideUnsigned>(duration.count()) * numerator / denominator;
  return Duration(static_cast<std::int64_t>(std::min(scaled, static_cast<WideUnsigned>(kLongestDuration.count()))));
}

}  // namespace

std::uint64_t fixed_log2(std::uint32_t n) {
  constexpr int kPoint = 62;
  const int whole = 31 - std::countl_zero(n);
  auto result = static_cast<std::uint64_t>(whole);

  // Squaring a mantissa in [1, 2) doubles its logarithm, which moves the next bit in front of the point.
  std::uint64_t mantissa = std::uint64_t{n} << (kPoint - whole);
  for (int bit = 0; bit < 32; bit++) {
    mantissa = static_cast<std::uint64_t>(static_cast<WideUnsigned>(mantissa) * mantissa >> kPoint);
    const std::uint64_t carry = mantissa >> (kPoint + 1);
    result = result << 1 | carry;
    mantissa >>= carry;
  }
  return result;
}

const ParamTable& SwimOptions::params() {
  static const auto table = swim_params<SwimOptions>();
  return table;
}

std::uint32_t SwimOptions::confirmations_expected(std::uint32_t n) const {
  // Neither the suspect nor the first accuser can confirm.
  const bool possible = suspicion_max_multiplier > 1 && suspicion_multiplier > 2 && n >= suspicion_multiplier;
  return possible ? suspicion_multiplier - 2 : 0;
}

Duration SwimOptions::suspicion_lasts(std::uint32_t n, std::uint32_t confirmations) const {
  const Duration shortest =
      suspicion_timeout.value_or(times_ratio(probe_interval, suspicion_multiplier * size_factor_thousandths(n), 1000));
  const std::uint32_t expected = confirmations_expected(n);
  if (confirmations >= expected) return shortest;
  const Duration longest = repeated(shortest, suspicion_max_multiplier);
  return longest - times_ratio(longest - shortest, fixed_log2(confirmations + 1), fixed_log2(expected + 1));
}

std::uint32_t SwimOptions::transmission_limit(std::uint32_t n) const {
  return transmissions.value_or(retransmit_multiplier * decimal_digits(n));
}

Duration SwimOptions::scaled_exchange_interval(std::uint32_t n) const {
  std::uint64_t multiplier = 1;
  for (std::uint64_t size = kUnscaledMembersMax; size < n; size *= 2) multiplier++;
  return repeated(exchange_interval, multiplier);
}

std::uint64_t SwimOptions::smallest_packet_bytes() const {
  return kSwimHeaderBytes + entry_size.bytes;
}

std::uint32_t SwimOptions::updates_per_packet() const {
  return static_cast<std::uint32_t>(
      std::max<std::uint64_t>(1, (packet_size.bytes - kSwimHeaderBytes) / entry_size.bytes));
}

std::optional<SwimOptions> swim_options_of(const NetworkEstimate& estimate, const Group& group) {
  const std::string_view component = version_options(estimate, group.name, "swim") ? "swim" : "swim_layer";
  const std::string_view version = version_in_stack(estimate, group.name, component);
  std::optional<SwimOptions> slowest = stack_options<SwimOptions>(estimate, group.name, version);
  if (!slowest) return std::nullopt;

  for (const Value* own : AgentOptions(estimate, group).all(version)) {
    const auto time = [own](std::string_view name) { return option_in<Duration>(own, name).value_or(Duration()); };
    slowest->probe_interval = std::max(slowest->probe_interval, time("probe_interval"));
    slowest->probe_timeout = std::max(slowest->probe_timeout, time("probe_timeout"));
  }
  return slowest;
}

}  // namespace conclave
