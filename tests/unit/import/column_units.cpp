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
  const Column column{.kind = kind, .words = {"delay", "rtt", "latency", "capacity", "rate", "bitrate", "bandwidth"}};
  const ColumnMatch match = match_title({&column, 1}, title).at(0);
  try {
    return resolve_unit({.kind = kind,
                         .title = title,
                         .written = match.unit,
                         .unknown_word = match.unknown_word,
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
  for (const char* title : {"delay", "rtt_min", "link_delay_p99", "RTT (median)", "latency (one-way, p99)"})
    CHECK(unit_of_measurement(title) == "default");
  for (const char* title : {"RTT (µsec)", "delay_µsec", "rtt_us_avg", "RTT (median) (us)", "RTT [us] (measured)",
                            "RTT (median, in us)", "RTT (min, us)", "queue_delay {us}", "delay <us>", "RTT (avg) us"})
    CHECK(unit_of_measurement(title) == "us");
  CHECK(unit_of_measurement("delay (min.)") == "min");
  CHECK(unit_of_measurement("delay_minutes") == "min");
  CHECK(unit_of_measurement("delay", "# delays in minutes") == "min");
  CHECK(unit_of_measurement("delay (days)") == "24h");
}

TEST_CASE("column units: an unknown unit is refused by name") {
  for (const std::string unit : {"ticks", "Mikrosekunden", "tens of ms", "ms/km", "5 min average", "0ms", "1,000 ms"})
    CHECK(unit_of_measurement("delay (" + unit + ")", "# unit: ms").ends_with("has the unknown unit `" + unit + "`"));
  CHECK(unit_of_measurement("delay", "# unit: slots").starts_with("the text has `slots`"));
  CHECK(unit_of_measurement("delay", "Laufzeit in Mikrosekunden").starts_with("the text has `Mikrosekunden`"));
  CHECK(unit_of_measurement("delay", "RTT (10 ms)").starts_with("the text has `10 ms`"));
  CHECK(unit_of_measurement("delay", "RTT measurements (30 days)") == "default");
}

TEST_CASE("column units: an unknown word is refused, even beside a unit") {
  for (const std::string word :
       {"ticks", "cs", "micro", "slots", "5min", "ms_x10", "stddev_ms", "ms_per_km", "ms_half"})
    CHECK(unit_of_measurement("delay_" + word).find("has the unknown word") != std::string::npos);
  CHECK(unit_of_measurement("delay (ms) (x10)").find("has the unknown word `x10`") != std::string::npos);
  CHECK(unit_of_measurement("queue_delay", "# unit: us") == "us");
  CHECK(unit_of_measurement("e2e_delay (ms since 1970)") == "ms");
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
