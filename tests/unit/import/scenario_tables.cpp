// Tables of tasks and costs as spreadsheets and programs save them mean the same as lists in the scenario, or it is
// said which cell is wrong.

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

#include "core/table_of.hpp"
#include "scenario/import/sheet.hpp"
#include "scenario/import/table_rows.hpp"
#include "scenario/load.hpp"
#include "scenario/yaml.hpp"

using namespace conclave;

namespace {

struct Parcel {
  std::string name;
  Factor price;
  Duration within{};
  std::uint32_t count = 0;
  static const ParamTable& params() {
    static const auto table = Params<Parcel>()
                                  .add("name", &Parcel::name, "")
                                  .add("price", &Parcel::price, "")
                                  .add("within", &Parcel::within, "")
                                  .add("count", &Parcel::count, "");
    return table;
  }
};

std::string records(std::string_view text) {
  Diagnostics found;
  try {
    const Value list = records_in(text, Parcel::params(), 0, found);
    return found.empty() ? flow_text(list) : found.text("parcels.csv", "");
  } catch (const TableError& error) {
    return error.what();
  }
}

std::string matrix(std::string_view text) {
  Diagnostics found;
  const Value list = matrix_in(text, 0, found);
  return found.empty() ? flow_text(list) : found.text("costs.csv", "");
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

TEST_CASE("tables: a list of maps that cannot be read says which cell is wrong") {
  CHECK(contains(records("a,b\n1,2\n"), "expected some of name, price, within, count"));
  CHECK(contains(records("name,prise\nOslo,2\n"), "parcels.csv:1:2: error: no column is called `prise`"));
  CHECK(contains(records("name,price\nOslo,2\nTotal,\n"), "parcels.csv:3:1: error: `Total` has nothing but its name"));
  CHECK(contains(records("name,price,Price\nOslo,2,3\n"), "there are two columns `price`"));
  // 1.234 is more than a thousand to some and little more than one to others.
  CHECK(contains(records("name;price\nOslo;1.234\n"), "parcels.csv:2:2: error: `1.234` can be read in two ways"));
  CHECK(records("name;price\nOslo;1.234\nBergen;1,5\n") ==
        R"([{name: "Oslo", price: 1234}, {name: "Bergen", price: 1.5}])");
  CHECK(records("name;price\nOslo;1.234\nBergen;1.5\n") ==
        R"([{name: "Oslo", price: 1.234}, {name: "Bergen", price: 1.5}])");
  CHECK(contains(records("name;price\nOslo;2,5\nBergen;1.5\n"), "parcels.csv:3:2: error: `1.5` has another mark"));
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
  CHECK(contains(records("name,price\n"), "there are no rows below the titles"));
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
  CHECK(contains(matrix("5,7\n1\n"), "costs.csv:2:1: error: 1 numbers in a row, 2 in the first"));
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
