// Rows for runs with processing costs, faults, ordering layers and expensive checkers. Each case is the CPU time of a
// whole `conclave` process, so it includes loading, checkers, outcomes and the run folder.
//
// With processing costs, a vote that waits at a busy replica takes 4 to 8 bytes. It takes 56 bytes with the exact
// executor, on a host that has an outage, and if the sender's route is slower than its access link.

#include <fmt/format.h>

#include <cmath>
#include <filesystem>
#include <fstream>
#include <limits>
#include <nlohmann/json.hpp>
#include <utility>

#include "performance/bench/bench.hpp"
#include "performance/bench/process.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/trace/format/trace_writer.hpp"

namespace conclave::bench {

namespace {

using Settings = std::vector<std::string>;

Settings operator+(Settings first, const Settings& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

std::string scenario_file(std::string_view name) {
  return fmt::format("{}/tests/performance/bench/scenarios/{}.yaml", CONCLAVE_SOURCE_DIR, name);
}

/// The command that runs a scenario on one thread into `folder`.
std::vector<std::string> run_command(const std::string& file, const Settings& settings,
                                     const std::filesystem::path& folder) {
  std::vector<std::string> command{CONCLAVE_PROGRAM, "run", file, "--threads", "1", "--out", folder.string()};
  for (const std::string& setting : settings) command.insert(command.end(), {"--set", setting});
  return command;
}

/// A run without a trace. It fails the row if a check fails.
Case whole_run(std::string name, const std::string& file, const Settings& settings = {}) {
  return {std::move(name), [=] {
            const conclave::Scratch scratch;
            return cpu_time_of(run_command(file, settings, scratch.path() / "run") + Settings{"--no-trace"});
          }};
}

/// A command that reads the trace of a run and writes a file. The run itself is not measured.
Case reading_trace(std::string name, const std::string& file, const Settings& settings, const Settings& command) {
  return {std::move(name), [=] {
            const conclave::Scratch scratch;
            const std::filesystem::path folder = scratch.path() / "run";
            output_of(run_command(file, settings, folder) + Settings{"--trace"});
            return cpu_time_of(Settings{CONCLAVE_PROGRAM} + command +
                               Settings{folder.string(), "-o", (scratch.path() / "output").string()});
          }};
}

/// A run whose work is the bytes of its trace for each auction. Lost and late messages decide how many calls for bids
/// are repeated, so two runs of one scenario can differ by a tenth in their number.
Case writing_trace(std::string name, const std::string& file, const Settings& settings) {
  return {std::move(name), [=] {
            const conclave::Scratch scratch;
            const std::filesystem::path folder = scratch.path() / "run";
            Measurement measured = cpu_time_of(run_command(file, settings, folder) + Settings{"--trace"});
            const auto outcome = nlohmann::json::parse(std::ifstream(folder / "outcome.json"));
            measured.work = static_cast<double>(std::filesystem::file_size(folder / kTraceFile)) /
                            outcome.at("auction").at("auctions_total").get<double>();
            return measured;
          }};
}

/// A group of this size, with a host for each agent.
Settings sized(std::string_view group, std::uint32_t count, std::uint32_t others = 1) {
  return {fmt::format("agents.{}.count={}", group, count), fmt::format("platform.star.hosts={}", count + others)};
}

Row realistic_row(std::string_view title, std::vector<Case> cases, std::vector<Target> targets) {
  return {.title = fmt::format("realistic/{}", title),
          .counts = "runs",
          .cases = std::move(cases),
          .targets = std::move(targets),
          .repeats = 3};
}

/// The exponent of the growth from 300 to 1,000 agents. The start-up of the process is subtracted, because it would
/// hide some of the growth.
Row growth_row(std::string_view title, const std::string& file, const Settings& small, const Settings& large,
               double limit) {
  const auto exponent = [](const Medians& medians) {
    const double start_up = medians[2].seconds;
    return std::log((medians[0].seconds - start_up) / (medians[1].seconds - start_up)) / std::log(1000.0 / 300);
  };
  return realistic_row(
      title,
      {whole_run("n = 1000", file, large), whole_run("n = 300", file, small),
       whole_run("start-up", scenario_file("costs"), sized("replica", 4))},
      {{.against = 1, .sense = Target::Sense::at_most, .limit = limit, .unit = "as exponent", .figure = exponent}});
}

std::vector<Row> realistic_consensus_rows() {
  const std::string costs = scenario_file("costs"), view_change = scenario_file("view_change"),
                    corruption = scenario_file("corruption");
  const Settings zero_costs{"crypto.sign=0s", "crypto.verify=0s", "agents.replica.handling=0s"};
  Row largest = realistic_row("costs_10000: PBFT with processing costs, n = 10 000",
                              {whole_run("conclave", costs, sized("replica", 10'000))}, {within_mebibytes(2048)});
  largest.repeats = 1;
  Row dag = realistic_row("mysticeti_100: 100 validators, 100 000 transactions a second for 10 s",
                          {whole_run("conclave", scenario_file("mysticeti_100"))},
                          {within_milliseconds(30'000), within_mebibytes(2048)});
  dag.repeats = 1;

  // The aim is 2 µs for each transaction and 5 µs for each message.
  Row bundles = realistic_row("bundles_50: 50 HotStuff replicas, 100 000 transactions a second for 16 s",
                              {whole_run("conclave", scenario_file("bundles_50"))}, {within_milliseconds(8000)});
  bundles.repeats = 1;
  return {realistic_row("costs_3000: PBFT with processing costs, n = 3000",
                        {whole_run("conclave", costs), whole_run("zero costs", costs, zero_costs)},
                        {times_the_time(1, 3), within_mebibytes(300)}),
          largest,
          dag,
          bundles,
          growth_row("failed_primary: PBFT with a silent primary", scenario_file("failed_primary"),
                     sized("replica", 300), sized("replica", 1000), 2.2),
          growth_row("failed_proposer: Tendermint with silent proposers", scenario_file("failed_proposer"),
                     sized("replica", 300), sized("replica", 1000), 2.2),
          realistic_row("view_change: PBFT with Ed25519, n = 31",
                        {whole_run("conclave", view_change), whole_run("no fault", view_change, {"faults=[]"})},
                        {times_the_time(1, 3)}),
          realistic_row("corruption: a third of 300 replicas corrupt bytes",
                        {whole_run("conclave", corruption), whole_run("no fault", corruption, {"faults=[]"})},
                        {times_the_time(1, 4)})};
}

/// Faults that must not make a large group much more expensive than it is without them.
std::vector<Row> realistic_fault_rows() {
  const auto beside_no_fault = [](std::string_view title, std::string_view name, double limit) {
    const std::string file = scenario_file(name);
    return realistic_row(title, {whole_run("conclave", file), whole_run("no fault", file, {"faults=[]"})},
                         {times_the_time(1, limit)});
  };
  const std::string late = scenario_file("late_limit");
  const Settings outage{"faults=[]", "outages=[{ host: host-7, at: 5s, until: 6s }]"};
  return {realistic_row("failed_view: HotStuff with a crashed leader, n = 2000",
                        {whole_run("conclave", scenario_file("failed_view"))}, {within_mebibytes(141)}),
          beside_no_fault("slow_replicas: 50 link faults among 500 PBFT replicas", "slow_replicas", 2.5),
          beside_no_fault("partition_schedule: 20 partitions among 500 PBFT replicas", "partition_schedule", 2.5),
          beside_no_fault("late_limit: 500 PBFT replicas under TCP, and a later limit", "late_limit", 1.2),
          realistic_row("late_outage: the same with a later outage",
                        {whole_run("conclave", late, outage), whole_run("no fault", late, {"faults=[]"})},
                        {times_the_time(1, 1.2)})};
}

/// Those of the shipped pipeline, with `causal_order` in place of `fifo_order`.
constexpr const char* kCausalPipelineChecks =
    "checks=[{tree: {orphaned: 2s}}, {completion: {within: 4s, failed_most: 0}}, {role_holder: {exclusive: true}}, "
    "assignment_certificate, capacity, prediction, auction_holders, auction_progress, auction_bids, auction_awards, "
    "auction_payments, agreement, validity, integrity, total_order, commitment, {progress: {within: 1s}}, "
    "delivery_integrity, no_duplication, causal_order]";

std::vector<Row> realistic_causal_rows() {
  const std::string causal = scenario_file("causal"),
                    pipeline = CONCLAVE_SOURCE_DIR "/scenarios/pipeline/pipeline.yaml";
  const auto contractors = [](std::uint32_t count) {
    return sized("contractor", count, 12) +
           Settings{"crypto.signatures=modelled",
                    "agents.owner.stack=[exactly_once, causal, witness, job_owner]",
                    "agents.member.stack=[exactly_once, causal, witness, committed, auctioned, hierarchy_member]",
                    "agents.contractor.stack=[exactly_once, causal, witness, committed, bidder]",
                    "agents.board.stack=[exactly_once, causal, witness, pbft]",
                    kCausalPipelineChecks};
  };
  const Settings unordered{"agents.owner.stack=[exactly_once, witness, job_owner]",
                           "agents.member.stack=[exactly_once, witness, committed, auctioned, hierarchy_member]",
                           "agents.contractor.stack=[exactly_once, witness, committed, bidder]",
                           "agents.board.stack=[exactly_once, witness, pbft]", "checks=[completion]"};
  Row trace = realistic_row("pipeline_trace: the trace with `causal`, 100 contractors",
                            {writing_trace("conclave", pipeline, contractors(100)),
                             writing_trace("no `causal`", pipeline, contractors(100) + unordered)},
                            {{.against = 1,
                              .sense = Target::Sense::at_most,
                              .limit = 3.4,
                              .unit = "× the bytes for each auction",
                              .figure = [](const Medians& medians) { return medians[0].work / medians[1].work; },
                              .guard = true}});
  trace.counts = "bytes";
  trace.alike = std::numeric_limits<double>::infinity();
  trace.repeats = 1;
  Row report = realistic_row("pipeline_report: `conclave report` of that trace",
                             {reading_trace("conclave", pipeline, contractors(100), {"report"})},
                             {within_mebibytes(286)});  // 300 MB
  report.repeats = 1;
  Row largest = realistic_row("pipeline_1000: all checks pass with `causal`, 1000 contractors",
                              {whole_run("conclave", pipeline, contractors(1000))}, {as_guard(within_mebibytes(2048))});
  largest.repeats = 1;
  return {realistic_row("causal: unicasts among 300 agents",
                        {whole_run("conclave", causal),
                         whole_run("fifo", causal, {"agents.peer.stack=[exactly_once, fifo, traffic]"})},
                        {times_the_time(1, 4)}),
          largest, trace, report};
}

std::vector<Row> realistic_other_rows() {
  const std::string dominance = scenario_file("dominance"), decision = scenario_file("corruption");
  const Settings fault_free{"faults=[]", "crypto.signatures=modelled"};
  Row hierarchy = growth_row("hierarchy_data: six tasks per member, with data", scenario_file("hierarchy_data"),
                             sized("member", 300) + Settings{"agents.owner.job_owner.job.tasks=1800"}, {}, 1.35);
  hierarchy.targets.front().guard = true;
  return {hierarchy,
          realistic_row("dominance: `auction_dominance` on a 50 × 50 VCG auction",
                        {whole_run("conclave", dominance),
                         whole_run("without it", dominance, {"checks=[auction_holders, auction_payments]"})},
                        {times_the_time(1, 5)}),
          realistic_row("perfetto: export of one PBFT decision, n = 300",
                        {reading_trace("conclave", decision, fault_free, {"trace", "export", "--format", "perfetto"}),
                         reading_trace("conclave report", decision, fault_free, {"report"})},
                        {times_the_time(1, 3)})};
}

}  // namespace

std::vector<Row> realistic_rows() {
  std::vector<Row> rows;
  for (const auto& part : {realistic_consensus_rows, realistic_fault_rows, realistic_causal_rows, realistic_other_rows})
    for (Row& row : part()) rows.push_back(std::move(row));
  return rows;
}

}  // namespace conclave::bench
