#include "simulator/import/tables/sheet_units.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "core/params.hpp"
#include "core/text/decimal.hpp"
#include "simulator/import/tables/sheet.hpp"

namespace conclave {

namespace {

struct UnitSpellings {
  QuantityKind kind;
  std::string_view unit;
  std::string_view others;  ///< folded, each between spaces
};

constexpr UnitSpellings kUnitSpellings[] = {
    {QuantityKind::duration, "ns", " nsec nsecs nanos nanosec nanosecs nanosecond nanoseconds "},
    {QuantityKind::duration, "us",
     " \u03bcs \u03bcsec \u03bcsecs usec usecs micros microsec microsecs microsecond microseconds "},
    {QuantityKind::duration, "ms", " msec msecs millis millisec millisecs millisecond milliseconds "},
    {QuantityKind::duration, "s", " sec secs second seconds "},
    {QuantityKind::duration, "min", " mins minute minutes "},
    {QuantityKind::duration, "h", " hr hrs hour hours "},
    {QuantityKind::size, "B", " byte bytes "},
    {QuantityKind::size, "kB", ""},
    {QuantityKind::size, "KiB", ""},
    {QuantityKind::size, "MB", ""},
    {QuantityKind::size, "MiB", ""},
    {QuantityKind::size, "GB", ""},
    {QuantityKind::size, "GiB", ""},
    {QuantityKind::bandwidth, "bps", " b/s bit/s bits/s "},
    {QuantityKind::bandwidth, "kbps", " kb/s kbit/s kbits/s kbit "},
    {QuantityKind::bandwidth, "Mbps", " mb/s mbit/s mbits/s mbit "},
    {QuantityKind::bandwidth, "Gbps", " gb/s gbit/s gbits/s gbit "},
    {QuantityKind::bandwidth, "Tbps", " tb/s tbit/s tbits/s "},
    {QuantityKind::speed, "f", " flop flops "},
    {QuantityKind::speed, "kf", " kflop kflops "},
    {QuantityKind::speed, "Mf", " mflop mflops "},
    {QuantityKind::speed, "Gf", " gflop gflops "},
    {QuantityKind::speed, "Tf", " tflop tflops "},
    {QuantityKind::probability, "%", " percent pct "}};

/// `digits` times ten to the power of `exponent`, times `factor`, rounded half up. Returns nothing above 10^18.
std::optional<std::uint64_t> scaled_decimal(std::string_view digits, long exponent, std::uint64_t factor) {
  __extension__ using Wide = unsigned __int128;
  constexpr std::size_t kDigitsMax = 24;  // times the largest factor, an hour in nanoseconds, fits 128 bits
  constexpr Wide kResultMax = 1'000'000'000'000'000'000;
  if (digits.size() > kDigitsMax) {
    exponent += static_cast<long>(digits.size() - kDigitsMax);
    digits = digits.substr(0, kDigitsMax);
  }

  Wide value = 0;
  for (const char digit : digits) value = value * 10 + static_cast<unsigned>(digit - '0');
  value *= factor;

  for (; exponent > 0 && value <= kResultMax; exponent--) value *= 10;
  for (; exponent < 0 && value > 0; exponent++) value = (value + (exponent == -1 ? 5 : 0)) / 10;
  if (value > kResultMax) return std::nullopt;
  return static_cast<std::uint64_t>(value);
}

template <class Quantity>
bool parses_as(const std::string& text) {
  Quantity value{};
  return !parse(text, value);
}

/// Whether `number` times `factor` is an integer.
bool is_whole_multiple(const Decimal& number, std::uint64_t factor) {
  auto scaled = number.mantissa * factor;
  for (std::int64_t i = 0; i < number.places; i++, scaled /= 10)
    if (scaled % 10 != 0) return false;
  return true;
}

/// The size of `unit` in the smallest unit of its kind.
template <class Quantity>
Quantity one_unit(const std::string& unit) {
  Quantity value{};
  parse("1" + unit, value);
  return value;
}

}  // namespace

QuantityKind quantity_kind(std::string_view type) {
  if (type.ends_with(ParamType<Factor>::name())) return QuantityKind::number;  // also `signed number`
  if (type == ParamType<std::uint32_t>::name()) return QuantityKind::integer;
  if (type == ParamType<Duration>::name()) return QuantityKind::duration;
  if (type == ParamType<ByteCount>::name()) return QuantityKind::size;
  if (type == ParamType<Bandwidth>::name()) return QuantityKind::bandwidth;
  if (type == ParamType<ComputeSpeed>::name()) return QuantityKind::speed;
  if (type == ParamType<Probability>::name()) return QuantityKind::probability;
  return type == ParamType<std::string>::name() ? QuantityKind::text : QuantityKind::other;
}

std::optional<std::string> standard_unit(QuantityKind kind, std::string_view written) {
  if (written.ends_with('.')) written.remove_suffix(1);
  if (written.ends_with("/sec")) written.remove_suffix(2);

  const std::string lower = folded(written);
  if (kind == QuantityKind::size && written.ends_with('b') && written != lower) return std::nullopt;
  if (kind == QuantityKind::bandwidth && (written.ends_with("Bps") || written.find("B/") != written.npos))
    return std::nullopt;
  if (lower.empty() || lower.find(' ') != lower.npos) return std::nullopt;

  for (const UnitSpellings& known : kUnitSpellings) {
    if (known.kind == kind && (lower == folded(known.unit) || known.others.find(" " + lower + " ") != lower.npos))
      return std::string(known.unit);
  }
  return std::nullopt;
}

bool is_any_unit(const std::string& text) {
  const auto kinds = {QuantityKind::duration, QuantityKind::size, QuantityKind::bandwidth, QuantityKind::speed,
                      QuantityKind::probability};
  return std::ranges::any_of(kinds, [&](QuantityKind kind) { return standard_unit(kind, text).has_value(); });
}

DecimalNumber::DecimalNumber(std::string digits, long exponent) : digits_(std::move(digits)), exponent_(exponent) {
  digits_.erase(0, digits_.find_first_not_of('0'));
  for (; digits_.ends_with('0'); exponent_++) digits_.pop_back();
  if (digits_.empty()) exponent_ = 0;
}

std::string DecimalNumber::text() const {
  if (is_zero()) return "0";
  if (exponent_ >= 0) return digits_ + std::string(static_cast<std::size_t>(exponent_), '0');
  const auto decimals = static_cast<std::size_t>(-exponent_);
  if (decimals >= digits_.size()) return "0." + std::string(decimals - digits_.size(), '0') + digits_;
  return std::string(digits_).insert(digits_.size() - decimals, ".");
}

std::optional<std::string> DecimalNumber::rounded_text(QuantityKind kind, const std::string& unit) const {
  // parse() would round a finer or longer number too, but this text goes into the resolved scenario and its hash.
  constexpr std::size_t kKeptDigitsMax = 18;
  const std::string plain = text(), exact = plain + unit;
  const bool is_short = plain.size() - (exponent_ < 0 ? 1 : 0) <= kKeptDigitsMax;
  std::string_view rest = plain;
  const Decimal number = Decimal::take(rest).value_or(Decimal{});

  // `factor` converts to the smallest unit, and `shift` is the power of ten between that unit and `result_unit`.
  const auto round = [&](bool parses, std::uint64_t factor, long shift,
                         const char* result_unit) -> std::optional<std::string> {
    const bool fits =
        kind == QuantityKind::probability ? number.divided_by(100) <= 1 : is_whole_multiple(number, factor);
    if (parses && is_short && fits) return exact;
    const std::optional<std::uint64_t> count = scaled_decimal(digits_, exponent_, factor);
    if (!count) return std::nullopt;
    return DecimalNumber(std::to_string(*count), shift).text() + result_unit;
  };

  switch (kind) {
    case QuantityKind::number: return round(parses_as<Factor>(exact), Factor::kOne, -6, "");
    case QuantityKind::probability: return round(parses_as<Probability>(exact), Factor::kOne * Factor::kOne, -12, "%");
    case QuantityKind::duration:
      return round(parses_as<Duration>(exact), static_cast<std::uint64_t>(one_unit<Duration>(unit).count()), 0, "ns");
    case QuantityKind::size: return round(parses_as<ByteCount>(exact), one_unit<ByteCount>(unit).bytes, 0, "B");
    case QuantityKind::bandwidth:
      return round(parses_as<Bandwidth>(exact), one_unit<Bandwidth>(unit).bits_per_second, 0, "bps");
    case QuantityKind::speed: return round(parses_as<ComputeSpeed>(exact), one_unit<ComputeSpeed>(unit).flops, 0, "f");
    default: return exact;
  }
}

}  // namespace conclave
