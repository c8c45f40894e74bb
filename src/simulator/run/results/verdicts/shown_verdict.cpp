#include "simulator/run/results/verdicts/shown_verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>
#include <vector>

#include "core/component.hpp"
#include "core/units.hpp"

namespace conclave {

namespace {

/// The place of a time such as `7.000000 s` in a text.
struct SixDecimalTime {
  std::size_t begin, end;
  double time_s;
};

std::vector<SixDecimalTime> six_decimal_times(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789";
  std::vector<SixDecimalTime> times;
  for (std::size_t point = text.find('.', 1); point != text.npos; point = text.find('.', point + 1)) {
    const std::size_t begin = text.find_last_not_of(kDigits, point - 1) + 1, unit = point + 7;
    if (begin == point || text.find_first_not_of(kDigits, point + 1) != unit) continue;
    if (text.substr(unit, text.find_first_of(" ,.:;)", unit + 1) - unit) != " s") continue;
    times.push_back({begin, unit + 2, 0});
    std::from_chars(text.data() + begin, text.data() + unit, times.back().time_s);
  }
  return times;
}

std::string time_with_decimals(double time_s, int decimals) {
  if (time_s > 0 && time_s < 1) return fmt::format("{:.{}g} ms", time_s * 1e3, decimals + 1);
  if (time_s >= 1e4 && time_s < 1e9 && decimals == 3) return rounded(Duration(static_cast<std::int64_t>(time_s * 1e9)));

  std::string number = fmt::format("{:.{}f}", time_s, decimals);
  number.erase(number.find_last_not_of('0') + 1);
  if (number.ends_with('.')) number.pop_back();
  return number + " s";
}

std::string with_short_times(std::string text) {
  const std::vector<SixDecimalTime> times = six_decimal_times(text);
  const auto distinct = [&](int decimals) {
    std::set<std::string> texts;
    for (const SixDecimalTime& time : times) texts.insert(time_with_decimals(time.time_s, decimals));
    return texts.size();
  };

  // The times get three decimals, or as many more as keep different times apart.
  int decimals = 3;
  while (distinct(decimals) < distinct(6)) decimals++;

  for (std::size_t i = times.size(); i-- > 0;)
    text.replace(times[i].begin, times[i].end - times[i].begin, time_with_decimals(times[i].time_s, decimals));
  return text;
}

}  // namespace

std::string shown_verdict(std::string_view check, std::string_view text) {
  const ComponentInfo* checker = find_component(CheckerKind::kName, check);
  return checker && checker->built_in ? with_short_times(std::string(text)) : std::string(text);
}

}  // namespace conclave
