#include "run/recorded_runs.hpp"

#include <fmt/format.h>

#include <stdexcept>

#include "core/units.hpp"
#include "core/user_error.hpp"
#include "process/jobs.hpp"
#include "run/given_scenario.hpp"
#include "run/judged_run.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// Throws std::runtime_error with what `conclave run` would say.
void record_source(const RunSource& source, const fs::path& folder, const std::optional<CauseBudget>& causes) {
  const Loaded loaded = load_scenario(source.path, source.overrides);
  if (!loaded.scenario) throw std::runtime_error(loaded.errors);
  Recording recording{folder, Recording::Trace::compressed};
  std::optional<CauseTester> tester;
  if (causes) {
    tester.emplace(*loaded.scenario, *causes);
    recording.causes = &*tester;
  }
  run_scenario(*loaded.scenario, recording);
}

}  // namespace

bool RunSource::is_folder() const {
  std::error_code ignored;
  return fs::is_directory(path, ignored);
}

std::vector<fs::path> recorded_runs(const std::vector<RunSource>& sources, const fs::path& scratch, Duration time_limit,
                                    const std::optional<CauseBudget>& causes) {
  std::vector<fs::path> folders;
  std::vector<std::size_t> scenarios;
  for (const RunSource& source : sources) {
    if (!source.is_folder()) {
      require_scenario(source.path);
      scenarios.push_back(folders.size());
    }
    folders.push_back(source.is_folder() ? source.path : scratch / fmt::format("{}", folders.size()));
  }
  const auto job = [&](std::size_t number) {
    record_source(sources[scenarios[number]], folders[scenarios[number]], causes);
    return std::string();
  };
  const JobOptions options{static_cast<unsigned>(sources.size()), time_limit + (causes ? causes->time : Duration()),
                           OnInterrupt::ignore};
  run_jobs(scenarios.size(), options, job, [&](JobResult&& run) {
    const std::string file = sources[scenarios[run.tag]].path.string();
    if (run.timed_out) throw UserError(fmt::format("the run of {} takes longer than {}", file, rounded(time_limit)));
    if (!run.crash.empty()) throw UserError(fmt::format("the run of {} failed: {}", file, run.crash));
  });
  return folders;
}

}  // namespace conclave
