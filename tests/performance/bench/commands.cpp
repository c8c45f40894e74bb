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

constexpr int kLogUsers = 50;

/// Runs a command on a scenario beside `log.csv`, in which the users take turns with 20,000 requests.
Case log_case(std::string name, const std::string& scenario, const std::string& command,
              const std::vector<std::string>& options = {}) {
  return {std::move(name), [=] {
            const conclave::Scratch scratch;
            std::string log = "timestamp,user,path,size (B),status\n";
            for (int i = 0; i < 20'000; i++)
              log += fmt::format("{}.{:03},u{},/p/{},{},200\n", 1'700'000'000 + i / 20, i % 20 * 50, i % kLogUsers, i,
                                 100 + i % 800);
            std::ofstream(scratch.path() / "log.csv") << log;
            std::ofstream(scratch.path() / "scenario.yaml") << scenario;

            std::vector<std::string> words{CONCLAVE_PROGRAM, command, scratch.path() / "scenario.yaml"};
            words.insert(words.end(), options.begin(), options.end());
            return cpu_time_of(words);
          }};
}

Row selecting_groups_row() {
  const auto scenario = [](int groups) {
    std::string text = "agents:\n  - { group: r, count: 3, stack: [raft] }\n";
    for (int i = 0; i < groups; i++)
      text += fmt::format(
          "  - {{ group: u{0}, stack: [consensus_client],\n"
          "      workload: {{ replay: {{ file: log.csv, where: {{ user: u{0} }} }} }} }}\n",
          i);
    return text;
  };
  return {
      .title = "loading/selections: 50 groups select rows of one table",
      .counts = "scenarios",
      .cases = {log_case("conclave", scenario(kLogUsers), "validate"), log_case("one group", scenario(1), "validate")},
      .targets = {as_guard(times_the_time(1, 4))},
      .repeats = 3};
}

Row replaying_runs_row() {
  const std::string scenario =
      "agents:\n  - { group: p, count: 4, stack: [traffic], workload: { replay: log.csv, requests: 50 } }\n";
  return {.title = "loading/replays: 40 short runs replay one table",
          .counts = "commands",
          .cases = {log_case("conclave", scenario, "run", {"--seeds", "40", "--jobs", "1"}),
                    log_case("two runs", scenario, "run", {"--seeds", "2", "--jobs", "1"})},
          .targets = {as_guard(times_the_time(1, 3))},
          .repeats = 3};
}

/// Five Raft replicas take turns with a fault of 2 s in every 5 s. The faults take turns with these `kinds`.
Case schedule_case(std::string name, int faults, const std::vector<std::string>& kinds, int requests_per_second) {
  std::string text = fmt::format(
      "agents:\n  - {{ group: r, count: 5, stack: [raft] }}\n"
      "  - {{ group: c, stack: [consensus_client], workload: {{ rate: {}/s, duration: {}s }} }}\nfaults:\n",
      requests_per_second, 5 * faults);
  for (int i = 0; i < faults; i++)
    text += fmt::format("  - {{ {}: {}s, until: {}s, agents: \"r[{}]\" }}\n", kinds[i % kinds.size()], 5 * i + 1,
                        5 * i + 3, i % 5);

  return {std::move(name), [text] {
            const conclave::Scratch scratch;
            std::ofstream(scratch.path() / "schedule.yaml") << text;
            return cpu_time_of({CONCLAVE_PROGRAM, "run", scratch.path() / "schedule.yaml", "--no-trace", "--no-waits",
                                "--out", scratch.path() / "run"});
          }};
}

/// The time must grow no faster than the length of the schedule.
Row schedule_row(std::string_view title, int faults, const std::vector<std::string>& kinds, int requests_per_second) {
  return {.title = fmt::format("schedule/{}", title),
          .counts = "runs",
          .cases = {schedule_case("conclave", faults, kinds, requests_per_second),
                    schedule_case("a tenth of it", faults / 10, kinds, requests_per_second)},
          .targets = {as_guard(times_the_time(1, 10))},
          .repeats = 3};
}

}  // namespace

std::vector<Row> command_rows() {
  constexpr auto kCommand = InstructionGuard::Scope::command;
  const Case short_job = default_run_case("conclave", "short_job");
  return {
      report_row("hotstuff: 100 replicas", "hotstuff_100"),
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
       .repeats = 3},
      selecting_groups_row(),
      replaying_runs_row(),
      schedule_row("partitions: 500 in succession", 1000, {"link: partition, from", "behaviour: crash_recover, at"}, 5),
      schedule_row("delays: 500 periods in succession", 500, {"behaviour: delay, by: 2ms, from"}, 10)};
}

}  // namespace conclave::bench
