// conclave validate FILE…: everything that is wrong with scenarios, without running them.

#include <fmt/core.h>

#include <memory>

#include "cli/commands.hpp"
#include "cli/style.hpp"
#include "cli/sweep/sweep.hpp"
#include "core/user_error.hpp"
#include "run/given_scenario.hpp"
#include "scenario/file_kind.hpp"

namespace conclave {

namespace {

/// A line for each file.
void print_columns_read(const std::string& scenario, const std::vector<ColumnReading>& columns) {
  for (std::size_t i = 0; i < columns.size(); i++) {
    const ColumnReading& read = columns[i];
    if (i == 0 || columns[i - 1].file != read.file) fmt::print(stderr, "{}: read: {}: ", scenario, read.file);
    const bool last = i + 1 == columns.size() || columns[i + 1].file != read.file;
    fmt::print(stderr, "`{}` as {}{}{}{}", read.column, read.read_as, read.unit.empty() ? "" : " in ", read.unit,
               last ? "\n" : ", ");
  }
}

/// Prints the errors of a scenario or a sweep.
bool is_valid(const std::string& file, const std::vector<std::string>& set) {
  try {
    if (file_kind(file) == FileKind::sweep) {
      if (!set.empty()) throw UserError(file + ": --set overrides a scenario; a sweep has its own section `set`");
      return open_campaign(file).has_value();
    }
    require_scenario(file);
    const Loaded loaded = GivenScenario(file).load({.set = set});
    fmt::print(stderr, "{}", loaded.errors);
    if (!loaded.scenario) return false;
    for (const Advisory& warning : loaded.scenario->warnings)
      fmt::print(stderr, "{}: warning: {}\n", file, warning.text);
    for (const Advisory& note : loaded.scenario->notes) fmt::print(stderr, "{}: note: {}\n", file, note.text);
    print_columns_read(file, loaded.scenario->columns_read);
    return true;
  } catch (const UserError& error) {
    fmt::print(stderr, "conclave: error: {}\n", error.what());
    return false;
  }
}

int validate(const std::vector<std::string>& files, const std::vector<std::string>& set) {
  const Style style(colour_allowed(stdout));
  int exit_code = kExitOk;
  for (const std::string& file : files) {
    if (is_valid(file, set)) {
      fmt::print("{}: {}\n", file, style.green("ok"));
    } else {
      exit_code = kExitUsage;
    }
  }
  return exit_code;
}

}  // namespace

void add_validate(const Command& app) {
  auto files = std::make_shared<std::vector<std::string>>();
  const Command command = app.add("validate", "check scenarios and sweeps for errors without running them");
  command.option("FILE", *files, "scenario or sweep files").shipped().required();
  auto set = std::make_shared<std::vector<std::string>>();
  command.changes("--set", *set, "override one value, as in agents.replica.count=7");
  command.examples("conclave validate scenarios/consensus/*.yaml      report every error with its position");
  command.runs([files, set] { return validate(*files, *set); });
}

}  // namespace conclave
