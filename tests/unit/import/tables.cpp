// Tables of tasks and costs, as spreadsheets and programs save them.

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

#include "core/options/table_of.hpp"
#include "simulator/import/tables/table_options.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/load.hpp"

using namespace conclave;

namespace {

struct Parcel {
  std::string name;
  Factor price;
  Duration within{};
  std::uint32_t count = 0;
  ByteCount size;
  Probability risk;
  static const ParamTable& params() {
    static const auto table = Params<Parcel>()
                                  .add("name", &Parcel::name, "")
                                  .add("price", &Parcel::price, "")
                                  .add("within", &Parcel::within, "")
                                  .add("count", &Parcel::count, "")
                                  .add("size", &Parcel::size, "")
                                  .add("risk", &Parcel::risk, "");
    return table;
  }
};

std::string with_warnings(const Value& list, const std::vector<std::string>& warnings) {
  std::string out = flow_text(list);
  for (const std::string& warning : warnings) out += " | " + warning;
  return out;
}

/// The rows and the warnings, or the errors. The rows must also be valid options.
std::string records(std::string_view text) {
  Diagnostics found;
  FileReport report;
  try {
    const Value list = read_record_table(text, Parcel::params(), {found, report});
    ParamType<std::vector<Parcel>>::read(list, found);
    return found.empty() ? with_warnings(list, report.warnings) : found.text("parcels.csv", "");
  } catch (const TableError& error) {
    return error.what();
  }
}

std::string matrix(std::string_view text, std::size_t agents = 0) {
  Diagnostics found;
  FileReport report;
  const Value list = read_cost_table(text, agents, {found, report});
  return found.empty() ? with_warnings(list, report.warnings) : found.text("costs.csv", "");
}

bool contains(const std::string& text, std::string_view part) {
  CAPTURE(text);
  CAPTURE(part);
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("tables: a list of maps is one list however it was saved") {
  const std::string expected =
      R"([{name: "Oslo, north", price: 1234.5, within: 90s, count: 2}, {name: "Bergen", price: 0.75, within: 2min}])";
  CHECK(records("name,price,within,count\n\"Oslo, north\",1234.5,90s,2\nBergen,0.75,2min,\n") == expected);
  CHECK(
      records("\xef\xbb\xbfName;Price (EUR);Within [s];Count\r\nOslo, north;1.234,5;90;2\r\nBergen;0,75;2min;-\r\n") ==
      expected);
  CHECK(records("Parcels of May\t\t\t\n\nNAME\tprice\twithin\tremark\tcount\nOslo, north\t1 234,5\t90s\tfragile\t2\n"
                "# not yet:\nBergen\t0,75\t2min\t\t\n") == expected);
}

TEST_CASE("tables: cells with a currency or an unexpected unit are values, not titles") {
  CHECK(contains(matrix(";p;q\nA;1.234,50 €;7,00 €\nB;-;3,00 €\n", 2), "2:2: error: `1.234,50 €` has a currency"));
  CHECK(contains(matrix("$5,$7\n$6,$3\n", 2), "1:1: error: `$5` has a currency"));
  CHECK(contains(matrix(",p,q\nA,5 min,7 min\nB,6 min,3 min\n", 2), "2:2: error: `5 min`"));
  CHECK(contains(records("name,price\nOslo,12 USD\n"), "2:2: error: `12 USD` has a currency"));
}

TEST_CASE("tables: a column without its unit is told where the unit goes") {
  CHECK(contains(records("name,within\nOslo,5.0\n"), "in the column header, as in `within (s)`"));
}

TEST_CASE("tables: a list of maps that cannot be read says which cell is wrong") {
  CHECK(contains(records("a,b\n1,2\n"), "some of the titles name, price, within, count"));
  CHECK(contains(records("name,prise\nOslo,2\n"), "parcels.csv:1:2: error: unknown column `prise`"));
  CHECK(contains(records("name,price\nOslo,2\nTotal,\n"),
                 "parcels.csv:3:1: error: `Total` has no value except its name"));
  CHECK(contains(records("name,price,Price\nOslo,2,3\n"), "1:3: error: both `price` and `Price` can be meant"));
  // 1.234 is more than a thousand to some and little more than one to others.
  CHECK(contains(records("name;price\nOslo;1.234\n"),
                 "parcels.csv:2:2: error: `1.234` is ambiguous: it can mean 1234 or 1.234"));
  CHECK(records("name;price\nOslo;1.234\nBergen;1,5\n") ==
        R"([{name: "Oslo", price: 1234}, {name: "Bergen", price: 1.5}])");
  CHECK(records("name;price\nOslo;1.234\nBergen;1.5\n") ==
        R"([{name: "Oslo", price: 1.234}, {name: "Bergen", price: 1.5}])");
  CHECK(contains(records("name;price\nOslo;2,5\nBergen;1.5\n"),
                 "1.5}] | line 3: the table mixes decimal points (`1.5`) and commas (`2,5`)"));
  CHECK(contains(records("name;price\nOslo;2,5\nBergen;1.5\nBodø;1.234\n"), "4:2: error: `1.234` is ambiguous"));
  CHECK(contains(records("name,within\nOslo,inf\n"), "2:2: error: `inf` is infinite"));
  CHECK(contains(records("price,name\n#DIV/0!,Oslo\n"), "2:1: error: `#DIV/0!` is the error of a spreadsheet formula"));
  CHECK(contains(records("name,price\nOslo,1e300\n"), "2:2: error: `1e300` is too large"));
  CHECK(contains(records("name;price\nOslo;1.5,2\n"), "2:2: error: `1.5,2` is not a number"));
  CHECK(contains(records("name,price\nOslo,2\nBergen,3\nTotal,5\n"), "line 4: the row `Total` holds the sums"));
  CHECK(contains(records("name,price\nload,2\nparse,3\nsum,4\n"), "{name: \"sum\", price: 4}]"));
}

TEST_CASE("tables: a matrix of costs, with names of its rows and columns or without") {
  const std::string plain = "[5 7.5 -, 1 2 3]";
  CHECK(matrix("5,7.5,-\n1,2,3\n") == plain);
  CHECK(matrix("5;7,5;\n1;2;3") == plain);
  CHECK(matrix("robot 1;5;7,5;x\nrobot 2;1;2;3\n") == plain);
  const std::string named = R"([["dig", "haul", "lift"], 5 7.5 -, 1 2 3])";
  CHECK(matrix(",dig,haul,lift\nA,5,7.5,\nB,1,2,3\n") == named);
  CHECK(matrix("Costs in EUR;;;\nrobot;dig;haul;lift\nA;5;7,5;n/a\nB;1;2;3\nSource: our own;;;\n") == named);
  CHECK(matrix("dig\thaul\tlift\n5\t7.5\t-\n1\t2\t3\n") == named);
  CHECK(matrix("robot;dig;haul;lift\n1;5;7,5;-\n2;1;2;3\n3;4;5;6\n") ==
        R"([["dig", "haul", "lift"], 5 7.5 -, 1 2 3, 4 5 6])");
  CHECK(matrix(",1,2,3\n1,5,7.5,-\n2,1,2,3\n3,4,5,6\n") == R"([["1", "2", "3"], 5 7.5 -, 1 2 3, 4 5 6])");
}

TEST_CASE("tables: columns of a matrix that hold no numbers are left out") {
  const std::string named = R"([["dig", "haul"], 5 7.5, 1 -])";
  CHECK(matrix("robot,dig,haul,remarks\nA,5,7.5,new\nB,1,,new\n") == named);
  CHECK(matrix("dig,haul,robot\n5,7.5,A\n1,,B\n") == named);
  CHECK(matrix("robot,dig,haul,\nA,5,7.5,\nB,1,,\n") == named);
  CHECK(matrix("5,7.5,\n1,-,\n") == "[5 7.5, 1 -]");
  CHECK(matrix("dig,haul\n5.0E+00,7.5e0\n1E0,-\n") == named);
}

TEST_CASE("tables: a table without rows is no table") {
  CHECK_THROWS_AS(matrix(""), TableError);
  CHECK_THROWS_AS(matrix("robot,dig,haul\n"), TableError);
  CHECK(contains(records("name,price\n"), "there are no rows below the header"));
}

TEST_CASE("tables: numbers as programs write them") {
  CHECK(records("price,count\n1.25e+3,2.0\n2.5E-2,3\n1e1,\n") ==
        "[{price: 1250, count: 2}, {price: 0.025, count: 3}, {price: 10}]");
  CHECK(contains(records("price,count\n1,2.5\n"), "2.5"));
}

TEST_CASE("tables: the OR-Library's assignment problems are read whatever their lines") {
  CHECK(matrix("3\n 1 2 3 4\n 5 6 7\n 8 9\n") == "[1 2 3, 4 5 6, 7 8 9]");
  CHECK(matrix("2\r\n1 2\r\n3 4\r\n") == "[1 2, 3 4]");
  CHECK(matrix("1 2\n3 4\n") == "[1 2, 3 4]");
}

TEST_CASE("tables: a wrong number is found in its cell") {
  CHECK(contains(matrix("5,7\n1,2O\n3,4\n"), "costs.csv:2:2: error: `2O` is not a number"));
  CHECK(contains(matrix("5,7O\n1,2\n3,4\n"), "costs.csv:1:2: error: `7O` is not a number"));
  CHECK(contains(matrix("5,7\n1\n"), "costs.csv:2:1: error: the row has 1 costs, but the first row has 2"));
}

TEST_CASE("tables: a scenario names its tables, and a wrong cell by file, line and column") {
  const std::filesystem::path folder = std::filesystem::temp_directory_path() / "conclave_unit_tables";
  std::filesystem::create_directories(folder);
  const auto write = [&](const char* name, std::string_view text) { std::ofstream(folder / name) << text; };
  const auto load = [&](const std::string& count) {
    return load_scenario_text(
        "seed: 1\nplatform: { star: { hosts: 3 } }\nagents:\n"
        "  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { tasks: tasks.csv } }\n"
        "  - { group: bidder, count: " +
            count +
            ", stack: [bidder], bidder: { costs: costs.csv } }\n"
            "stop_at: 10s\n",
        folder / "auction.yaml");
  };
  write("tasks.csv", "name;reserve;within (min)\ndig;2.500,00;5\nhaul;99,5;5\n");
  write("costs.csv", ";haul;dig\nA;1;2\nB;3;4\n");
  const Loaded good = load("2");
  CAPTURE(good.errors);
  REQUIRE(good.scenario);
  const std::string resolved = write_yaml(good.scenario->resolved);
  CHECK(contains(resolved, "reserve: 2500"));
  CHECK(contains(resolved, "- [haul, dig]"));
  CHECK(load_scenario_text(resolved, "elsewhere.yaml").errors.empty());

  const Loaded contractors = load_scenario_text(
      "seed: 1\nplatform: { star: { hosts: 3 } }\nagents:\n"
      "  - { group: lead, count: 4, stack: [auctioned, hierarchy_member], auctioned: { auctioneer: { tasks: tasks.csv "
      "} } "
      "}\n  - { group: bidder, count: 1, stack: [bidder] }\nstop_at: 10s\n",
      folder / "auction.yaml");
  CAPTURE(contractors.errors);
  REQUIRE(contractors.scenario);
  CHECK(contains(write_yaml(contractors.scenario->resolved), "reserve: 2500"));

  CHECK(contains(load("3").errors, "auction.yaml:5:66: error: `costs` is about 2 agents, and `bidder` has 3"));
  write("tasks.csv", "name;reserve\ndig;25OO\nhaul;99\n");
  CHECK(contains(load("2").errors, "auction.yaml:4:78: error: tasks.csv, line 2, column 2: `25OO` is not a number"));
  write("tasks.csv", "name\ndig\nhaull\n");
  CHECK(contains(load("2").errors, "`costs` has no column for the task `haull` of `auctioneer`"));
  std::filesystem::remove(folder / "tasks.csv");
  CHECK(contains(load("2").errors, "cannot find `tasks.csv`"));
  std::filesystem::remove_all(folder);
}

TEST_CASE("tables: a row with more cells than titles is shifted") {
  CHECK(contains(records("name,price,count\na,60,5,1\n"),
                 "parcels.csv:2:4: error: the row has 4 cells, but the header has 3"));
  CHECK(contains(records("name,price\na,60,fragile\n"),
                 "price: 60}] | line 2: the row has 3 cells, but the header has 2"));
  CHECK(contains(records("name,price,count\na,60,5,\nb,7,\n"), "| line 2: the row has 4 cells"));
  CHECK(records("name,price\na,60,\nb,7,\n") == R"([{name: "a", price: 60}, {name: "b", price: 7}])");
}

TEST_CASE("tables: numbers are rounded to the resolution of their option") {
  CHECK(records("risk (%)\n33.333333333333336\n100.0000000000001\n") == "[{risk: 33.333333333333336%}, {risk: 100%}]");
  CHECK(records("price\n33.333333333333336\n0.0000005\n1.9999999\n") ==
        "[{price: 33.333333}, {price: 0.000001}, {price: 2}]");
  CHECK(records("within (min),size (kB),risk (%)\n0.3333333333333333,1.0006,3.333333333333333481e+01\n") ==
        "[{within: 20000000000ns, size: 1001B, risk: 33.333333333333%}]");
  CHECK(records("price\n1e-9\n") == "[{price: 0}] | line 2: `1e-9` is too small to represent and is rounded to 0");
  CHECK(records("price;count\n1.280e3;1\n") == "[{price: 1280, count: 1}]");  // an exponent rules out thousands
}

TEST_CASE("tables: units in titles are read in any letter case") {
  CHECK(records("NAME,PRICE,WITHIN (MIN)\na,60,2\n") == R"([{name: "a", price: 60, within: 2min}])");
  CHECK(records("within [Seconds],size (mb)\n2,3\n5 MS,4 KIB\n") ==
        "[{within: 2s, size: 3MB}, {within: 5ms, size: 4KiB}]");
  CHECK(contains(records("size (Mb)\n3\n"), "`size (Mb)` has the unknown unit `Mb`"));  // megabits
  CHECK(records("within (15min)\n2\n") == records("within\n30min\n"));
  CHECK(records("within （min）\n2\n") == "[{within: 2min}]");
  CHECK(records("name,price,within\n,EUR,[min]\na,60,2\n") == R"([{name: "a", price: 60, within: 2min}])");
  CHECK(records("price,within_min\n1,2\n") == "[{price: 1, within: 2min}]");
  CHECK(contains(records("price,within_max\n1,2\n"), "[{price: 1}] | line 1: the column `within_max` is ignored"));
}

TEST_CASE("tables: records as NumPy and pandas save them") {
  const std::string expected = "[{price: 60.5, count: 2}, {price: 7}]";
  CHECK(records("# price count\n6.050000000000000000e+01 2.000000000000000000e+00\n7.000000000000000000e+00 nan\n") ==
        expected);
  CHECK(records("# price,count\n6.05e+01,2.0e+00\n7.0e+00,nan\n") == expected);
  CHECK(records(",price,count\n0,60.5,2.0\n1,7.0,\n") == expected);
  CHECK(records("price  count\n 60.5    2.0\n  7.0    NaN\n") == expected);
  CHECK(records("# price, count, within, size\nprice,count\n60.5,2\n7,\n") == expected);
  CHECK(records("name\nTask 1\nTask 2\n") == R"([{name: "Task 1"}, {name: "Task 2"}])");
  CHECK(records("name,price\n5\" disk,1\nb,2\n") == R"([{name: "5\" disk", price: 1}, {name: "b", price: 2}])");
}

