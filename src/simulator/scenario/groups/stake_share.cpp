#include "simulator/scenario/groups/stake_share.hpp"

#include <algorithm>
#include <charconv>

#include "core/text/decimal.hpp"

namespace conclave {

namespace {

bool read_share_part(std::string_view text, std::uint64_t& number) {
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number);
  return failed == std::errc() && end == text.data() + text.size();
}

}  // namespace

std::optional<StakeShare> StakeShare::of(std::string_view text) {
  constexpr std::size_t kDecimalsMax = 16;
  StakeShare share{.text = std::string(text)};
  bool valid = false;
  if (text.ends_with('%')) {
    text.remove_suffix(1);
    while (text.ends_with(' ')) text.remove_suffix(1);
    const std::size_t point = std::min(text.find('.'), text.size());
    const std::string_view decimals = text.substr(std::min(point + 1, text.size()));
    valid = decimals.size() <= kDecimalsMax &&
            read_share_part(std::string(text.substr(0, point)).append(decimals), share.numerator);
    for (std::size_t i = 0; valid && i < decimals.size() + 2; i++) share.denominator *= 10;

    // A percentage with more decimals or with an exponent is rounded instead.
    constexpr std::uint64_t kStepsPerPercent = 10'000'000'000'000;
    if (const auto steps = valid ? std::nullopt : decimal_steps(text, kStepsPerPercent, 100 * kStepsPerPercent))
      return StakeShare{*steps, 100 * kStepsPerPercent, share.text};
  } else if (const std::size_t slash = text.find('/'); slash != std::string_view::npos) {
    valid = read_share_part(text.substr(0, slash), share.numerator) &&
            read_share_part(text.substr(slash + 1), share.denominator);
  }

  if (!valid || share.denominator == 0 || share.numerator > share.denominator) return std::nullopt;
  return share;
}

std::strong_ordering StakeShare::compare(std::uint64_t weight, std::uint64_t total) const {
  __extension__ using Wide = unsigned __int128;
  return Wide{weight} * denominator <=> Wide{total} * numerator;
}

std::optional<StakeShare> ParamType<StakeShare>::read(const Value& value, Diagnostics& diagnostics) {
  std::optional<StakeShare> share = StakeShare::of(value.text);
  if (!share) params_detail::wrong_type(value, "a share from 0% to 100%, such as `1/3` or `25%`", diagnostics);
  return share;
}

}  // namespace conclave
