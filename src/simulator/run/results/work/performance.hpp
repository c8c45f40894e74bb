// The object `performance` of the results: the figures of one kind of work, under the same keys in every family.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"
#include "core/results/result_detail.hpp"
#include "simulator/run/results/usage/send_log.hpp"
#include "simulator/run/results/work/work_ledger.hpp"

namespace conclave {

struct FinishedRun;

class PerformanceMeter {
 public:
  /// Observing all sends slows a run down, so it subscribes only if `measure` or `detail` asks for counts per unit.
  PerformanceMeter(const Scenario& scenario, const ResultDetail& detail, std::vector<Observer*>& observers);
  PerformanceMeter(const PerformanceMeter&) = delete;
  PerformanceMeter& operator=(const PerformanceMeter&) = delete;

  /// Adds the cost that the metric catalogue names for the outcome, and its `paid` if any hosts have a price.
  void add_cost(std::string_view name, const Outcome& outcome, const RunEnd& end);
  /// Returns null if it is unclear which kind of work to measure. `work_timing` and `over_time` are those objects of
  /// the results.
  nlohmann::ordered_json conclude(const WorkLedger& ledger, const FinishedRun& run,
                                  const nlohmann::ordered_json& work_timing, const nlohmann::ordered_json& over_time,
                                  Advisories& advisories) const;

 private:
  std::optional<SendLog> sends_;
  std::optional<double> cost_;
  std::optional<double> paid_;  ///< It has a value only if a group has `host_price`.
};

}  // namespace conclave