TEST_CASE("tables: costs as NumPy and pandas save them") {
  CHECK(matrix("3.000000000000000000e+01 4.000000000000000000e+01\ninf nan\n") == "[30 40, - -]");
  CHECK(matrix("30,inf,60\n50,20,60\n70,inf,10\n") == "[30 - 60, 50 20 60, 70 - 10]");
  CHECK(matrix("30.123456789012,40\n50,20.333333333333332\n") == "[30.123457 40, 50 20.333333]");
  CHECK(matrix("# dig haul\n5.0e+00 7.5e+00\n") == R"([["dig", "haul"], 5 7.5])");
  CHECK(matrix("# estimated, not measured, in May\n5,7.5\n# 3,4\n") == "[5 7.5]");
  const std::string numbered = R"([["0", "1"], 5 7.5, 1 2])";
  CHECK(matrix(",0,1\n0,5.0,7.5\n1,1.0,2.0\n", 2) == numbered);
  CHECK(matrix("0,1\n5.0,7.5\n1.0,2.0\n", 2) == numbered);
  CHECK(matrix("0,1\n5.0,7.5\n1.0,2.0\n", 3) == "[0 1, 5 7.5, 1 2]");
}

TEST_CASE("tables: row labels can be numbers") {
  const std::string expected = R"([["a", "b", "c"], 30 40 60, 50 20 60, 70 70 10])";
  const std::string rows = "11,30,40,60\n12,50,20,60\n15,70,70,10\n";
  for (const char* header : {"robot,a,b,c\n", ",a,b,c\n", "Forklift ID,a,b,c\n", "a,b,c\n"})
    CHECK(matrix(header + rows) == expected);
  CHECK(matrix(",101,105\n11,5,7\n", 1) == R"([["101", "105"], 5 7])");
  CHECK(matrix("#1,5,7\n#2,1,3\n") == "[5 7, 1 3]");
  CHECK(matrix("a,b\n11,5\n12,7\n") == R"([["a", "b"], 11 5, 12 7])");
}

