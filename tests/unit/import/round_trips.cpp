// Tables of round-trip times, as spreadsheets and programs save them.

#include <doctest/doctest.h>
#include <fmt/ranges.h>

#include "core/units.hpp"
#include "simulator/import/datasets/round_trip_table.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

void is_the_table(std::string_view text) {
  CAPTURE(text);
  const RoundTripTable table = read_round_trips(text);
  CHECK(table.names == std::vector<std::string>{"Lima", "São Paulo", "Oslo"});
  const std::vector<std::vector<Duration>> expected{
      {1500us, 98250us, 203ms}, {98250us, 1ms, 210ms}, {203ms, 210ms, 2ms}};
  CHECK(table.round_trips == expected);
  CHECK(table.report.warnings.empty());
}

/// The names, the times above the diagonal, and the warnings.
std::string pair_times(std::string_view csv) {
  const RoundTripTable table = read_round_trips(csv);
  std::string out = fmt::format("{}:", fmt::join(table.names, " "));
  for (std::size_t a = 0; a < table.names.size(); a++)
    for (std::size_t b = a + 1; b < table.names.size(); b++) out += " " + text(table.round_trips[a][b]);
  for (const std::string& warning : table.report.warnings) out += " | " + warning;
  return out;
}

std::string problem(std::string_view text) {
  try {
    read_round_trips(text);
  } catch (const TableError& error) {
    return error.what();
  }
  return "none";
}

}  // namespace

TEST_CASE("a table of round trips is one table however it was saved") {
  is_the_table(",Lima,São Paulo,Oslo\nLima,1.5,98.25,203\nSão Paulo,98.25,1,210\nOslo,203,210,2\n");
  is_the_table("\xef\xbb\xbfms;Lima;São Paulo;Oslo\r\nLima;1,5;98,25;203\r\nSão Paulo;98,25;1;210\r\nOslo;203;210;2");
  is_the_table("\tLima\tSão Paulo\tOslo\rLima\t1.5\t98.25\t203\rSão Paulo\t98.25\t1\t210\rOslo\t203\t210\t2\r");
  is_the_table("Lima,São Paulo,Oslo\nLima,1.5,98.25,203\nSão Paulo,98.25,1,210\nOslo,203,210,2\n");
  is_the_table("sep=;\nfrom;Lima;São Paulo;Oslo\nLima;1500 µs;98.25 ms;0.203s\nSão Paulo;;1;210\nOslo;;;2\n");
}

TEST_CASE("titles, remarks, quotes, gaps and another order of rows do not matter") {
  is_the_table(
      "Round trips of 2024,,,\nmeasured hourly,2024,,\n\n"
      "\"from \"\"to\"\"\",\"Lima\",\"São Paulo\",\"Oslo\"\nOslo,203,-,2\nLima,\"1,5\",\"98,25\",\nSão Paulo,n/a,,210\n"
      "Source: our own hosts,,,\n");
}

TEST_CASE("both directions are averaged, and hosts of a place are never nearer to others than to each other") {
  const RoundTripTable table = read_round_trips(",a,b,c\na,0,0.4,20\nb,0.6,,30\nc,22,30,\n");
  CHECK(table.round_trips[0][1] == 500us);
  CHECK(table.round_trips[2][0] == 21ms);
  CHECK(table.round_trips[0][0] == 500us);
  CHECK(table.round_trips[2][2] == kRoundTripWithin);
}

