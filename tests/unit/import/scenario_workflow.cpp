// Workflows of other tools: the same three tasks in every format, and files that are none.

#include <doctest/doctest.h>

#include "scenario/import/workflow.hpp"

namespace conclave {

namespace {

constexpr std::string_view kWfCommons15 = R"({
  "name": "press", "schemaVersion": "1.5",
  "workflow": {
    "specification": {
      "tasks": [
        { "name": "bind", "id": "b1", "parents": ["p1", "p2"], "children": [], "inputFiles": ["one.pdf", "two.pdf"],
          "outputFiles": ["book.pdf"] },
        { "name": "print", "id": "p1", "parents": [], "children": ["b1"], "inputFiles": ["one.tex"],
          "outputFiles": ["one.pdf", "one.log"] },
        { "name": "print", "id": "p2", "parents": [], "children": ["b1"], "inputFiles": [], "outputFiles": ["two.pdf"] }
      ],
      "files": [ { "id": "one.tex", "sizeInBytes": 7 }, { "id": "one.pdf", "sizeInBytes": 1000 },
                 { "id": "one.log", "sizeInBytes": 5 }, { "id": "two.pdf", "sizeInBytes": 2000 },
                 { "id": "book.pdf", "sizeInBytes": 3000 } ]
    },
    "execution": { "makespanInSeconds": 5, "tasks": [
      { "id": "p1", "runtimeInSeconds": 1.5 }, { "id": "p2", "runtimeInSeconds": 2 },
      { "id": "b1", "runtimeInSeconds": 0.25 } ] }
  }
})";

constexpr std::string_view kWfCommons14 = R"({
  "name": "press", "schemaVersion": "1.4",
  "workflow": { "makespanInSeconds": 5, "tasks": [
    { "name": "bind_1", "id": "b1", "category": "bind", "parents": ["print_1", "print_2"], "runtimeInSeconds": 0.25,
      "files": [ { "link": "input", "name": "one.pdf", "sizeInBytes": 1000 },
                 { "link": "input", "name": "two.pdf", "sizeInBytes": 2000 },
                 { "link": "output", "name": "book.pdf", "sizeInBytes": 3000 } ] },
    { "name": "print_1", "id": "p1", "category": "print", "parents": [], "runtimeInSeconds": 1.5,
      "files": [ { "link": "output", "name": "one.pdf", "sizeInBytes": 1000 },
                 { "link": "output", "name": "one.log", "sizeInBytes": 5 } ] },
    { "name": "print_2", "id": "p2", "category": "print", "parents": [], "runtimeInSeconds": 2,
      "files": [ { "link": "output", "name": "two.pdf", "sizeInBytes": 2000 } ] } ] }
})";

constexpr std::string_view kDax = R"(<?xml version="1.0" encoding="UTF-8"?>
<!-- a comment -->
<adag xmlns="http://pegasus.isi.edu/schema/DAX" version="2.1" jobCount="3">
  <job id="b1" name="bind" runtime="0.25">
    <uses file="one.pdf" link="input" size="1000"/><uses file="two.pdf" link="input" size="2000"/>
    <uses file="book.pdf" link="output" size="3000"/>
  </job>
  <job id="p1" name="print" runtime="1.5"><uses file="one.pdf" link="output" size="1000"/>
    <uses file="one.log" link="output" size="5"/></job>
  <job id="p2" name="print"><profile namespace="pegasus" key="runtime">2</profile>
    <uses name="two.pdf" link="output" size="2000"/></job>
  <child ref="b1"><parent ref="p1"/><parent ref="p2"/></child>
</adag>)";

constexpr std::string_view kDot = R"(// a comment
digraph "a press" {
  graph [rankdir = LR];
  node [shape=box];
  b1 [label="bind\npages: all", size=250000000]
  p1 [label = "print", size="1.5e9"]; p2 [label = "print", size=2e9];
  p1 -> b1 [size=1000];
  subgraph cluster_1 { p2 } -> b1 [size=2000]
})";

/// `text` with every `from` as `to`.
std::string with(std::string_view text, std::string_view from, std::string_view to) {
  std::string changed(text);
  REQUIRE(changed.find(from) != changed.npos);
  for (std::size_t at = 0; (at = changed.find(from, at)) != changed.npos; at += to.size())
    changed.replace(at, from.size(), to);
  return changed;
}

std::string problem_of(std::string_view text) {
  try {
    read_workflow(text, std::nullopt);
  } catch (const WorkflowError& error) {
    return error.what();
  }
  return "none";
}

