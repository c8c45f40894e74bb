// Workflow files: the same three tasks in every format, the rules of each format, and invalid files.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "simulator/import/workflows/workflow.hpp"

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
  const std::vector<WorkflowTask> tasks = read_workflow(text, ComputeSpeed{1'000'000'000}).tasks;
  REQUIRE(tasks.size() == 3);
  CHECK(tasks[0].id == "p1");
  CHECK(tasks[1].id == "p2");
  CHECK(tasks[2].id == "b1");
  CHECK(tasks[0].skill == "print");
  CHECK(tasks[2].skill == "bind");
  CHECK(tasks[0].flops == 1.5e9);
  CHECK(tasks[1].flops == 2e9);
  CHECK(tasks[2].flops == 0.25e9);
  CHECK(tasks[2].after == std::vector<WorkflowDependency>{{0, 1000}, {1, 2000}});
}

/// `a=5 b(a:100)`: each task with its work and its dependencies with their bytes, then the warnings.
std::string outline(std::string_view text) {
  const Workflow workflow = read_workflow(text, ComputeSpeed{1});
  std::string out;
  for (const WorkflowTask& task : workflow.tasks) {
    out += (out.empty() ? "" : " ") + task.name + (task.flops ? fmt::format("={}", *task.flops) : "");
    for (const WorkflowDependency& dependency : task.after) {
      out += (&dependency == task.after.data() ? "(" : " ") + workflow.tasks[dependency.task].name;
      if (dependency.bytes > 0) out += fmt::format(":{}", dependency.bytes);
    }
    if (!task.after.empty()) out += ")";
  }
  for (const std::string& warning : workflow.report.warnings) out += " | " + warning;
  return out;
}

std::string dax_job(const std::string& id, const std::string& link, const std::string& size = "") {
  return fmt::format("<job id='{}'><uses file='f' link='{}' {}/></job>", id, link,
                     size.empty() ? "" : "size='" + size + "'");
}

std::string repeated_text(std::size_t times, std::string_view pattern) {
  std::string out;
  for (std::size_t i = 0; i < times; i++) out += fmt::format(fmt::runtime(pattern), i, i + 1);
  return out;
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
  CHECK(read_workflow(kDax, std::nullopt).tasks[1].flops == 8.4e9);
  CHECK(read_workflow(kWfCommons15, std::nullopt).tasks[1].flops == 2e9);
  CHECK(read_workflow(kWfCommons15, ComputeSpeed{3'000'000'000}).tasks[1].flops == 6e9);
  CHECK(!read_workflow("digraph { a -> b }", std::nullopt).tasks[1].flops);
}

TEST_CASE("workflow: a dependency may stand at either end, or follow from files") {
  check_press(with(kWfCommons15, R"("parents": ["p1", "p2"])", R"("parents": [])"));
  check_press(with(with(kWfCommons15, R"("parents": ["p1", "p2"])", R"("parents": [])"), R"("children": ["b1"])",
                   R"("children": [])"));
}

TEST_CASE("workflow: DOT joins all nodes of groups") {
  CHECK(outline("strict digraph { a:port -> { b c } -> d; d -> e -> f }") == "a b(a) c(a) d(b c) e(d) f(e)");
  CHECK(outline("digraph { a, b -> c, d [size=5]; e, f [size=2] }") == "a b c(a:5 b:5) d(a:5 b:5) e=2 f=2");
  CHECK(outline("digraph { subgraph s { a } x -> subgraph s { b b } [size=1] }") == "x a(x:1) b(x:1)");
  CHECK(outline("digraph { subgraph p { subgraph s { a } } subgraph s { b } -> z }") == "a b z(b)");
  CHECK(outline("digraph { a -> b, c -> d }")
            .starts_with("a b(a) c(a) d(b c) | line 1: a comma between nodes forms a list"));
}

TEST_CASE("workflow: what is wrong is said with its place") {
  CHECK(problem_of(with(kWfCommons15, R"("parents": ["p1", "p2"])", R"("parents": ["p1", "p3"])")) ==
        "line 6: `b1` depends on `p3`, which is not a task");
  CHECK(problem_of(with(kDax, R"(<parent ref="p2"/>)", R"(<parent ref="p3"/>)")) ==
        "line 12: `b1` depends on `p3`, which is not a task");
  CHECK(problem_of(with(kDax, R"(<child ref="b1">)", R"(<child ref="b2">)")) == "line 12: the child `b2` is not a job");
  CHECK(problem_of(with(kDot, "p1 -> b1", "b1 -> p1 -> b1")) == "line 5: the tasks form a cycle: `b1` -> `p1` -> `b1`");
  CHECK(problem_of(with(kWfCommons14, R"("id": "p2")", R"("id": "p1")")) == "line 8: there are two tasks `p1`");
  CHECK(problem_of(with(kDax, R"("1.5")", R"("1,5")")) ==
        "line 8: the run time of `p1` is `1,5`, expected a number such as 12.5");
  CHECK(problem_of(with(kDot, "digraph", "graph")) ==
        "line 2: the edges of a `graph` have no direction, expected a `digraph`");
  CHECK(problem_of(" \n").starts_with("the file is empty"));
  CHECK(problem_of("a,b\n1,2\n").starts_with("line 1: unknown workflow format: found `a`"));
  CHECK(
      problem_of("// a comment\n{}").starts_with("line 2: unknown workflow format: JSON cannot begin with a comment"));
  CHECK(problem_of("<platform/>") == "the root element is `platform`, expected the `adag` of a DAX file");
  CHECK(problem_of("{}").starts_with("there is no list `workflow.specification.tasks`"));
  CHECK(problem_of("digraph { }") == "the workflow has no tasks");
  CHECK(problem_of("digraph {\na -> Edge }") ==
        "line 2: found `edge`, expected a name; quote a name that is also a keyword");
  CHECK(problem_of("digraph { x -> a -> b -> c -> a -> y }") ==
        "line 1: the tasks form a cycle: `a` -> `b` -> `c` -> `a`");
  CHECK(problem_of("digraph { a -> b [size=1e30] }") == "line 1: the size of `a -> b` is `1e30`, which is too large");
  CHECK(problem_of(R"({"workflow": 1e999})") == "number overflow parsing '1e999'");
  CHECK(
      problem_of("<adag>" + dax_job("a", "in") + "</adag>").starts_with("line 1: the `link` of `f` is `in`, expected"));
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

TEST_CASE("workflow: DOT defaults apply to later nodes and edges in their subgraph") {
  CHECK(outline(R"(digraph { node [size="9"]; edge [size="1e8"]; a -> b; a -> c })") ==
        "a=9 b=9(a:100000000) c=9(a:100000000)");
  CHECK(outline("digraph { a; node [size=3]; a -> b; subgraph s { node [size=4]; c; a } d; subgraph s { e } }") ==
        "a b=3(a) c=4 d=3 e=4");
  CHECK(outline("digraph { a -> b; { edge [size=2]; b -> c; b -> d [size=3] } b -> e }") ==
        "a b(a) c(b:2) d(b:3) e(b)");
  CHECK(outline(R"(digraph { node [size=1] a [size=""] })") == "a");
}

TEST_CASE("workflow: parallel DOT edges add up, unless they are the same edge") {
  CHECK(outline("digraph { a -> b [size=1000]; a -> b [size=500] }") == "a b(a:1500)");
  CHECK(read_workflow("digraph { a -> b [size=1000]; a -> b [size=500] }", {}).tasks[0].output_bytes == 1500);
  CHECK(outline("strict digraph { a -> b [size=1000]; a -> b [size=500]; edge [size=7]; a -> b }") == "a b(a:500)");
  CHECK(outline("digraph { a -> b [key=k, size=1]; a -> b [key=k, size=2]; a -> b [key=j, size=30] }") == "a b(a:32)");
}

TEST_CASE("workflow: DOT keywords ignore case, and strings follow the language") {
  CHECK(outline(R"(STRICT DiGraph { Node [size="9"]; EDGE [size=2]; SubGraph { a } -> b })") == "a=9 b=9(a:2)");
  CHECK(outline(R"(digraph { "node" -> "a" + "b" -> "x\\" -> <y>; ab [size=2.5e+1] })") ==
        R"(node ab=25(node) x\\(ab) y(x\\))");
  CHECK(outline("digraph { a [label=\"one\\ltwo\"]; b [label=\"run \\N\"]; c [label=<<b>cut</b><br/>x>] }") ==
        "one run b cut");
  CHECK(outline("digraph { a }\ndigraph { b }") == "a | line 1: the graph ends here; the rest of the file is ignored");
}

TEST_CASE("workflow: Nextflow's channels and operators are not tasks") {
  CHECK(outline(R"(digraph "dag" {
    v0 [shape=point,label="",xlabel="Channel.fromPath"]; v1 [shape=circle,label="",xlabel="map"]; v2 [label="TRIM"];
    v3 [shape=circle,label="",xlabel="collect"]; v4 [label="REPORT"]; v5 [shape=point];
    v0 -> v1; v1 -> v2; v2 -> v3; v3 -> v4; v4 -> v5; })") == "TRIM REPORT(TRIM)");
  const std::string points = "digraph { p, q, r [shape=point]; ";
  CHECK(outline(points + "a -> p [size=6]; p -> {q r} -> b }") == "a b(a:6)");  // two paths, the same data
  CHECK(outline(points + "a -> {p q} [size=6]; {p q} -> r -> b }") == "a b(a:12)");
  CHECK(outline(points + "{a b} -> p; p -> c [size=6] }") == "a b c(a:3 b:3)");
  // Points are tasks if they have work, or if there is nothing else.
  CHECK(outline("digraph { node [shape=point]; a -> b }") == "a b(a)");
  CHECK(outline("digraph { b [shape=point, size=2]; a -> b }") == "a b=2(a)");
}

TEST_CASE("workflow: dask's data nodes are not tasks") {
  const std::string dask = R"dot(digraph { graph [rankdir=BT] node [fontname=helvetica]
    -8071523310 [label=load shape=circle] -8071523310 -> 4413057741 4413057741 [label="(0, 1)" shape=box]
    5520917733 [label=sum shape=circle] 5520917733 -> -12 4413057741 -> 5520917733 -12 [label="" shape=box] })dot";
  CHECK(outline(dask) == "load sum(load)");
  CHECK(outline(with(dask, R"(label="")", "label=total")) == "load sum(load)");  // verbose=True
  CHECK(outline("digraph { a [shape=circle]; b [shape=box]; a -> b }") == "a b(a)");
  CHECK(outline("digraph { 1 [shape=circle, label=x]; 2 [shape=box, label=y]; 1 -> 2 }") == "x y(x)");
}

TEST_CASE("workflow: the skill of a Nextflow task is its process") {
  const auto task = [](std::string_view top, std::string_view name, std::string_view program) {
    const std::string text =
        fmt::format(R"({{ {} "workflow": {{ "specification": {{ "tasks": [{{ "name": "{}", "id": "t" }}] }},
      "execution": {{ "tasks": [{{ "id": "t", "command": {{ "program": "{}" }} }}] }} }} }})",
                    top, name, program);
    return read_workflow(text, {}).tasks[0];
  };
  CHECK(task("", "ALIGN", "mkdir out\\nalign sample0.txt").skill == "ALIGN");
  CHECK(task(R"("runtimeSystem": {"name": "Nextflow"},)", "ALIGN (sample 1)", "align").skill == "ALIGN");
  CHECK(task("", "MAIN.ALIGN", "align x").skill_aliases == std::vector<std::string>{"align x", "ALIGN"});
  CHECK(task("", "mProject_1", "mProject").skill == "mProject");
}

