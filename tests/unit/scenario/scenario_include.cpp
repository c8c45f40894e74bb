// Scenarios that begin with what others say.

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

#include "simulator/scenario/document/include.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/load.hpp"

namespace conclave {
namespace {

/// A folder with these files, which goes away.
class Folder {
 public:
  Folder() : path_(std::filesystem::temp_directory_path() / "conclave-include-test") {
    std::filesystem::remove_all(path_);
  }
  ~Folder() { std::filesystem::remove_all(path_); }
  void write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories((path_ / name).parent_path());
    std::ofstream(path_ / name) << text;
  }
  std::filesystem::path file(const std::string& name) const { return path_ / name; }

  /// The document `main.yaml` of this text with all that it includes, or what is wrong.
  std::string whole(const std::string& text) const {
    Diagnostics problems;
    const auto document = read_document(text, path_ / "main.yaml", problems);
    return document ? flow_text(*document) : problems.text("main.yaml", "");
  }

 private:
  std::filesystem::path path_;
};

bool contains(const std::string& text, std::string_view part) {
  CAPTURE(text);
  CAPTURE(part);
  return text.find(part) != std::string::npos;
}

const char* const kBase =
    "seed: 7\nplatform: { star: { hosts: 5, latency: 500us } }\n"
    "agents:\n  - { group: replica, count: 4, stack: [pbft] }\n"
    "  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 100ms } }\n"
    "stop_at: 10s\nchecks: [agreement, validity]\n";

}  // namespace

TEST_CASE("include: what a scenario says itself is laid over what it includes") {
  const Folder folder;
  folder.write("base.yaml", "a: 1\nplatform: { star: { hosts: 5, latency: 1ms } }\nchecks: [x, y]\n");
  CHECK(folder.whole("include: base.yaml\nplatform: { star: { hosts: 9 } }\nchecks: [z]\n") ==
        "{a: 1, platform: {star: {hosts: 9, latency: 1ms}}, checks: [z]}");
  CHECK(folder.whole("include: base.yaml\nplatform: { file: x.xml }\n") ==
        "{a: 1, platform: {file: x.xml}, checks: [x, y]}");
}

TEST_CASE("include: groups of one name become one") {
  const Folder folder;
  folder.write("base.yaml", "agents: [ { group: a, count: 4, stack: [pbft] }, { group: b, count: 1 } ]\n");
  CHECK(folder.whole("include: base.yaml\nagents: [ { group: a, count: 7 }, { group: c, count: 2 } ]\n") ==
        "{agents: [{group: a, count: 7, stack: [pbft]}, {group: b, count: 1}, {group: c, count: 2}]}");
}

TEST_CASE("include: of several files the later ones count, and each may include others") {
  const Folder folder;
  folder.write("one.yaml", "a: 1\nb: 1\nc: 1\n");
  folder.write("sub/two.yaml", "include: three.yaml\nb: 2\n");
  folder.write("sub/three.yaml", "b: 3\nc: 3\n");
  CHECK(folder.whole("include: [one.yaml, sub/two.yaml]\nd: 4\n") == "{a: 1, b: 2, c: 3, d: 4}");
}

TEST_CASE("include: mistakes are told with the file, the line and the column in which they are") {
  const Folder folder;
  folder.write("base.yaml", "seed: 7\nstop_at: 10\n");
  folder.write("broken.yaml", "a: [1\n");
  folder.write("self.yaml", "include: self.yaml\n");
  CHECK(contains(load_scenario_text("title: x\ninclude: base.yaml\n", folder.file("main.yaml")).errors,
                 "main.yaml:2:10: error: base.yaml, line 2, column 10: `10` lacks its unit"));
  CHECK(contains(folder.whole("include: broken.yaml\n"), "main.yaml:1:10: error: broken.yaml, line "));
  CHECK(contains(folder.whole("include: nowhere.yaml\n"), "main.yaml:1:10: error: cannot find `nowhere.yaml`"));
  CHECK(contains(folder.whole("include: self.yaml\n"), "`self.yaml` includes itself"));
  CHECK(contains(folder.whole("include: { a: b }\n"), "expected a scenario's file, or a list of files"));
}

TEST_CASE("include: a scenario with only a change loads, and finds files from where they are named") {
  const Folder folder;
  folder.write("common/base.yaml", kBase);
  const Loaded loaded = load_scenario_text("include: common/base.yaml\nagents: [ { group: replica, count: 7 } ]\n",
                                           folder.file("main.yaml"), {.set = {"agents.client.workload.requests=5"}});
  REQUIRE_MESSAGE(loaded.scenario, loaded.errors);
  CHECK(loaded.scenario->groups[0].count == 7);
  CHECK(loaded.scenario->groups[1].workload->requests == 5);
  CHECK_FALSE(loaded.scenario->resolved.find("include"));

  folder.write("common/regions.yaml", "include: base.yaml\nplatform: { regions: { file: trips.csv, hosts: 5 } }\n");
  folder.write("common/trips.csv", ",a,b\na,1,10\nb,10,1\n");
  const Loaded elsewhere = load_scenario_text("include: common/regions.yaml\n", folder.file("main.yaml"));
  CHECK_MESSAGE(elsewhere.scenario, elsewhere.errors);
}

}  // namespace conclave
