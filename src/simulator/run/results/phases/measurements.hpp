// The third phase of a run's results: its figures. RunObservers::measure() computes them.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "core/advisory.hpp"
#include "core/outcome.hpp"
#include "simulator/run/results/usage/disk_use.hpp"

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

/// A kind of work whose service went on while its backlog kept growing, in the whole run or in one instance.
struct SaturatedWork {
  std::string kind;
  /// A link, processor, disk or executor was busy, or a window of the protocol was full. Otherwise the limit can also
  /// be a timer or an attack.
  bool has_full_resource = false;
};

struct UndoneWork {
  std::vector<WorkCount> incomplete{};  ///< Some work of each of these kinds has failed or is overdue.
  bool is_overdue = false;
  std::vector<SaturatedWork> saturated{};

  bool is_saturated() const { return !saturated.empty(); }
  bool is_incomplete() const { return !incomplete.empty(); }
};

struct ExecutorUse {
  ResourceUse busiest{};
  std::uint64_t lag_max = 0;  ///< The most unfinished blocks beside which a replica went on ordering.
};

struct Measurements {
  std::vector<OutcomeResult> outcomes{};
  std::vector<InstanceResult> instances{};  ///< empty unless a family has several
  std::vector<WorkCount> work{};
  UndoneWork undone{};
  /// The requests of workloads that the run did not reach, by the kind of work that they were for.
  std::map<std::string, std::uint64_t> never_offered{};
  nlohmann::ordered_json work_timing{};    ///< by kind of work: its period, rate and latencies
  nlohmann::ordered_json over_time{};      ///< null unless the scenario asks for it
  nlohmann::ordered_json performance{};    ///< see run/results/work/performance.hpp; may be null
  std::optional<DiskUse> disk{};           ///< if a group has disks
  std::optional<ExecutorUse> executors{};  ///< if a group has `execution`
  ResourceUse bottleneck{};                ///< the busiest resource of the whole run
  Advisories advisories{};

  ResourceUse busiest_device() const {
    return busier_device(disk ? disk->resource() : ResourceUse(), executors ? executors->busiest : ResourceUse());
  }
};

}  // namespace conclave
