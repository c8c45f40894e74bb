// conclave validate FILE…: everything that is wrong with scenarios, without running them.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <new>
#include <set>

#include "core/estimates/protocol_growth.hpp"
#include "core/user_error.hpp"
#include "simulator/engine/prepared_run.hpp"
#include "simulator/process/jobs.hpp"
#include "simulator/run/trials/given_scenario.hpp"
#include "simulator/scenario/files/data_files.hpp"
#include "simulator/scenario/files/file_kind.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/scenario_text.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/style.hpp"
#include "tools/cli/sweep/sweep.hpp"
#include "tools/regression/test_selection.hpp"

namespace conclave {

namespace {

struct ValidateCommand {
  std::vector<std::string> paths;
  std::vector<std::string> set;
  bool quiet = false;
};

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

/// A file can have several readers, and a column is unused only if none of them reads it.
void print_unused_and_rows(const std::string& file, const Scenario& scenario,
                           const std::vector<FileReading>& readings) {
  std::set<std::string> printed;
  for (const FileReading& reading : readings) {
    std::vector<std::string> unused = reading.report.unused;
    for (const ColumnReading& read : scenario.columns_read)
      if (read.file == reading.file) std::erase(unused, read.column);
    std::string rows = fmt::format("{} taken", reading.report.taken);
    for (const auto& [reason, count] : reading.report.skipped)
      if (count > 0) rows += fmt::format(", {} skipped ({})", count, reason);
    for (const auto& [topic, found] :
         {std::pair("unused", listed_names(unused, unused.size())), std::pair("rows", rows)}) {
      const std::string line = fmt::format("{}: {}: {}: {}\n", file, topic, reading.file, found);
      if (!found.empty() && printed.insert(line).second) fmt::print(stderr, "{}", line);
    }
  }
}

Loaded load_with_readings(const std::string& file, const Overrides& overrides, std::vector<FileReading>& readings) {
  if (file == "-") return ScenarioText(GivenScenario(file).input(), "stdin").load(overrides, readings);
  try {
    return ScenarioText(*read_input(file, InputKind::yaml).text, file).load(overrides, readings);
  } catch (const InputError&) {
    return load_scenario(file, overrides);  // which words the error
  }
}

/// Builds the platform and the agents as `run` does, in a child because a process has one engine. Empty if that works.
/// Prints the notes that a user needs before the run. The child ends each with a zero byte, and its error follows.
std::string setup_error(const std::string& file, const Scenario& scenario) {
  const auto set_up = [&]() -> std::string {
    try {
      const PreparedRun run(scenario, RunPurpose::inspection);
      std::string notes;
      for (const Advisory& note : run.advisories().notes)
        if (note.kind == kProtocolGrowth) notes += note.text + '\0';
      return notes;
    } catch (const PlatformError& error) {
      return fmt::format("platform: {}", error.what());
    } catch (const UserError& error) {
      return error.what();
    } catch (const std::bad_alloc&) {
      return "there is not enough memory for the platform and the agents";
    }
  };
  const std::optional<JobResult> result = run_job(set_up, {});
  if (!result) return "interrupted";
  if (!result->crash.empty()) return "the run cannot be set up: " + result->crash;
  std::string_view rest = result->output;
  for (std::size_t end = rest.find('\0'); end != std::string_view::npos; end = rest.find('\0')) {
    fmt::print(stderr, "{}: note: {}\n", file, rest.substr(0, end));
    rest.remove_prefix(end + 1);
  }
  return std::string(rest);
}

/// Prints the errors of a scenario or a sweep.
bool is_valid(const std::string& file, const std::vector<std::string>& set) {
  try {
    if (file_kind(file) == FileKind::sweep) {
      if (!set.empty()) throw UserError(file + ": --set overrides a scenario; a sweep has its own section `set`");
      return open_campaign(file).has_value();
    }
    require_scenario(file);
    std::vector<FileReading> readings;
    const Loaded loaded = load_with_readings(file, {.set = set}, readings);
    fmt::print(stderr, "{}", loaded.errors);
    if (!loaded.scenario) return false;
    for (const Advisory& warning : loaded.scenario->advisories.warnings)
      fmt::print(stderr, "{}: warning: {}\n", file, warning.text);
    for (const Advisory& note : loaded.scenario->advisories.notes)
      fmt::print(stderr, "{}: note: {}\n", file, note.text);
    print_columns_read(file, loaded.scenario->columns_read);
    print_unused_and_rows(file, *loaded.scenario, readings);
    const std::string error = setup_error(file, *loaded.scenario);
    if (!error.empty()) fmt::print(stderr, "{}: error: {}\n", file, error);
    return error.empty();
  } catch (const UserError& error) {
    fmt::print(stderr, "conclave: error: {}\n", error.what());
    return false;
  }
}

/// Replaces each folder by the scenarios and sweeps below it. Throws UserError if it has none.
std::vector<std::string> files_to_validate(const std::vector<std::string>& paths) {
  std::vector<std::string> files;
  for (const std::string& path : paths) {
    if (std::error_code missing; !std::filesystem::is_directory(path, missing)) {
      files.push_back(path);
      continue;
    }

    const std::set<std::filesystem::path> found = inputs_below(path);
    if (found.empty())
      throw UserError(fmt::format("{}: there is no scenario or sweep (*.yaml, *.yml) in this folder", path));
    for (const std::filesystem::path& file : found) files.push_back(file.lexically_normal().string());
  }
  return files;
}

int validate(const ValidateCommand& command) {
  const Style style(colour_allowed(stdout));
  int exit_code = kExitOk;
  for (const std::string& file : files_to_validate(command.paths)) {
    if (!is_valid(file, command.set)) {
      exit_code = kExitUsage;
    } else if (!command.quiet) {
      fmt::print("{}: {}\n", file, style.green("ok"));
    }
  }
  return exit_code;
}

}  // namespace

void add_validate(const Command& app) {
  auto given = std::make_shared<ValidateCommand>();
  const Command command = app.add("validate", "check scenarios and sweeps for errors without running them");
  command.option("FILE", given->paths, "scenario or sweep files, or folders of them").shipped().required();
  command.changes("--set", given->set, "override one value, as in agents.replica.count=7");
  command.flag("-q,--quiet", given->quiet, "do not list the valid files");
  command.examples("conclave validate scenarios/gallery      report every error with its position");
  command.runs([given] { return validate(*given); });
}

}  // namespace conclave
