#include "simulator/import/tables/timestamp.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <utility>

#include "core/text/utf8.hpp"
#include "simulator/import/tables/cell_text.hpp"

namespace conclave {

namespace {

constexpr std::array<std::string_view, 12> kMonthNames{"january",   "february", "march",    "april",
                                                       "may",       "june",     "july",     "august",
                                                       "september", "october",  "november", "december"};
constexpr std::array<std::string_view, 7> kWeekdayNames{"monday", "tuesday",  "wednesday", "thursday",
                                                        "friday", "saturday", "sunday"};

/// The minutes by which each zone is ahead of UTC. Where an abbreviation has several meanings, only a change of zone
/// within a file depends on it.
constexpr std::pair<std::string_view, int> kZoneNames[] = {
    {"utc", 0},    {"gmt", 0},    {"wet", 0},    {"west", 60},  {"bst", 60},   {"cet", 60},   {"cest", 120},
    {"eet", 120},  {"eest", 180}, {"ist", 330},  {"jst", 540},  {"kst", 540},  {"est", -300}, {"edt", -240},
    {"cst", -360}, {"cdt", -300}, {"mst", -420}, {"mdt", -360}, {"pst", -480}, {"pdt", -420}, {"z", 0}};

/// Each function consumes what it recognises. After a failure the position is unspecified.
class TimestampScanner {
 public:
  explicit TimestampScanner(std::string_view lower_case) : rest_(lower_case) {}

  std::optional<WrittenTimestamp> scan() {
    WrittenTimestamp stamp;
    const bool bracket = take("[");
    if (const std::optional<unsigned> days = elapsed_days()) {
      stamp.elapsed = true;
      stamp.time = std::chrono::days(*days);
    } else if (at_basic_format()) {
      return basic_format();
    } else if (!at_time()) {
      stamp.date = date();
      if (!stamp.date) return std::nullopt;
      if (rest_.empty()) return stamp;
      skip("t:, _");
    }

    const std::optional<Duration> time = time_of_day(stamp.date.has_value());
    if (!time || !zone(stamp.zone)) return std::nullopt;
    if (stamp.date && stamp.date->year == 0) {  // ctime puts the year last
      skip(" ");
      stamp.date->year = static_cast<int>(number(4, 4).value_or(0));
      if (!stamp.zone && !zone(stamp.zone)) return std::nullopt;
    }

    if ((bracket && !take("]")) || !rest_.empty()) return std::nullopt;
    stamp.time += *time;
    return stamp;
  }

 private:
  bool take(std::string_view prefix) {
    const bool found = rest_.starts_with(prefix);
    if (found) rest_.remove_prefix(prefix.size());
    return found;
  }
  void skip(std::string_view any) { rest_.remove_prefix(std::min(rest_.find_first_not_of(any), rest_.size())); }
  std::size_t digits() const {
    std::size_t count = 0;
    while (count < rest_.size() && is_digit(rest_[count])) count++;
    return count;
  }
  bool at_time() const { return digits() > 0 && rest_.substr(digits()).starts_with(':'); }
  /// True for `10:00:01`, and false for the year and time in `24:10:00:01`.
  bool only_time_follows() const {
    const std::string_view numbers = rest_.substr(0, rest_.find_first_not_of("0123456789:"));
    return at_time() && digits() <= 2 && std::ranges::count(numbers, ':') <= 2;
  }

  std::optional<unsigned> number(std::size_t digits_min, std::size_t digits_max) {
    const std::size_t count = std::min(digits(), digits_max);
    if (count < digits_min) return std::nullopt;
    unsigned value = 0;
    for (const char digit : rest_.substr(0, count)) value = value * 10 + static_cast<unsigned>(digit - '0');
    rest_.remove_prefix(count);
    return value;
  }

  /// Takes all digits or fails, because `102000` and `1.2345` are numbers and not dates.
  std::optional<unsigned> day_or_month() { return digits() <= 2 ? number(1, 2) : std::nullopt; }

  /// The position, from 1, of a name that is written whole or with at least its first three letters.
  template <std::size_t N>
  std::optional<unsigned> name(const std::array<std::string_view, N>& names) {
    std::size_t letters = 0;
    while (letters < rest_.size() && is_letter(rest_[letters])) letters++;
    for (unsigned i = 0; letters >= 3 && i < N; i++) {
      if (!names[i].starts_with(rest_.substr(0, letters))) continue;
      rest_.remove_prefix(letters);
      return i + 1;
    }
    return std::nullopt;
  }

  std::optional<unsigned> elapsed_days() {
    if (digits() == 0 || !rest_.substr(digits()).starts_with(" day")) return std::nullopt;
    const std::optional<unsigned> days = number(1, 4);
    if (!take(" days")) take(" day");
    skip(", ");
    return days;
  }

  std::optional<int> year() {
    const bool is_short = digits() == 2;
    const std::optional<unsigned> value = is_short ? number(2, 2) : number(4, 4);
    if (!value) return std::nullopt;
    return is_short ? full_year(*value) : static_cast<int>(*value);
  }

