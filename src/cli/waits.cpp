// conclave waits SOURCE: the parts of a run's latencies, or the critical path of one unit of work.

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>
#include <vector>

#include "cli/commands.hpp"
#include "cli/run_sources.hpp"
#include "core/diagnostics.hpp"
#include "process/scratch.hpp"
#include "run/waits/waits_table.hpp"
#include "trace/output.hpp"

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
  if (kinds.empty())
    throw UserError(
        fmt::format("--kind: the run has no work of the kind `{}`\n      = {}", wanted, suggestion(wanted, names)));
  return kinds;
}

/// Several units can share a name, such as the copies of a broadcast. It takes the slowest. Throws UserError.
std::string path_of_named_unit(RunPaths& paths, const std::vector<const KindPaths*>& kinds, const std::string& name) {
  std::string example;
  for (const KindPaths* kind : kinds) {
    const EndedUnit* slowest = nullptr;
    for (const EndedUnit& unit : kind->units)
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
class WaitsPrinter final : public TraceSubstitute, public PathReader {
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

int execute(const WaitsCommand& command) {
  std::vector<RunSource> sources = command.runs.sources();
  sources.front().always_repeated = true;

  const Scratch scratch;
  const auto make_printer = [&command](const std::string&, const Roster&) {
    return std::make_unique<WaitsPrinter>(command);
  };
  const std::filesystem::path folder =
      recorded_runs(sources, scratch.path(), command.runs.time_limit, std::nullopt, make_printer).front();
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
