// conclave waits SOURCE: the parts of a run's latencies, or the critical path of one unit of work.

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "core/diagnostics.hpp"
#include "core/text/join_text.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/run/results/files/stored_run.hpp"
#include "simulator/run/waits/wait_demand.hpp"
#include "simulator/run/waits/waits_table.hpp"
#include "simulator/trace/output.hpp"
#include "simulator/trace/results/run_folder.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/run_sources.hpp"

namespace conclave {

namespace {

constexpr const char* kWaitsTextFile = "waits.txt";
constexpr const char* kWaitsErrorFile = "waits_error.txt";
constexpr std::string_view kSlowestUnit = "slowest";

struct WaitsCommand {
  RunSourceOptions runs;
  std::string kind;
  std::string unit;
};

UserError unknown_kind_of_work(const std::string& wanted, const std::vector<std::string>& names) {
  return UserError(
      fmt::format("--kind: the run has no work of the kind `{}`\n      = {}", wanted, suggestion(wanted, names)));
}

/// Throws UserError.
std::vector<const KindPaths*> selected_kinds(const RunPaths& paths, const std::string& wanted) {
  std::vector<const KindPaths*> kinds;
  std::vector<std::string> names;
  for (const KindPaths& kind : paths.kinds()) {
    names.push_back(kind.name);
    if (wanted.empty() || kind.name == wanted) kinds.push_back(&kind);
  }

  if (names.empty())
    throw UserError("the run has no units of work\n      = give a group a `workload`, or emit `work_unit_started`");
  if (kinds.empty()) throw unknown_kind_of_work(wanted, names);
  return kinds;
}

/// Several units can share a name, such as the copies of a broadcast. It takes the slowest. Throws UserError.
std::string path_of_named_unit(RunPaths& paths, const std::vector<const KindPaths*>& kinds, const std::string& name) {
  std::string example;
  for (const KindPaths* kind : kinds) {
    const EndedUnit* slowest = nullptr;
    for (const EndedUnit& unit : name == kSlowestUnit ? kind->units : std::span<const EndedUnit>(kind->all_units))
      if ((!slowest || unit.latency() > slowest->latency()) && (name == kSlowestUnit || unit_name(paths, unit) == name))
        slowest = &unit;
    if (slowest) return path_table(paths, *kind, *slowest);
    if (example.empty() && !kind->units.empty()) example = unit_name(paths, kind->units.front());
  }

  if (example.empty()) throw UserError("--unit: no unit of work has completed, so none has a path");
  throw UserError(
      fmt::format("--unit: no completed unit is called `{}`; one that never ended has no path\n"
                  "      = expected `slowest`, or a name such as `{}`",
                  name, example));
}

/// Runs in the process that repeats the run, and leaves its text in that run's folder.
class WaitsPrinter final : public TraceSubstitute {
 public:
  explicit WaitsPrinter(const WaitsCommand& command) : command_(command) {}

  EventKinds interests() const override { return {}; }
  void observe(const Event&) override {}

  void read_paths(RunPaths& paths) override try {
    const std::vector<const KindPaths*> kinds = selected_kinds(paths, command_.kind);
    if (!command_.unit.empty()) {
      text_ = path_of_named_unit(paths, kinds, command_.unit);
      return;
    }
    for (const KindPaths* kind : kinds) text_ += (text_.empty() ? "" : "\n") + waits_table(paths, *kind);
  } catch (const UserError& error) {
    text_ = error.what();
    file_ = kWaitsErrorFile;
  }

  void write(const std::filesystem::path& folder) override {
    Output out(folder / file_);
    out.write(text_);
    out.close();
  }

 private:
  const WaitsCommand& command_;
  std::string text_;
  const char* file_ = kWaitsTextFile;
};

/// Returns an empty text if there is no such file.
std::string text_of_scratch_file(const std::filesystem::path& path) {
  std::ifstream stream(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(stream), std::istreambuf_iterator<char>()};
}

/// The tables of the wanted kind, or of all kinds. Empty if the run has not measured its waits. Throws UserError.
std::string stored_waits_tables(const std::filesystem::path& verdict_file, const std::string& wanted) try {
  const nlohmann::ordered_json timings =
      read_result_file(verdict_file).value("work_timing", nlohmann::ordered_json::object());
  std::vector<std::string> names, tables;
  for (const auto& [kind, timing] : timings.items()) {
    const auto waits = timing.find(std::string(kWaitsKey));
    if (waits == timing.end() || waits->is_null()) continue;
    names.push_back(kind);
    if (wanted.empty() || kind == wanted) tables.push_back(stored_waits_table(kind, *waits));
  }

  if (tables.empty() && !names.empty()) throw unknown_kind_of_work(wanted, names);
  return join_text(tables, "\n");
} catch (const nlohmann::json::exception& error) {
  throw UserError(fmt::format("{}: damaged: {}", verdict_file.string(), error.what()));
}

/// A folder stores the parts, but no paths. Throws UserError.
void print_stored_waits(const WaitsCommand& command, const std::filesystem::path& folder, const UnrepeatableRun& run) {
  if (!command.unit.empty()) throw UserError("--unit: no paths are stored: " + run.message());
  const std::string tables = stored_waits_tables(folder / kVerdictFile, command.kind);
  if (tables.empty()) throw UserError("no waits are stored: " + run.message());

  fmt::print(stderr, "conclave: note: {}\n", run.message());
  const std::string release = release_of_run(folder);
  fmt::print("as stored by {}\n{}", release.empty() ? "an unknown release" : release, tables);
}

int execute(const WaitsCommand& command) {
  std::vector<RunSource> sources = command.runs.sources();
  sources.front().always_repeated = true;

  hear_interrupts();
  const Scratch scratch;
  const auto make_printer = [&command](const std::string&, const Roster&) {
    return std::make_unique<WaitsPrinter>(command);
  };
  const auto [folder, unrepeatable] =
      recorded_runs(sources, scratch.path(), command.runs.time_limit, std::nullopt, make_printer).front();
  if (unrepeatable) {
    print_stored_waits(command, folder, *unrepeatable);
    return kExitOk;
  }

  if (const std::string error = text_of_scratch_file(folder / kWaitsErrorFile); !error.empty()) throw UserError(error);

  fmt::print("{}", text_of_scratch_file(folder / kWaitsTextFile));
  return kExitOk;
}

}  // namespace

void add_waits(const Command& app) {
  auto command = std::make_shared<WaitsCommand>();
  const Command waits = app.add("waits", "divide the latency of a run's work into its parts, or follow one unit");
  waits.option("SOURCE", command->runs.first, "a run folder, whose run is repeated, or a scenario to run")
      .shipped()
      .required();
  waits.option("--unit", command->unit, "print the critical path of one unit, such as client[0]:7, or of the `slowest`")
      .of("OWNER:NUMBER");
  waits.option("--kind", command->kind, "print only this kind of work, such as requests (default: all kinds)")
      .of("KIND");

  waits.changes("--set", command->runs.set, "override one value of the scenario, as in agents.replica.count=7");
  waits.seed(command->runs.seed, "use this seed instead of the scenario's");
  waits.time_limit(command->runs.time_limit);
  command->runs.folder_code.declare(waits);
  waits.examples(R"(conclave waits results/pbft-1                   where the time of a finished run went
conclave waits results/pbft-1 --unit slowest    the path of its slowest unit
conclave waits scenarios/gallery/raft_failover.yaml)");
  waits.runs([command] { return execute(*command); });
}

}  // namespace conclave
