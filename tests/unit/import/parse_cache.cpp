#include "simulator/import/parse_cache.hpp"

#include <doctest/doctest.h>

#include <string>
#include <tuple>
#include <vector>

#include "simulator/import/datasets/arrival_table.hpp"

namespace conclave {
namespace {

/// Returns how often the text is parsed in a load that uses it so many times.
int parses_in_load(const std::string& text, int uses = 1, int option = 0) {
  const CachedLoad load;
  int parses = 0;
  for (int use = 0; use < uses; use++) {
    const std::size_t size = parse_once(ParseKey("size for a test", text, option), [&] {
      parses++;
      return text.size();
    });
    CHECK(size == text.size());
  }
  return parses;
}

TEST_CASE("parse cache: a small file is parsed once for each content and option") {
  CHECK(parses_in_load("small", 3) == 1);
  CHECK(parses_in_load("small") == 0);
  CHECK(parses_in_load("smalL") == 1);
  CHECK(parses_in_load("small", 1, 7) == 1);
  CHECK(parses_in_load("small") == 0);
}

TEST_CASE("parse cache: a large file is kept only while successive loads use it") {
  const std::string large(ParseCache::kSpareBytesMax + 1, 'x');
  CHECK(parses_in_load(large) == 1);
  CHECK(parses_in_load(large) == 1);
  CHECK(parses_in_load(large) == 0);
  CHECK(parses_in_load(large) == 0);

  parses_in_load("another scenario");
  CHECK(parses_in_load(large, 5) == 2);
}

TEST_CASE("parse cache: the readings of earlier loads are limited, and the oldest go first") {
  const std::string third(ParseCache::kSpareBytesMax / 3, 'x');
  for (int option = 0; option < 4; option++) parses_in_load(third, 1, option);
  CHECK(parses_in_load(third, 1, 1) == 0);
  CHECK(parses_in_load(third, 1, 0) == 1);
}

TEST_CASE("parse cache: a reading between two loads is kept, and displaces no large file of the loads") {
  int parses = 0;
  const auto read_for_run = [&parses] {
    const CachedReading reading;
    parse_once(ParseKey("count for a test", "a platform"), [&parses] { return ++parses; });
  };

  const std::string large(ParseCache::kSpareBytesMax + 1, 'y');
  for (int run = 0; run < 4; run++) {
    CHECK(parses_in_load(large) == (run < 2 ? 1 : 0));
    read_for_run();
    read_for_run();
  }
  CHECK(parses == 1);
  CHECK(CachedLoad::cache() == nullptr);
}

TEST_CASE("parse cache: options that join to the same text have different keys") {
  using Texts = std::vector<std::string>;
  using Title = std::optional<std::string>;
  CHECK(ParseKey("r", "", Texts{"a", "b"}).text() != ParseKey("r", "", Texts{"ab", ""}).text());
  CHECK(ParseKey("r", "", Texts{"a"}, Texts{}).text() != ParseKey("r", "", Texts{}, Texts{"a"}).text());
  CHECK(ParseKey("r", "", Title()).text() != ParseKey("r", "", Title("")).text());
  CHECK(ParseKey("r", "", 1, 23).text() != ParseKey("r", "", 12, 3).text());
}

TEST_CASE("parse cache: a copy repeats the report and the advice, and an error is found again") {
  const CachedLoad load;
  for (const bool fails : {false, true}) {
    int parses = 0;
    for (int use = 0; use < 2; use++) {
      Diagnostics diagnostics;
      FileReport report;
      report.notes.emplace_back("earlier");
      parse_once(ParseKey("messages for a test", "", fails), {diagnostics, report}, [&](const TableMessages& own) {
        own.report.notes.emplace_back("own");
        own.report.skip(2, "reason");
        own.diagnostics.warn("doubt");
        if (fails) own.error({{3, 1}, "bad"});
        return ++parses;
      });

      CHECK(report.notes == std::vector<std::string>{"earlier", "own"});
      CHECK(report.skipped.at("reason") == 2);
      CHECK(diagnostics.warnings() == std::vector<std::string>{"doubt"});
      CHECK(diagnostics.count() == (fails ? 1 : 0));
    }
    CHECK(parses == (fails ? 2 : 1));
  }
}

TEST_CASE("parse cache: selections from shared rows equal those from a fresh reading") {
  const auto select = [](std::string_view file, const std::vector<std::string>& users) {
    ArrivalColumns columns;
    columns.where.push_back({"user", users});
    columns.where.push_back({"status", {"200"}});
    Diagnostics diagnostics;
    FileReport report;
    const ArrivalTable table = read_arrivals(file, columns, {}, {diagnostics, report});
    return std::tuple(table.times, report.taken, report.skipped, report.notes, diagnostics.text("file", ""));
  };

  for (const char* file :
       {"time (s),user,status\n1,a,200\n2,B,200\n3,a,500\n4,b,200\n5,c,500\n",
        R"({"x":[{"time_s":1,"user":"a","status":200}],"y":[{"time_s":2,"user":"b","status":200},{"time_s":3}]})"}) {
    const std::vector<std::vector<std::string>> selections{{"a"}, {"b", "B"}, {"b", "nobody", "a"}, {"c"}, {"a"}};
    std::vector<decltype(select(file, {}))> fresh;
    for (const auto& users : selections) fresh.push_back(select(file, users));
    REQUIRE(std::get<0>(fresh[0]) == std::vector<Duration>{std::chrono::seconds(1)});

    const CachedLoad load;
    for (std::size_t i = 0; i < selections.size(); i++) CHECK((select(file, selections[i]) == fresh[i]));
  }
}

}  // namespace
}  // namespace conclave