void check_press(std::string_view text) {
  const std::vector<WorkflowTask> tasks = read_workflow(text, ComputeSpeed{1'000'000'000});
  REQUIRE(tasks.size() == 3);
  CHECK(tasks[0].id == "p1");
  CHECK(tasks[1].id == "p2");
  CHECK(tasks[2].id == "b1");
  CHECK(tasks[0].skill == "print");
  CHECK(tasks[2].skill == "bind");
  CHECK(tasks[0].flops == 1.5e9);
  CHECK(tasks[1].flops == 2e9);
  CHECK(tasks[2].flops == 0.25e9);
  CHECK(tasks[2].after == std::vector<std::string>{"p1", "p2"});
  std::uint64_t taken = 0;
  for (const std::string& file : tasks[2].takes)
    for (const WorkflowTask& task : tasks)
      if (const auto made = task.makes.find(file); made != task.makes.end()) taken += made->second;
  CHECK(taken == 3000);
}

}  // namespace

TEST_CASE("workflow: every format tells the same") {
  for (const std::string_view text : {kWfCommons15, kWfCommons14, kDax, kDot}) {
    CAPTURE(text.substr(0, 40));
    check_press(text);
    check_press("\xef\xbb\xbf" + with(text, "\n", "\r\n"));
  }
}

TEST_CASE("workflow: run times are of a machine") {
  CHECK(read_workflow(kDax, std::nullopt)[1].flops == 8.4e9);
  CHECK(read_workflow(kWfCommons15, std::nullopt)[1].flops == 2e9);
  CHECK(read_workflow(kWfCommons15, ComputeSpeed{3'000'000'000})[1].flops == 6e9);
  CHECK(!read_workflow("digraph { a -> b }", std::nullopt)[1].flops);
}

TEST_CASE("workflow: a dependency may stand at either end, or follow from files") {
  check_press(with(kWfCommons15, R"("parents": ["p1", "p2"])", R"("parents": [])"));
  check_press(with(with(kWfCommons15, R"("parents": ["p1", "p2"])", R"("parents": [])"), R"("children": ["b1"])",
                   R"("children": [])"));
}

TEST_CASE("workflow: DOT joins all nodes of groups") {
  const std::vector<WorkflowTask> tasks = read_workflow("strict digraph { a:port -> { b c } -> d; d -> e -> f }", {});
  REQUIRE(tasks.size() == 6);
  CHECK(tasks[3].after == std::vector<std::string>{"b", "c"});
  CHECK(tasks[5].after == std::vector<std::string>{"e"});
}

TEST_CASE("workflow: what is wrong is said with its place") {
  CHECK(problem_of(with(kWfCommons15, R"("parents": ["p1", "p2"])", R"("parents": ["p1", "p3"])")) ==
        "line 6: `b1` comes after `p3`, which is no task");
  CHECK(problem_of(with(kDax, R"(<parent ref="p2"/>)", R"(<parent ref="p3"/>)")) ==
        "line 12: `b1` comes after `p3`, which is no task");
  CHECK(problem_of(with(kDax, R"(<child ref="b1">)", R"(<child ref="b2">)")) == "line 12: the child `b2` is no job");
  CHECK(problem_of(with(kDot, "p1 -> b1", "b1 -> p1 -> b1")) ==
        "line 5: tasks in a cycle, each before the next: `b1`, `p1`, `b1`");
  CHECK(problem_of(with(kWfCommons14, R"("id": "p2")", R"("id": "p1")")) == "line 8: there are two tasks `p1`");
  CHECK(problem_of(with(kDax, R"("1.5")", R"("1,5")")) ==
        "line 8: the run time of `p1` is `1,5`, expected a number such as 12.5");
  CHECK(problem_of(with(kDot, "digraph", "graph")) ==
        "line 2: the edges of a `graph` have no direction, expected a `digraph`");
  CHECK(problem_of(" \n").starts_with("the file is empty"));
  CHECK(problem_of("a,b\n1,2\n").starts_with("this is no workflow"));
  CHECK(problem_of("<platform/>") == "the outermost element is `platform`, where a DAX has `adag`");
  CHECK(problem_of("{}").starts_with("there is no list `workflow.specification.tasks`"));
  CHECK(problem_of("digraph { }") == "there is no task in it");
}

TEST_CASE("workflow: a file that is cut off anywhere is refused") {
  for (const std::string_view text : {kWfCommons15, kWfCommons14, kDax, kDot}) {
    for (std::size_t length = 0; length < text.size(); length++) {
      CAPTURE(text.substr(0, length));
      CHECK(problem_of(text.substr(0, length)) != "none");
    }
  }
  CHECK(problem_of(kWfCommons15.substr(0, 300)).starts_with("line 8, column"));
}

}  // namespace conclave
