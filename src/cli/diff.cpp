// conclave diff A B: the first event at which two runs part, and what led to it on either side. A and B are folders of
// runs, or scenarios, which are run.

#include <fmt/format.h>

#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "cli/commands.hpp"
#include "cli/style.hpp"
#include "core/json.hpp"
#include "core/units.hpp"
#include "process/scratch.hpp"
#include "process/workers.hpp"
#include "run/judged_run.hpp"
#include "trace/output.hpp"
#include "trace/parting.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

struct DiffCommand {
  std::string a;
  std::string b;
  std::vector<std::string> set;
  std::vector<std::string> set_b;
  std::optional<std::uint64_t> seed;
  Duration time_limit = std::chrono::minutes(10);
  bool json = false;
};

/// The folders of A and B: those that are given, or those of runs made of the scenarios that are given. Throws
/// UserError.
std::array<fs::path, 2> folders_of(const DiffCommand& command, const fs::path& scratch) {
  std::array<fs::path, 2> folders{command.a, command.b};
  Workers workers(folders.size(), command.time_limit);
  for (std::size_t i = 0; i < folders.size(); i++) {
    std::error_code ignored;
    if (fs::is_directory(folders[i], ignored)) continue;
    workers.start(i, [&] {
      Overrides overrides{.set = command.set, .seed = command.seed};
      if (i == 1) overrides.set.insert(overrides.set.end(), command.set_b.begin(), command.set_b.end());
      run_file(folders[i], overrides, {scratch / fmt::format("{}", i), Recording::Trace::compressed});
      return std::string();
    });
  }
  while (!workers.idle()) {
    for (const Workers::Ended& run : workers.wait()) {
      const std::string given = folders[run.tag].string();
      if (run.timed_out)
        throw UserError(fmt::format("the run of {} takes longer than {}", given, rounded(command.time_limit)));
      if (!run.crash.empty()) throw UserError(fmt::format("the run of {} failed: {}", given, run.crash));
      folders[run.tag] = scratch / fmt::format("{}", run.tag);
    }
  }
  return folders;
}

nlohmann::ordered_json side_json(const PartingSide& side) {
  nlohmann::ordered_json causes = nlohmann::ordered_json::array();
  for (const TraceEvent& cause : side.causes) causes.emplace_back(cause.fields);
  return {{"event", side.event ? nlohmann::ordered_json(side.event->fields) : nullptr}, {"causes", std::move(causes)}};
}

void print_side(const char* name, const std::string& given, const PartingSide& side, const Style& style) {
  fmt::print("{}\n", style.bold(fmt::format("{}  {}", name, given)));
  for (const TraceEvent& cause : side.causes) fmt::print("    {}\n", describe(cause, side.roster));
  const std::string event = side.event ? describe(*side.event, side.roster) : "              the run has ended";
  fmt::print("  {} {}\n", style.red(">"), event);
}

int compare(const DiffCommand& command) {
  const Scratch scratch;
  const auto [a, b] = folders_of(command, scratch.path());
  const auto [from, compared, parting] = compare_runs(a, b);
  if (command.json) {
    nlohmann::ordered_json out{{"equal", !parting}, {"compared_from", from}, {"compared", compared}};
    if (parting) out["number"] = parting->number, out["a"] = side_json(parting->a), out["b"] = side_json(parting->b);
    fmt::print("{}\n", json_line(out));
  } else if (!parting) {
    fmt::print("the two runs are equal, event by event\n");
  } else {
    const Style style(colour_allowed(stdout));
    fmt::print("the runs part at event {}; the {} before are equal{}\n\n", parting->number, parting->number,
               from > 0 ? fmt::format(" (the first {} by their hashes)", from) : "");
    print_side("A", command.a, parting->a, style);
    fmt::print("\n");
    print_side("B", command.b, parting->b, style);
  }
  return parting ? kExitCheckFailed : kExitOk;
}

}  // namespace

void add_diff(const Command& app) {
  auto command = std::make_shared<DiffCommand>();
  const Command diff = app.add("diff", "the first event at which two runs part, and what led to it");
  diff.option("A", command->a, "folder of a run, or a scenario").shipped().required();
  diff.option("B", command->b, "the same").shipped().required();
  diff.changes("--set", command->set, "change one value of scenarios, as for `run`");
  diff.changes("--set-b", command->set_b, "change one value of B only");
  diff.seed(command->seed, "seed in place of the scenarios' own");
  diff.time_limit(command->time_limit);
  diff.flag("--json", command->json, "print one JSON object");
  diff.runs([command] { return compare(*command); });
}

}  // namespace conclave
