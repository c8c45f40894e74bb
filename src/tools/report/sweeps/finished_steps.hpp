// Continues the time series of a sweep's runs whose work has ended, so that a timeline covers the longest run of its
// point. Nothing is offered, completed or open in the added steps, and they have no latency.
#pragma once

#include <cstddef>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

class FinishedSteps {
 public:
  /// Takes the `metrics` of a sweep's presentation.
  explicit FinishedSteps(const nlohmann::ordered_json& metrics);

  /// The names of the metrics that hold the starts of steps.
  std::vector<std::string> times() const;
  /// Must see all runs before the first is extended.
  void measure(const RunRecord& run);
  /// Adds the steps. A finished run also gets the time at which the last of them ends, as one more entry.
  void extend(RunRecord& run) const;

 private:
  struct Series {
    std::string time;
    std::vector<std::string> rates;                  ///< The metrics of the same kind of work that fall to zero.
    std::map<std::size_t, std::size_t> steps_max{};  ///< The number of steps in the longest run of each point.
  };

  std::vector<Series> series_;
};

}  // namespace conclave
