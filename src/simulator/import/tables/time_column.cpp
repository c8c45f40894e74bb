#include "simulator/import/tables/time_column.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/units.hpp"
#include "simulator/import/tables/column_unit.hpp"

namespace conclave {

namespace {

constexpr WideCount kDayNs = Duration(std::chrono::hours(24)).count();

/// The unit in which a number is a Unix time between 2001 and 2096.
std::optional<std::uint64_t> unix_time_unit(WideCount number) {
  WideCount first = 1'000'000'000;
  for (std::uint64_t unit = 1'000'000'000; unit > 0; unit /= 1000, first *= 1000)
    if (number >= first && number < 4 * first) return unit;
  return std::nullopt;
}

}  // namespace

std::optional<std::uint64_t> unit_value(QuantityKind kind, std::string_view written) {
  const std::optional<ScaledUnit> unit = parse_scaled_unit(kind, written);
  if (!unit) return std::nullopt;
  const std::optional<std::string> text =
      DecimalNumber(std::to_string(unit->digits), unit->exponent).rounded_text(kind, unit->name);

  Duration time{};
  ByteCount size;
  if (!text || (kind == QuantityKind::duration ? parse(*text, time) : parse(*text, size))) return std::nullopt;
  const std::uint64_t value = kind == QuantityKind::duration ? static_cast<std::uint64_t>(time.count()) : size.bytes;
  return value > 0 ? std::optional(value) : std::nullopt;
}

std::optional<WideCount> scaled_cell(const std::string& cell, std::size_t line, QuantityKind kind,
                                     std::optional<std::uint64_t> unit, SheetNumbers& numbers) {
  constexpr std::size_t kWholeDigitsMax = 20, kDecimalsMax = 18;  // with any unit, both parts fit 128 bits
  const char* what = kind == QuantityKind::duration ? "time" : "size";
  if (is_missing(cell)) throw TableError(fmt::format("the {} is missing", what));

  const std::optional<WrittenNumber> number = scan_number(cell);
  const std::size_t suffix = number ? number->suffix.size() : 0;
  if (suffix > 0) unit = scan_number(number->suffix) ? std::nullopt : unit_value(kind, number->suffix);
  const std::string text =
      numbers.quantity(trimmed(cell.substr(0, cell.size() - suffix)), line, QuantityKind::integer, {});

  if (kind == QuantityKind::duration && suffix == 3 && number && number->suffix[0] == ':')
    throw TableError(fmt::format("`{0}` can begin with hours or with minutes; write `{0}:00` or `00:{0}`", cell));
  if (!number || (suffix > 0 && !unit))
    throw TableError(fmt::format(
        "`{}` is not a {}; expected a value such as {}", cell, what,
        kind == QuantityKind::duration ? "`1.5s`, `10:00:01.5` or `2024-03-04 10:00:01.5`" : "`512B` or `1.5kB`"));
  if (text.starts_with('-')) throw TableError(fmt::format("`{}` is negative", cell));
  const std::size_t point = std::min(text.find('.'), text.size());
  if (point > kWholeDigitsMax) throw TableError(fmt::format("`{}` is too large", cell));
  if (!unit) return std::nullopt;

  WideCount whole = 0, decimals = 0, divisor = 1;
  for (std::size_t i = 0; i < point; i++) whole = whole * 10 + (text[i] - '0');
  for (std::size_t i = point + 1; i < std::min(text.size(), point + 1 + kDecimalsMax); i++, divisor *= 10)
    decimals = decimals * 10 + (text[i] - '0');
  return whole * *unit + (decimals * *unit + divisor / 2) / divisor;
}

void TimeColumn::learn(const std::string& cell, std::size_t line) {
  const std::optional<WrittenTimestamp> stamp = scan_timestamp(cell);
  if (!stamp) return numbers_.learn(cell, line);
  if (!stamp->date || !stamp->date->is_ambiguous()) return;
  has_ambiguous_dates_ = true;
  dates_.learn(*stamp->date);
}

std::optional<WideCount> TimeColumn::read(const std::string& cell, std::size_t line) {
  const std::optional<WrittenTimestamp> stamp = scan_timestamp(cell);
  const std::optional<WideCount> number = stamp ? std::nullopt : read_number(cell, line);
  if (!stamp && !number) return std::nullopt;

  WideCount time = stamp ? (stamp->time - stamp->zone.value_or(Duration{})).count() : number.value_or(0);
  if (stamp && stamp->date) {
    const std::int64_t day = dates_.days(*stamp->date, cell);
    if (stamp->date->year == 0) check_without_year(day, cell);
    time += day * kDayNs;
  }

  const Form form = !stamp           ? Form::number
                    : stamp->elapsed ? Form::elapsed
                    : !stamp->date   ? Form::time_of_day
                    : stamp->zone    ? Form::zoned_date
                                     : Form::local_date;
  if (!form_) {
    form_ = form;
    first_cell_ = cell;
  }
  if (form != form_)
    throw TableError(
        fmt::format("`{}` cannot be compared with `{}` above; write all times in one form, and all or "
                    "none with a time zone",
                    cell, first_cell_));

  if (form == Form::time_of_day && previous_ && std::max(*previous_ - time, time - *previous_) > kDayNs / 2)
    throw TableError(fmt::format("`{}` may be on another day than the row above; add the date to each time", cell));
  previous_ = time;
  return time;
}

std::optional<WideCount> TimeColumn::read_number(const std::string& cell, std::size_t line) {
  if (const auto time = scaled_cell(cell, line, QuantityKind::duration, unit_, numbers_)) return *time;

  const WideCount plain = *scaled_cell(cell, line, QuantityKind::duration, 1, numbers_);
  if (!form_) unix_unit_ = unix_time_unit(plain);
  if (!unix_unit_) return scaled_cell(cell, line, QuantityKind::duration, fallback_, numbers_);
  if (unix_time_unit(plain) != unix_unit_)
    throw TableError(fmt::format("`{}` is not a Unix time like `{}` above", cell, first_cell_));
  return scaled_cell(cell, line, QuantityKind::duration, unix_unit_, numbers_);
}

void TimeColumn::check_without_year(std::int64_t day, const std::string& cell) {
  const bool after_february = day >= WrittenDate{.year = 0, .month = 3, .day = 1}.days();
  if (!after_february_) after_february_ = after_february;
  if (after_february != after_february_)
    throw TableError(fmt::format("the time between `{}` and `{}` above depends on the year; add the year to each date",
                                 cell, first_cell_));
}

bool TimeColumn::absolute(WideCount earliest) const {
  return form_ == Form::number ? earliest > kLongestDuration.count() : form_ != Form::elapsed;
}

}  // namespace conclave
