// Tables of round-trip times as spreadsheets and programs save them give one platform, or say what is wrong with them.

#include <doctest/doctest.h>

#include "scenario/import/round_trip_table.hpp"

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
  CHECK(problem("") == "there is no row with round-trip times, such as `Tokyo, 1.2, 230.5`");
  CHECK(problem("a,1,2\nb,2,1\n") == "line 1: there are times for `a`, but no row above names the places");
  CHECK(problem(",a,b\na,1,2\nbb,2,1\n") == "line 3: no column is called `bb`; did you mean `b`?");
  CHECK(problem(",a,b\na,1,far\nb,2,1\n").find("line 2: `far` from `a` to `b` is no round-trip time") == 0);
  CHECK(problem(",a,b,c\na,1,2,3\nb,2,1,\nc,,,\n") == "there is no round-trip time between `b` and `c`");
  CHECK(problem(",a,a\na,1,2\n") == "line 1: there are two columns `a`");
  CHECK(problem("\xff\xfe,\0a").find("UTF-16") != std::string::npos);
  CHECK(problem(",S\xe3o,b\nb,1,2\n") == "line 1: this is no text in UTF-8: save the file as CSV in UTF-8");
}
