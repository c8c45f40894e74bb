// Rows of commands as a user types them. Each figure is the CPU time or peak memory of the whole command.

#include <fmt/format.h>

#include <fstream>

#include "performance/bench/bench.hpp"
#include "performance/bench/process.hpp"
#include "simulator/process/scratch.hpp"

namespace conclave::bench {

namespace {

Measurement default_run(const std::string& scenario, const std::vector<std::string>& settings,
                        const std::string& folder) {
  const std::string file = fmt::format("{}/tests/performance/bench/scenarios/{}.yaml", CONCLAVE_SOURCE_DIR, scenario);
  std::vector<std::string> command{CONCLAVE_PROGRAM, "run", file, "--out", folder};
  for (const std::string& setting : settings) command.insert(command.end(), {"--set", setting});
  return cpu_time_of(command);
}

Case default_run_case(std::string name, const std::string& scenario, const std::vector<std::string>& settings = {}) {
  return {std::move(name), [=] { return default_run(scenario, settings, conclave::Scratch().path() / "run"); }};
}

/// The run is too long to keep its trace, so the report repeats it.
Row report_row(std::string_view title, const std::string& scenario, const std::vector<std::string>& settings = {}) {
  const auto report = [=] {
    const conclave::Scratch scratch;
    default_run(scenario, settings, scratch.path() / "run");
    return cpu_time_of({CONCLAVE_PROGRAM, "report", scratch.path() / "run", "-o", scratch.path() / "page.html"});
  };
  return {.title = fmt::format("report/{}", title),
          .counts = "runs",
          .cases = {{"conclave", report}, default_run_case("the run", scenario, settings)},
          .targets = {times_the_time(1, 2), grows_at_most(1, 2, "× the memory", &Measurement::peak_mib)},
          .repeats = 3};
}

Measurement search_schedules(int schedules) {
  const std::string scenario = CONCLAVE_SOURCE_DIR "/scenarios/consensus/pbft_4.yaml";
  Measurement measured = cpu_time_of({CONCLAVE_PROGRAM, "explore", scenario, "--requests", "1", "--schedules",
                                      std::to_string(schedules), "--jobs", "1"});
  measured.work = schedules;
  return measured;
}

Measurement load_shards(int shards) {
  std::string text = fmt::format("seed: 1\nplatform: {{ star: {{ hosts: {} }} }}\nagents:\n", 5 * shards);
  for (int i = 0; i < shards; i++)
    text += fmt::format(
        "  - {{ group: s{0}, count: 4, stack: [pbft] }}\n"
        "  - {{ group: c{0}, count: 1, stack: [consensus_client], consensus_client: {{ replicas: s{0} }},\n"
        "      workload: {{ arrivals: poisson, rate: 50/s, requests: 1 }} }}\n",
        i);
  const conclave::Scratch scratch;
  std::ofstream(scratch.path() / "shards.yaml") << text << "stop_at: 2h\nchecks: [agreement, progress]\n";
  return cpu_time_of({CONCLAVE_PROGRAM, "validate", scratch.path() / "shards.yaml"});
}

Case replayed_jobs_case(std::string name, std::string_view table) {
  return default_run_case(std::move(name), "wide_jobs",
                          {fmt::format("agents.owner.workload.replay.file={}/tests/performance/bench/scenarios/{}.csv",
                                       CONCLAVE_SOURCE_DIR, table)});
}

}  // namespace

std::vector<Row> command_rows() {
  constexpr auto kCommand = InstructionGuard::Scope::command;
  const Case short_job = default_run_case("conclave", "short_job");
  return {report_row("hotstuff: 100 replicas", "hotstuff_100"),
          report_row("hierarchy: 500 members", "job_stream"),
          report_row("auction: 100 bidders", "steady_auction"),
          report_row("delivery: 100 peers", "steady_delivery"),
          report_row("gossipsub: 3000 peers", "gossipsub", {"agents.peer.count=3000", "platform.star.hosts=3000"}),
          report_row("python: five replicas", "three_phases_python"),
          {.title = "search: four PBFT replicas",
           .counts = "schedules",
           .cases = {{"conclave", [] { return search_schedules(5000); }}},
           .instructions = InstructionGuard{kCommand, [] { return search_schedules(100); }},
           .repeats = 3},
          {.title = "hierarchy/short_job: 1000 members",
           .counts = "runs",
           .cases = {short_job},
           .instructions = InstructionGuard{kCommand, short_job.run}},
          {.title = "hierarchy/wide_jobs: 4096 cores each",
           .counts = "runs",
           .cases = {replayed_jobs_case("conclave", "wide_jobs"), replayed_jobs_case("one core each", "narrow_jobs")},
           .targets = {times_the_time(1, 3)}},
          {.title = "loading/shards: 1000 groups of replicas",
           .counts = "scenarios",
           .cases = {{"conclave", [] { return load_shards(1000); }}, {"250 shards", [] { return load_shards(250); }}},
           .targets = {times_the_time(1, 5)},
           .repeats = 3}};
}

}  // namespace conclave::bench