TEST_CASE("tables: a guess about the layout of costs is reported") {
  CHECK(contains(matrix("dig,haul\n1,5\n2,6\n3,7\n"),
                 "7] | line 2: the column `dig` counts up and is read as row labels"));
  CHECK(matrix("dig,haul\n1.0,5\n2.0,6\n3.0,7\n") == R"([["dig", "haul"], 1 5, 2 6, 3 7])");
  CHECK(contains(matrix("0,5\n1,6\n2,7\n"), "2 7] | line 1: the first column counts up but is read as values"));
  CHECK(
      contains(matrix("a,b\n1,no\n2,no\n4,5\n"), "| line 2: column 2 is ignored, because most of its cells are text"));
  CHECK(contains(matrix("A,1,2\nB,3,4\n", 2), "[1 2, 3 4] | line 1: the row `A` is read as data"));
  CHECK(contains(matrix("a,b\n1,$5\n2,$6\n"), "2:2: error: `$5` has a currency"));
  CHECK(contains(matrix("a,b\n1,-5\n"), "2:2: error: `-5` is negative"));
}

TEST_CASE("tables: text above the costs and units in their titles are ignored") {
  const std::string expected = R"([["dig", "haul"], 5 7])";
  CHECK(matrix("Exported by,Ada\nYear,2024\n,dig,haul\nA,5,7\n") == expected);
  CHECK(matrix("robot,dig,haul\n,EUR,-\nA,5,7\n") == expected);
  CHECK(matrix("robot,dig,haul\n,5,7\n") == expected);
  CHECK(matrix("```text\ndig haul\n5 7\n```\n") == expected);
  CHECK(matrix(",Outdoors,\nrobot,dig,haul\nA,5,7\n") == expected);
  CHECK(matrix("robot,dig (EUR),haul (EUR)\nA,5,7\n") == expected);
  CHECK(matrix("robot,dig (north),haul (2)\nA,5,7\n") == R"x([["dig (north)", "haul (2)"], 5 7])x");
  for (const std::string header : {"robot,dig (k),haul (k)", "robot,dig (k),haul (EUR)", "cost (k),dig,haul"})
    CHECK(contains(matrix(header + "\nA,5,7\n"), "the title has the unknown unit `k`"));
}
