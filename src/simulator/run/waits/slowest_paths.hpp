// The critical path of the slowest unit of each kind of work, for the story on a run's page. A trace does not say which
// step has set a timer, so the run's folder keeps these paths in verdict.json.
//
// A step is stored as its time, its agent and the number of its first effect. The format is no part of the results.
#pragma once

#include <nlohmann/json.hpp>

#include "simulator/run/waits/run_paths.hpp"

namespace conclave {

/// The member of verdict.json.
inline constexpr const char* kSlowestPaths = "slowest_paths";

class SlowestPaths final : public PathReader {
 public:
  bool demands_paths() const override { return false; }
  void read_paths(RunPaths& paths) override;

  /// An object with a path for each kind that has one. It is null if the run did not measure its waits.
  const nlohmann::ordered_json& value() const { return value_; }

 private:
  nlohmann::ordered_json value_;
};

}  // namespace conclave