  std::optional<WrittenDate> date() {
    constexpr std::string_view kSeparators = "-/., ";
    if (name(kWeekdayNames)) skip(", ");
    std::optional<int> written_year;
    if (digits() == 4) written_year = year();
    skip(kSeparators);

    const bool begins_like_year = digits() == 2;
    const std::optional<unsigned> first_name = name(kMonthNames), first = first_name ? first_name : day_or_month();
    const bool dotted = rest_.starts_with('.');
    skip(kSeparators);
    const std::optional<unsigned> second_name = first_name ? std::nullopt : name(kMonthNames);
    const std::optional<unsigned> second = second_name ? second_name : day_or_month();
    if (!first || !second) return std::nullopt;
    if (written_year) return second_name ? std::nullopt : std::optional(WrittenDate{*written_year, *first, *second});

    skip(kSeparators);
    const bool has_short_year = digits() == 2 && !only_time_follows();
    written_year = only_time_follows() ? 0 : year();
    if (!written_year) return std::nullopt;
    const bool is_numeric = !first_name && !second_name;
    const WrittenDate month_first{*written_year, *first, *second, is_numeric && !dotted,
                                  is_numeric && begins_like_year && has_short_year};
    return second_name || (dotted && !first_name) ? month_first.swapped() : month_first;
  }

  /// ISO 8601 without separators: `20240304T100001Z`.
  bool at_basic_format() const { return digits() == 8 && rest_.size() >= 15 && rest_[8] == 't'; }

  std::optional<WrittenTimestamp> basic_format() {
    WrittenTimestamp stamp;
    stamp.date = {static_cast<int>(number(4, 4).value_or(0)), number(2, 2).value_or(0), number(2, 2).value_or(0)};
    if (!take("t") || digits() != 6) return std::nullopt;

    const unsigned hour = number(2, 2).value_or(0), minute = number(2, 2).value_or(0),
                   second = number(2, 2).value_or(0);
    stamp.time = std::chrono::hours(hour) + std::chrono::minutes(minute) + std::chrono::seconds(second) + fraction();
    if (hour > 23 || minute > 59 || second > 60 || !zone(stamp.zone) || !rest_.empty()) return std::nullopt;
    return stamp;
  }

  std::optional<Duration> zone_name() {
    for (const auto& [written, minutes] : kZoneNames)
      if (take(written)) return std::chrono::minutes(minutes);
    return std::nullopt;
  }

  /// Digits beyond the nanosecond are dropped.
  Duration fraction() {
    constexpr std::size_t kDigits = 9;
    if (!take(".") && !take(",")) return {};
    const std::size_t written = std::min(digits(), kDigits);
    std::int64_t ns = number(0, kDigits).value_or(0);
    for (std::size_t i = written; i < kDigits; i++) ns *= 10;
    skip("0123456789");
    return Duration(ns);
  }

  /// Without a date the seconds are required, because `17:03` can be minutes and seconds.
  std::optional<Duration> time_of_day(bool dated) {
    std::optional<unsigned> hour = number(1, 2);
    const std::optional<unsigned> minute = take(":") ? number(2, 2) : std::nullopt;
    const bool has_seconds = take(":");
    const std::optional<unsigned> second = has_seconds ? number(2, 2) : 0U;
    if (!hour || !minute || !second || (!dated && !has_seconds)) return std::nullopt;
    const Duration part = has_seconds ? fraction() : Duration::zero();

    skip(" ");
    const bool afternoon = take("pm") || take("p.m.");
    if (afternoon || take("am") || take("a.m.")) {
      if (*hour == 0 || *hour > 12) return std::nullopt;
      hour = *hour % 12 + (afternoon ? 12 : 0);
    }

    if ((dated && *hour > 23) || *minute > 59 || *second > 60) return std::nullopt;
    return std::chrono::hours(*hour) + std::chrono::minutes(*minute) + std::chrono::seconds(*second) + part;
  }

  /// Returns false for a malformed offset.
  bool zone(std::optional<Duration>& offset) {
    skip(" ");
    offset = zone_name();
    const bool behind = take("-");
    if (!behind && !take("+")) return true;

    const std::optional<unsigned> hours = number(1, 2);
    const std::optional<unsigned> minutes = take(":") || digits() > 0 ? number(2, 2) : 0U;
    if (!hours || !minutes || *hours > 14 || *minutes > 59) return false;
    offset = (std::chrono::hours(*hours) + std::chrono::minutes(*minutes)) * (behind ? -1 : 1);

    skip(" ");
    zone_name();  // Go repeats the zone by name
    return true;
  }

  std::string_view rest_;
};

}  // namespace

std::optional<std::int64_t> WrittenDate::days() const {
  const std::chrono::year_month_day date{std::chrono::year(year), std::chrono::month(month), std::chrono::day(day)};
  if (!date.ok()) return std::nullopt;
  return std::chrono::sys_days(date).time_since_epoch().count();
}

std::optional<WrittenTimestamp> scan_timestamp(std::string_view cell) {
  const std::string lower = folded(cell);
  return TimestampScanner(lower).scan();
}

}  // namespace conclave
