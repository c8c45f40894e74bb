#include "simulator/import/tables/date_order.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "simulator/import/tables/sheet.hpp"

namespace conclave {

namespace {

using DateReadings = std::array<std::optional<std::int64_t>, 3>;

/// The days since 1970 with the month, the day or the year first; nothing for an order that the date cannot have.
DateReadings readings_of(const WrittenDate& date) {
  const WrittenDate day_first = date.order_unknown ? date.swapped() : date;
  DateReadings readings{std::nullopt, day_first.days(), std::nullopt};
  if (date.order_unknown) readings[0] = date.days();
  if (date.year_may_be_first)
    readings[2] = WrittenDate{full_year(day_first.day), day_first.month, static_cast<unsigned>(date.year % 100)}.days();
  return readings;
}

}  // namespace

void DateOrder::learn(const WrittenDate& date) {
  const DateReadings readings = readings_of(date);
  if (!date.is_ambiguous() || readings == DateReadings{}) return;
  for (std::size_t order = 0; order < fits_.size(); order++) fits_[order] = fits_[order] && readings[order];
}

std::int64_t DateOrder::days(const WrittenDate& date, const std::string& cell) {
  const DateReadings readings = date.is_ambiguous() ? readings_of(date) : DateReadings{date.days()};
  if (readings == DateReadings{}) throw TableError(fmt::format("the date of `{}` does not exist", cell));
  if (!date.is_ambiguous()) return readings[0].value_or(0);

  if (!first_) first_ = date;
  const auto orders = std::ranges::count(fits_, true);
  if (orders == 0 || (orders > 1 && date != first_)) {
    const char* candidates = !fits_[2]   ? "the day or the month"
                             : !fits_[0] ? "the day or the year"
                                         : "the day, the month or the year";
    throw TableError(fmt::format("the table does not show whether `{}` has {} first; write dates as `2024-03-04`", cell,
                                 candidates));
  }
  return readings[static_cast<std::size_t>(std::ranges::find(fits_, true) - fits_.begin())].value_or(0);
}

}  // namespace conclave
