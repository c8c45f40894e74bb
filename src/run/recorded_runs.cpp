#include "run/recorded_runs.hpp"

#include <fmt/format.h>

#include "core/units.hpp"
#include "core/user_error.hpp"
#include "process/jobs.hpp"
#include "run/given_scenario.hpp"
#include "run/judged_run.hpp"

namespace conclave {

namespace fs = std::filesystem;

bool RunSource::is_folder() const {
  std::error_code ignored;
  return fs::is_directory(path, ignored);
}

std::vector<fs::path> recorded_runs(const std::vector<RunSource>& sources, const fs::path& scratch,
                                    Duration time_limit) {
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
    const RunSource& source = sources[scenarios[number]];
    run_file(source.path, source.overrides, {folders[scenarios[number]], Recording::Trace::compressed});
    return std::string();
  };
  const JobOptions options{static_cast<unsigned>(sources.size()), time_limit, OnInterrupt::ignore};
  run_jobs(scenarios.size(), options, job, [&](JobResult&& run) {
    const std::string file = sources[scenarios[run.tag]].path.string();
    if (run.timed_out) throw UserError(fmt::format("the run of {} takes longer than {}", file, rounded(time_limit)));
    if (!run.crash.empty()) throw UserError(fmt::format("the run of {} failed: {}", file, run.crash));
  });
  return folders;
}

}  // namespace conclave
