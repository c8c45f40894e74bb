// What a run leaves behind: the JSON object of `run --json`, the files of the run folder, the summary on the console.
#pragma once

#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/outcome.hpp"
#include "core/results/result_detail.hpp"
#include "engine/run.hpp"
#include "run/judge/checker_set.hpp"
#include "run/results/usage/disk_use.hpp"
#include "scenario/expectations/expect.hpp"
#include "scenario/scenario.hpp"
#include "trace/results/input_copy.hpp"
#include "trace/results/run_folder.hpp"

namespace conclave {

struct OutcomeResult {
  std::string family;
  nlohmann::ordered_json value;  ///< null when there was nothing to report
  SummaryFigures summary;
};

/// The figures of one instance. Instances of different families that have the same name share an entry.
struct InstanceResult {
  std::string name;
  nlohmann::ordered_json value;           ///< its member of `instances` in the results
  std::vector<OutcomeResult> outcomes{};  ///< only their summaries
};

/// Where a group's agents are, on a platform with several regions or zones.
struct GroupZones {
  std::string group;
  std::vector<std::pair<std::string, std::uint32_t>> agents{};  ///< by zone
};

struct Report {
  const Scenario& scenario;
  RunPlan plan;
  RunResult result;
  std::vector<CheckResult> checks;
  std::vector<OutcomeResult> outcomes;
  nlohmann::ordered_json over_time{};  ///< null unless the scenario asks for it
  std::vector<Advisory> warnings{};    ///< what makes the verdict say less than it seems to
  std::vector<WorkCount> work{};
  nlohmann::ordered_json work_timing{};  ///< by kind of work: its period, rate and latencies
  ResultDetail detail{};
  std::vector<std::string> causes{};  ///< evidence of why work is undone or late
  std::optional<DiskUse> disk{};      ///< if a group has disks
  double wall_time_s = 0;
  std::string folder;                             ///< where the results are
  std::string command;                            ///< that repeats the run
  std::string scenario_hash;                      ///< of scenario.yaml; set by write_results()
  std::vector<Advisory> notes{};                  ///< advice that does not make the result misleading
  std::vector<std::string> fault_causes{};        ///< those of `causes` that only say when agents were faulty
  nlohmann::ordered_json cause_test{};            ///< of a failed run, see run/causes/cause_tester.hpp; else null
  std::vector<std::string> injected_faults{};     ///< those that triggered, in words
  std::vector<InputCopy> input_copies{};          ///< set by write_results()
  nlohmann::ordered_json performance{};           ///< see run/results/work/performance.hpp; may be null
  Expect expect{};                                ///< the scenario's
  std::vector<ExpectationResult> expectations{};  ///< see run/judge/expectations.hpp; no part of the run folder
  std::vector<InstanceResult> instances{};        ///< empty unless a family has several
  std::vector<GroupZones> group_zones{};
  std::uint32_t hosts_in_use = 0;
  std::uint32_t agents_per_host_max = 0;
  /// The requests of workloads that the run did not reach, by the kind of work that they were for.
  std::map<std::string, std::uint64_t> never_offered{};
  std::vector<std::string> long_timers{};  ///< the derived timers far above their base values, in words
  nlohmann::ordered_json fault_counts{};   ///< the list `faults` of the metrics; null if it is empty
  std::string limit_cause{};  ///< the entry of `causes` about a link that a fault has limited, if there is one

  /// The busiest resource of the whole run.
  ResourceUse bottleneck() const;
  /// `warnings`, and then those of the engine.
  std::vector<Advisory> all_warnings() const;
  bool passed() const;
  /// "pass", "fail" or "interrupted".
  std::string verdict() const;
};

CheckVerdict verdict_of(const CheckResult& check);
RunVerdict verdict_of(const Report& report);

/// The object of `conclave run --json`, a contract with scripts.
nlohmann::ordered_json report_value(const Report& report);

/// Members of the trace's first line that tell which run it is.
std::string trace_header(const Scenario& scenario, const RunPlan& plan);

/// Writes scenario.yaml, metrics.json, outcome.json and verdict.json. They hold nothing that differs between equal
/// runs. Throws OutputError.
void write_results(Report& report, const Value& resolved, const RunFolder& folder);

/// Writes a text and the end of its last line. Throws OutputError.
void write_file(const std::filesystem::path& path, std::string_view text);

}  // namespace conclave
