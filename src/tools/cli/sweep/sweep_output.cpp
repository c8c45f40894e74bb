// Protects the files of a sweep from the commands that write its results elsewhere: `sweep export` and `report`.

#include <fmt/format.h>

#include <set>
#include <utility>

#include "core/options/quantity.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/trace/output.hpp"
#include "tools/cli/sweep/sweep.hpp"
#include "tools/sweep/cluster/submission.hpp"
#include "tools/sweep/references/references.hpp"
#include "tools/sweep/storage/run_inputs.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// The database whose log `file` would be by its name, whether or not `file` exists; otherwise empty.
fs::path owning_database(const fs::path& file) {
  const std::string name = file.filename().string();
  std::string owner;
  for (const std::string_view suffix : {"-wal", "-shm", "-journal"})
    if (name.ends_with(suffix)) owner = name.substr(0, name.size() - suffix.size());

  const fs::path database = file.parent_path() / owner;
  return !owner.empty() && file_kind(database) == FileKind::database ? database : fs::path();
}

/// Loads the scenario at the first point, and at each point with a new value that may name a file.
void check_inputs_of_points(const fs::path& target, const SweepPlan& plan, std::string_view option) {
  constexpr std::size_t kLoadedPointsMax = 1000;
  std::set<std::pair<std::string, std::string>> values;
  std::size_t loaded = 0;
  for (const Point& point : plan.points) {
    bool load = loaded == 0;
    for (const Point::Parameter& parameter : point.parameters)
      if (!parse_quantity(parameter.value)) load = values.emplace(parameter.path, parameter.value).second || load;
    if (!load) continue;

    check_output_of({plan.scenario_of(point)}, {.set = plan.settings(point)}, target, option);
    if (++loaded == kLoadedPointsMax) return;
  }
}

}  // namespace

void check_sweep_output(const fs::path& target, const SweepSource& source, const Store& store, const SweepPlan& plan,
                        std::string_view option) {
  std::error_code failed;
  for (const fs::path& name : {target, fs::weakly_canonical(target, failed)})
    if (const fs::path database = owning_database(name); !database.empty())
      throw OutputError(target, fmt::format("belongs to the database {}\n      = name another file with {}",
                                            database.string(), option));

  InputPaths inputs = source.campaign ? paths_of(*source.campaign->inputs) : InputPaths();
  inputs.insert(inputs.end(), {source.database, submission_file(source.database)});
  for (const RunInput& input : store.run_inputs())
    if (RunInputs::is_read_file(input)) inputs.push_back(RunInputs(plan).path_of(input));
  for (const fs::path& file : reference_files(plan)) inputs.push_back(file);
  check_output(target, OutputKind::other, inputs, option);
  check_inputs_of_points(target, plan, option);
}

}  // namespace conclave