TEST_CASE("workflow: a DAX job reads and writes an inout file") {
  const std::string a = "<adag>" + dax_job("a", "output", "1000000");
  const std::string b_after_a = "<child ref='b'><parent ref='a'/></child></adag>";
  CHECK(outline(a + dax_job("b", "inout", "1000000") + b_after_a) == "a b(a:1000000)");
  CHECK(outline(a + dax_job("b", "none", "5") + b_after_a) == "a b(a)");
  // Without declared dependencies, the updates happen in the order of the file.
  CHECK(outline(a + dax_job("d", "input") + dax_job("b", "inout") + dax_job("c", "inout", "7") + "</adag>") ==
        "a b(a:1000000) c(b:1000000) d(c:7)");
}

TEST_CASE("workflow: limits are reported before memory or the stack runs out") {
  const std::string wide =
      "digraph { {" + repeated_text(3000, " a{0}") + "} -> {" + repeated_text(3000, " b{0}") + "} }";
  CHECK(problem_of(wide) == "line 1: the workflow has more than 4000000 dependencies");
  CHECK(problem_of("digraph " + std::string(100'000, '{')) == "line 1: subgraphs are nested more than 100 deep");
  CHECK(problem_of("{\"a\":" + std::string(100'000, '[')) == "line 1: values are nested more than 1000 deep");
  for (const char* element : {"<a>", "<a>/>", "<a b='/>'>", "<a><!-- </a> -->"})
    CHECK(problem_of("<adag>" + repeated_text(100'000, element)) == "line 1: elements are nested more than 1000 deep");
}

TEST_CASE("workflow: 100,000 tasks are the limit") {
  // One task that reads from all others is the worst case for matching files to dependencies.
  const std::string edges = repeated_text(kWorkflowTasksMax - 1, "t{0} -> last [size=2]\n");
  const Workflow workflow = read_workflow("digraph {" + edges + "}", {});
  REQUIRE(workflow.tasks.size() == 100'000);
  CHECK(workflow.tasks.back().after.size() == 99'999);
  CHECK(workflow.tasks.back().after.back() == WorkflowDependency{99'998, 2});
  CHECK(problem_of("digraph {" + edges + "another }") == "the workflow has more than 100000 tasks");
}

}  // namespace conclave
