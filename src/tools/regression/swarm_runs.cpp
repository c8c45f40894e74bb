#include "tools/regression/swarm_runs.hpp"

#include "simulator/run/trials/pooled_runs.hpp"
#include "simulator/run/trials/trial.hpp"

namespace conclave {

void run_swarm(const SwarmOptions& options, const std::function<void(const SwarmRun&)>& report) {
  const auto file = [&](std::size_t number) { return options.files[number % options.files.size()]; };
  const auto seed = [&](std::size_t number) { return options.first + number / options.files.size(); };
  const auto job = [&](std::size_t number) {
    const Overrides overrides{.set = options.set, .seed = seed(number), .swarm = true};
    return trial_output(run_trial(admit_to_process(load_scenario(file(number), overrides))));
  };

  const std::size_t count = options.seeds * options.files.size();
  run_in_pool(count, options.jobs, pooled_runs(job, options.time_limit), [&](JobResult&& ended) {
    report({file(ended.tag), seed(ended.tag), read_trial(ended).verdict, ended.wall_time_s});
  });
}

}  // namespace conclave
