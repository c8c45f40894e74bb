// The unit of a column's plain numbers, and the order of the numbers in dates.

#include <doctest/doctest.h>

#include "simulator/import/tables/column.hpp"
#include "simulator/import/tables/column_unit.hpp"
#include "simulator/import/tables/date_order.hpp"

namespace conclave {

namespace {

/// The unit of a measurement with this title and caption, or the problem.
std::string unit_of_measurement(const std::string& title, const std::string& caption = "# measured in May",
                                QuantityKind kind = QuantityKind::duration) {
  const std::vector<SheetRow> captions{{1, {caption}}};
  try {
    return resolve_unit({.kind = kind,
                         .title = title,
                         .written = unit_stated_by(title, kind, true),
                         .captions = captions,
                         .first_data_line = 3,
                         .default_unit = "default"})
        .text;
  } catch (const CellError& error) {
    return error.problem;
  }
}

/// The days from the first date to the second, or the problem.
std::string days_between(const std::string& first, const std::string& second) {
  const WrittenDate from = scan_timestamp(first).value().date.value(), to = scan_timestamp(second).value().date.value();
  DateOrder order;
  order.learn(from);
  order.learn(to);
  try {
    const std::int64_t start = order.days(from, first);
    return std::to_string(order.days(to, second) - start);
  } catch (const TableError& error) {
    return error.what();
  }
}

}  // namespace

TEST_CASE("column units: the default applies only if nothing states a unit") {
  for (const char* title : {"delay", "rtt_min", "rtt_peak_hour", "RTT (median)", "latency (one-way, p99)"})
    CHECK(unit_of_measurement(title) == "default");
  for (const char* title : {"RTT (µsec)", "delay_µsec", "rtt_us_avg", "RTT (median) (us)", "RTT [us] (lab 2)",
                            "RTT (median, in us)", "RTT (min, us)", "rtt_us (5 min)", "RTT (avg) us"})
    CHECK(unit_of_measurement(title) == "us");
  CHECK(unit_of_measurement("delay (min.)") == "min");
  CHECK(unit_of_measurement("delay_minutes") == "min");
  CHECK(unit_of_measurement("delay", "# delays in minutes") == "min");
  CHECK(unit_of_measurement("delay (days)") == "24h");
}

TEST_CASE("column units: an unknown unit is refused by name") {
  for (const std::string unit : {"ticks", "Mikrosekunden", "tens of ms", "ms/km", "5 min average", "0ms", "1,000 ms"})
    CHECK(unit_of_measurement("delay (" + unit + ")", "# unit: ms").ends_with("has the unknown unit `" + unit + "`"));
  CHECK(unit_of_measurement("delay_ticks") == "`delay_ticks` has the unknown unit `ticks`");
  CHECK(unit_of_measurement("delay", "# unit: slots").starts_with("the text has `slots`"));
  CHECK(unit_of_measurement("delay", "Laufzeit in Mikrosekunden").starts_with("the text has `Mikrosekunden`"));
  CHECK(unit_of_measurement("delay", "RTT (10 ms)").starts_with("the text has `10 ms`"));
  CHECK(unit_of_measurement("delay", "RTT measurements (30 days)") == "default");
}

TEST_CASE("column units: a unit keeps its factor, and bits are not bytes") {
  CHECK(unit_of_measurement("delay (10 ms)") == "10ms");
  CHECK(unit_of_measurement("delay (0,1 ms)") == "0.1ms");
  CHECK(unit_of_measurement("delay (1e-3 s)") == "0.001s");

  const auto bandwidth = [](const char* title) { return unit_of_measurement(title, "#", QuantityKind::bandwidth); };
  CHECK(bandwidth("capacity (Gb/s)") == "Gbps");
  CHECK(bandwidth("rate_Mb/s") == "Mbps");
  CHECK(bandwidth("bitrate [Mbits/sec]") == "Mbps");
  CHECK(bandwidth("bandwidth (MB/s)") == "`bandwidth (MB/s)` has the unknown unit `MB/s`");
}

TEST_CASE("date order: dates are read only if one order fits them all, or if they are equal") {
  CHECK(days_between("03/04/24", "03/04/24") == "0");
  CHECK(days_between("12/04/2024", "13/04/2024") == "1");
  CHECK(days_between("04/12/24", "04/13/24") == "1");
  CHECK(days_between("9.3.24", "10.3.24") == "1");
  CHECK(days_between("99/12/31", "00/01/01") == "1");

  CHECK(days_between("03/04/2024", "04/04/2024").find("has the day or the month first") != std::string::npos);
  CHECK(days_between("17/06/09", "17/06/10") ==
        "the table does not show whether `17/06/10` has the day or the year first; write dates as `2024-03-04`");
  CHECK(days_between("30/02/2024", "01/03/2024") == "the date of `30/02/2024` does not exist");
}

}  // namespace conclave
