// Dates and times of day, as logs, spreadsheets and data frames write them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/time.hpp"

namespace conclave {

struct WrittenDate {
  int year = 0;  ///< 0 if it is not written, as in syslog
  unsigned month = 0, day = 0;
  /// True for a date such as `03/04/2024`, where only other dates can show the order. `month` is then the first number.
  bool order_unknown = false;
  /// True for three short numbers such as `17/06/09`. `year` is then the last one.
  bool year_may_be_first = false;

  bool is_ambiguous() const { return order_unknown || year_may_be_first; }
  WrittenDate swapped() const { return {year, day, month, order_unknown, year_may_be_first}; }
  /// Days since 1970-01-01; nothing if there is no such date.
  std::optional<std::int64_t> days() const;
  bool operator==(const WrittenDate&) const = default;
};

/// The year that two digits stand for, from 1969 to 2068 as in POSIX.
constexpr int full_year(unsigned digits) {
  return static_cast<int>(digits + (digits < 69 ? 2000 : 1900));
}

struct WrittenTimestamp {
  std::optional<WrittenDate> date;
  Duration time{};               ///< the time since midnight
  std::optional<Duration> zone;  ///< the zone's offset ahead of UTC
  bool elapsed = false;          ///< a duration as pandas writes it: `0 days 00:00:01.5`
};

/// Reads `2024-03-04T10:00:00.25Z`, `2024/03/04 10:00`, `4.3.2024 10:00:00,25`, `3/4/2024 10:00:00 AM`,
/// `04/Mar/2024:10:00:00 +0100`, `Mon, 4 Mar 2024 10:00:00 GMT`, `March 4, 2024`, `Mar 4 10:00:00`,
/// `Mon Mar 4 10:00:00 CET 2024`, `20240304T100000Z`, `10:00:00.25` and their mixtures. Does not check that the date
/// exists.
std::optional<WrittenTimestamp> scan_timestamp(std::string_view cell);

}  // namespace conclave
