// Rows of commands that users wait for although they simulate little. Each figure is the CPU time of the whole command.

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "performance/bench/bench.hpp"
#include "performance/bench/process.hpp"
#include "simulator/process/scratch.hpp"

namespace conclave::bench {

namespace {

namespace fs = std::filesystem;

/// The installation that the measured program belongs to. This build is installed into the current folder.
fs::path installed_prefix() {
  const std::string& other = case_state().program;
  if (!other.empty() && other != CONCLAVE_PROGRAM) return fs::canonical(other).parent_path().parent_path();
  output_of({CONCLAVE_CMAKE, "--install", CONCLAVE_BUILD_DIR, "--prefix", fs::absolute("prefix")});
  return fs::absolute("prefix");
}

Measurement rebuild_cpp_project() {
  const fs::path prefix = installed_prefix();
  output_of({prefix / "bin/conclave", "new", "protocol", "mine"});
  output_of({CONCLAVE_CMAKE, "-S", "mine", "-B", "build", "-DCMAKE_PREFIX_PATH=" + prefix.string()});
  const std::vector<std::string> build{CONCLAVE_CMAKE, "--build", "build"};
  output_of(build);
  std::ofstream("mine/mine.cpp", std::ios::app) << "int edited = 1;\n";
  return case_state().last_command = cpu_time_of(build);
}

Measurement test_python_project(const std::vector<std::string>& arguments) {
  output_of({CONCLAVE_PROGRAM, "new", "protocol", "mine", "--python"});
  std::vector<std::string> command{CONCLAVE_PROGRAM, "test", "--jobs", "1"};
  command.insert(command.end(), arguments.begin(), arguments.end());
  return cpu_time_of(command);
}

Measurement sweep_of_short_runs(std::string_view name) {
  const std::string file = fmt::format("{}/tests/performance/bench/waits/{}.yaml", CONCLAVE_SOURCE_DIR, name);
  return cpu_time_of({CONCLAVE_PROGRAM, "sweep", "run", file, "--jobs", "1", "--db", "sweep.sqlite"});
}

Measurement report_large_auction() {
  const std::string scenario = CONCLAVE_SOURCE_DIR "/docs/examples/thousands/auction.yaml";
  output_of({CONCLAVE_PROGRAM, "run", scenario, "--out", "run"});
  return cpu_time_of({CONCLAVE_PROGRAM, "report", "run", "-o", "page.html"});
}

/// A limit in multiples of the fixed loop's time, so that it does not depend on the machine's speed.
Target within_loops(double limit) {
  return times_the_time(1, limit);
}

/// The commands run in an empty folder.
Row wait_row(std::string_view title, const std::function<Measurement()>& measure, const Target& target) {
  const auto in_empty_folder = [measure] {
    setenv("CONCLAVE_PYTHON", "/usr/bin/python3", 1);
    unsetenv("PYTHONDONTWRITEBYTECODE");  // an installed package has cached bytecode
    const conclave::Scratch scratch;
    fs::current_path(scratch.path());
    return measure();
  };
  return {.title = fmt::format("waits/{}", title),
          .counts = "commands",
          .cases = {{"conclave", in_empty_folder},
                    {"a fixed loop",
                     [] {
                       return Measurement{calibration_seconds(), 1};
                     }}},
          .targets = {target},
          .repeats = 3};
}

}  // namespace

std::vector<Row> wait_rows() {
  const auto test_seeds = [] { return test_python_project({"mine/scenarios/mine.yaml", "--seeds", "10"}); };
  const auto test_all = [] { return test_python_project({"mine/scenarios"}); };
  const auto sweep_in_python = [] { return sweep_of_short_runs("sweep_python"); };
  const auto sweep_on_file = [] { return sweep_of_short_runs("sweep_platform_file"); };
  return {wait_row("cpp_edit: building a generated C++ project after an edit", rebuild_cpp_project, within_loops(44)),
          wait_row("python_seeds: testing a protocol in Python with 10 seeds", test_seeds, within_loops(6)),
          wait_row("python_sweep: 100 short runs in Python", sweep_in_python, within_loops(14)),
          wait_row("python_project: all tests of the generated Python project", test_all, within_loops(128)),
          wait_row("platform_sweep: 100 short runs on a platform file", sweep_on_file, as_guard(within_loops(7.5))),
          wait_row("auction_report: the page of thousands/auction.yaml", report_large_auction, within_loops(39))};
}

}  // namespace conclave::bench
