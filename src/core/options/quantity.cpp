#include "core/options/quantity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/text/decimal.hpp"
#include "core/units.hpp"

namespace conclave {

namespace {

/// Steps of a probability: fine enough for `0.000001%`.
constexpr double kProbabilitySteps = 1e8;

std::optional<std::uint64_t> read_integer(std::string_view text) {
  std::uint64_t value = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (failed != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::uint64_t steps_of(Duration value) {
  return static_cast<std::uint64_t>(value.count());
}
std::uint64_t steps_of(ByteCount value) {
  return value.bytes;
}
std::uint64_t steps_of(Bandwidth value) {
  return value.bits_per_second;
}
std::uint64_t steps_of(ComputeSpeed value) {
  return value.flops;
}
std::uint64_t steps_of(Factor value) {
  return value.millionths;
}
std::uint64_t steps_of(Probability value) {
  return static_cast<std::uint64_t>(value.value() * kProbabilitySteps + 0.5);
}

template <class Unit>
std::optional<Quantity> read(std::string_view text, Quantity::Kind kind) {
  Unit value{};
  if (parse(text, value)) return std::nullopt;
  return Quantity{kind, steps_of(value)};
}

/// The units of a rate, and how many of each an hour has.
constexpr std::pair<std::string_view, std::uint64_t> kRateUnits[] = {{"/s", 3600}, {"/min", 60}, {"/h", 1}};

std::optional<Quantity> read_rate(std::string_view text) {
  for (const auto& [unit, per_hour] : kRateUnits) {
    if (!text.ends_with(unit)) continue;
    const std::string_view number = text.substr(0, text.size() - unit.size());
    // Six decimals let text() keep the unit. A very low rate needs the finer steps of a rate per hour.
    if (Factor factor; !parse(number, factor)) return Quantity{Quantity::Kind::rate, factor.millionths * per_hour};
    if (const auto steps = decimal_steps(number, Factor::kOne * per_hour, Factor::kMost))
      return Quantity{Quantity::Kind::rate, *steps};
  }
  return std::nullopt;
}

std::string text_of_rate(std::uint64_t steps) {
  const auto* unit = std::ranges::find_if(kRateUnits, [&](const auto& each) { return steps % each.second == 0; });
  return fmt::format("{}{}", text(Factor{steps / unit->second}), unit->first);
}

/// Without the zeros at the end of its decimals.
std::string trimmed(std::string decimal) {
  decimal.erase(decimal.find_last_not_of('0') + 1);
  if (decimal.back() == '.') decimal.pop_back();
  return decimal;
}

}  // namespace

double Quantity::number() const {
  const auto value = static_cast<double>(steps);
  switch (kind) {
    case Quantity::Kind::number: return value / static_cast<double>(Factor::kOne);
    case Quantity::Kind::probability: return value / kProbabilitySteps;
    case Quantity::Kind::rate: return value / static_cast<double>(Factor::kOne * kRateUnits[0].second);
    default: return value;
  }
}

std::optional<Quantity> parse_quantity(std::string_view text) {
  if (const auto integer = read_integer(text)) return Quantity{Quantity::Kind::integer, *integer};
  if (auto number = read<Factor>(text, Quantity::Kind::number)) return number;
  if (auto duration = read<Duration>(text, Quantity::Kind::duration)) return duration;
  if (auto size = read<ByteCount>(text, Quantity::Kind::size)) return size;
  if (auto bandwidth = read<Bandwidth>(text, Quantity::Kind::bandwidth)) return bandwidth;
  if (auto speed = read<ComputeSpeed>(text, Quantity::Kind::speed)) return speed;
  if (auto rate = read_rate(text)) return rate;
  return read<Probability>(text, Quantity::Kind::probability);
}

std::string text(const Quantity& quantity) {
  switch (quantity.kind) {
    case Quantity::Kind::integer: return fmt::format("{}", quantity.steps);
    case Quantity::Kind::number: return text(Factor{quantity.steps});
    case Quantity::Kind::duration: return text(Duration(static_cast<std::int64_t>(quantity.steps)));
    case Quantity::Kind::size: return text(ByteCount{quantity.steps});
    case Quantity::Kind::bandwidth: return text(Bandwidth{quantity.steps});
    case Quantity::Kind::speed: return text(ComputeSpeed{quantity.steps});
    case Quantity::Kind::rate: return text_of_rate(quantity.steps);
    case Quantity::Kind::probability: break;
  }
  constexpr std::uint64_t kPercent = 1'000'000;
  return trimmed(fmt::format("{}.{:06}", quantity.steps / kPercent, quantity.steps % kPercent)) + "%";
}

std::optional<QuantityRange> parse_range(std::string_view text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string_view::npos) return std::nullopt;
  auto low = parse_quantity(text.substr(0, dots));
  auto high = parse_quantity(text.substr(dots + 2));
  if (!low || !high) return std::nullopt;
  for (Quantity* end : {&*low, &*high}) {
    const Quantity& other = end == &*low ? *high : *low;
    if (end->kind == Quantity::Kind::integer && other.kind == Quantity::Kind::number &&
        end->steps <= Factor::kOne * 1000)
      *end = {Quantity::Kind::number, end->steps * Factor::kOne};
  }
  if (low->kind != high->kind || low->steps > high->steps) return std::nullopt;
  return QuantityRange{*low, *high};
}

}  // namespace conclave