TEST_CASE("a table that cannot be read says where and why") {
  CHECK(problem("") == "there is no row of round-trip times, such as `Tokyo, 1.2, 230.5`");
  CHECK(problem("a,b,c\n1,2,3\n2,1,4\n").starts_with("line 2: the table has 2 rows of times and 3 columns"));
  CHECK(problem("a,b,c\n1,2,3\n1,4\n1\n").starts_with("line 3: the row is shorter than the one above it"));
  CHECK(
      problem(",a,b\na,1,20,5\nb,20,5,1\n").starts_with("line 2, column 4: the row has 4 cells, but the header has 3"));
  CHECK(problem(",a,b\na,1,-2\nb,2,1\n").starts_with("line 2: round-trip time from `a` to `b`: found `-2`"));
  CHECK(problem(",a,b\na,1,inf\nb,inf,1\n") == "there is no round-trip time between `a` and `b`");
  CHECK(problem(",a,b\na,1,\"2\nb,2,1\n") == "line 2: a cell begins with `\"` but has no closing quote");
  CHECK(problem("PK\x03\x04").find("export a workbook as CSV") != std::string::npos);
  CHECK(problem(",a,b\na,1,2\nbb,2,1\n").starts_with("line 3: no column is called `bb`; did you mean `b`?"));
  CHECK(problem(",a,b\na,1,far\nb,2,1\n").find("line 2: round-trip time from `a` to `b`: found `far`") == 0);
  CHECK(problem(",a,b,c\na,1,2,3\nb,2,1,\nc,,,\n") == "there is no round-trip time between `b` and `c`");
  CHECK(problem(",a,a\na,1,2\n") == "line 1: there are two columns `a`");
  CHECK(problem("\xff\xfe,\0a").starts_with("line 1: the byte 0xff is not text in UTF-8; save the file in UTF-8"));
  CHECK(problem(",a,b\rS\xe3o,1,2\r").starts_with("line 2: the byte 0xe3 is not text in UTF-8"));
}

TEST_CASE("round trips: numbers follow the rules of all tables") {
  CHECK(pair_times("place,Paris,Relay\nParis,1.5,\"1,280\"\nRelay,\"1,280\",1.5\n") == "Paris Relay: 1280ms");
  CHECK(pair_times(",a,b\na,1.5E+00,2.0E+01\nb,2.0E+01,1.5E+00\n") == "a b: 20ms");
  CHECK(pair_times(",a,b\na,inf,153.73399999999998\nb,NaN,inf\n") == "a b: 153734us");
  CHECK(pair_times(";a;b\na;1,5;1.280\n") == "a b: 1280ms");
}

TEST_CASE("round trips: a number that stays ambiguous is refused") {
  CHECK(problem(",a,b\na,1,\"1,280\"\n").find("it can mean 1280 or 1.28; write `1,280.0` or `1,2800`") !=
        std::string::npos);
  CHECK(problem("\ta\tb\na\t1\t12.345\n").find("`12.345` is ambiguous") != std::string::npos);
  CHECK(pair_times("from\tto\trtt\tmdev\na\tb\t12.345\t0.12\n") == "a b: 12345us");
}

TEST_CASE("round trips: prose around the table can give the unit") {
  const std::string table = ";a;b\na;1;9\nb;9;1\n";
  for (const char* text : {"Round trips in µs;;\n", "# unit: us\n", "# rtt_us\n", "RTT in microseconds between sites\n",
                           "# Latency (us), May (2024)\n", "# values in us, every 10 s\n"}) {
    CAPTURE(text);
    CHECK(pair_times(text + table) == "a b: 9us");
    CHECK(pair_times(table + text) == "a b: 9us");
  }
  CHECK(pair_times("# unit: s\n" + table) == "a b: 9s");
  for (const char* text : {"# RTT in us-east\n", "# us and eu\n", "# min RTT over 10 seconds\n", "# RTT in ms\n"})
    CHECK(pair_times(text + table) == "a b: 9ms");
  for (const char* text : {"# RTT in US\n", "# RTT in ms, timestamps in seconds\n", "# microseconds\n"})
    CHECK(pair_times(text + table).starts_with("a b: 9ms | line 1: the text mentions"));
}

TEST_CASE("round trips: a caption with a word for each column is not the header") {
  const std::string rows = "1 2 3\n2 1 4\n3 4 1\n";
  CHECK(pair_times("# RTT in seconds\n" + rows).starts_with("0 1 2: 2s 3s 4s | the table has no names"));
  CHECK(pair_times("# eu in us\n" + rows) == "eu in us: 2ms 3ms 4ms");
  CHECK(pair_times("# a(s) b(s) c(s)\n" + rows) == "a b c: 2s 3s 4s");
}

TEST_CASE("round trips: pandas timedeltas are named as the cause") {
  CHECK(problem(",a,b\na,0 days 00:00:00.001000,0 days 00:00:00.020500\nb,0 days 00:00:00.020500,0 days\n")
            .starts_with("line 2: round-trip time from `a` to `a`: `0 days 00:00:00.001000` is a pandas timedelta"));
}

TEST_CASE("round trips: a title can give the unit") {
  for (const char* corner : {"RTT (us)", "RTT [µs]", "RTT (US)", "rtt_us", "us", "Latency in microseconds"})
    CHECK(pair_times(fmt::format("{},a,b\na,100,900\nb,900,100\n", corner)) == "a b: 900us");
  CHECK(pair_times("Round trips (us)\n,a,b\na,100,900\n") == "a b: 900us");
  CHECK(pair_times(",a (us),b (s)\na,100,2\n") == "a b: 2s");
  CHECK(pair_times("RTT (us),a,b\na,100,9ms\n") == "a b: 9ms");
  CHECK(pair_times("# times in seconds\n,a,b\na,1,9\n") == "a b: 9s");
  CHECK(pair_times("from,a,b\n,us,us\na,100,900\n") == "a b: 900us");
  // These only look like units.
  CHECK(pair_times("Region (US),a,b\na,1,900\n") == "a b: 900ms");
  CHECK(pair_times("rtt_min,a,b\na,1,900\n") == "a b: 900ms");
  CHECK(pair_times(",Ohio (us),b\nOhio (us),1,9\nb,9,1\n") == "Ohio (us) b: 9ms");
}

TEST_CASE("round trips: names can be missing, or be numbers") {
  const std::string abc = "a b c: 20ms 30ms 40ms", numbered = "0 1 2: 20ms 30ms 40ms";
  CHECK(pair_times("a,b,c\n1,20,30\n20,1,40\n30,40,1\n") == abc);
  CHECK(pair_times("a,b,c\n,20,30\n20,,40\n30,40,\n") == abc);
  CHECK(pair_times("a,b,c\n1\n20,1\n30,40,1\n") == abc);
  CHECK(pair_times("a,1,20,30\nb,20,1,40\nc,30,40,1\n") == abc);
  CHECK(pair_times("id,7,20,9\n7,1,20,30\n20,20,1,40\n9,30,40,1\n") == "7 20 9: 20ms 30ms 40ms");
  CHECK(pair_times("7,8\n7,1,20\n8,20,1\n") == "7 8: 20ms");
  CHECK(pair_times(",NA,EU\nNA,1,80\nEU,80,1\n") == "NA EU: 80ms");
  // pandas: to_csv() with default labels on either axis, and with index=False.
  CHECK(pair_times(",0,1,2\n0,1.0,20.0,30.0\n1,20.0,1.0,40.0\n2,30.0,40.0,1.0\n") == numbered);
  CHECK(pair_times(",a,b,c\n0,1,20,30\n1,20,1,40\n2,30,40,1\n") == abc);
  CHECK(pair_times(",0,1,2\na,1,20,30\nb,20,1,40\nc,30,40,1\n") == abc);
  CHECK(pair_times("0,1,2\n1,20,30\n20,1,40\n30,40,1\n") == numbered);
  // numpy.savetxt, with a header and without.
  const std::string saved =
      "0.000000000000000000e+00 2.000000000000000000e+01\n2.000000000000000000e+01 0.000000000000000000e+00\n";
  CHECK(pair_times("# a b\n" + saved) == "a b: 20ms");
  CHECK(pair_times(saved) == "0 1: 20ms | the table has no names, so its regions are numbered 0 to 1");
}

TEST_CASE("round trips: a zero is a missing time if the other direction has one") {
  CHECK(pair_times(",a,b,c\na,0,20,30\nb,0,0,40\nc,0,0,0\n") == "a b c: 20ms 30ms 40ms");
  CHECK(pair_times(",a,b\na,0,0\nb,0,0\n") == "a b: 0ns | the round-trip time between `a` and `b` is 0");
}

TEST_CASE("round trips: comments, remarks and the letter case of titles do not matter") {
  CHECK(pair_times("# a; \"b; c\n# d; e\n# f; g\n,a,b\na,1,20\n") == "a b: 20ms");
  CHECK(pair_times(",LIMA,OSLO,note\nLima,1,20,wired\nOslo,20,1,radio\n") == "Lima Oslo: 20ms");
}
