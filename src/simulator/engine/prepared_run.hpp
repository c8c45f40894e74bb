// A scenario on its platform, ready to run. SimGrid's engine is one per process, and its clock does not return to zero.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "core/checker.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/engine/run_cost.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct Placement;
struct RunOptions;
struct RunParts;
struct RunResult;

/// What is known before the first event, for the head of the trace.
struct RunPlan {
  std::string executor;
  std::string executor_reason;
  std::string simgrid_version;
  std::string network;  ///< the model and its parameters
  std::uint32_t hosts = 0;
};

/// A run for `inspection` is never executed, so its constructor executes no agent.
enum class RunPurpose : std::uint8_t { start, inspection };

/// The constructor finds the errors of the scenario against its platform. The functions of run.hpp move the clock.
class PreparedRun {
 public:
  /// Throws PlatformError. SimGrid aborts the process on some broken platform files, so files are tried in a child
  /// process first. So is the beginning of a run in which a link fault selects a leader (setup/named_leaders.hpp).
  explicit PreparedRun(const Scenario& scenario, RunPurpose purpose = RunPurpose::start);
  ~PreparedRun();

  /// The constructor's argument, which is borrowed.
  const Scenario& scenario() const { return scenario_; }
  const RunPlan& plan() const;
  const Placement& placement() const;
  /// The estimate of the fault-free deployment that the agents get.
  const NetworkEstimate& estimate() const;
  /// Scenario::resolved with the options that were derived from the estimate.
  Value resolved() const;
  /// The derivation of options gives them. It warns of each option that the user set to a value that cannot work.
  const Advisories& advisories() const;
  /// How long a message of no size takes between two agents.
  Duration latency(AgentId from, AgentId to) const;

  /// The cost of execute() so far; see run_cost.hpp.
  std::uint64_t weighted_events() const;
  TrafficSoFar traffic_so_far() const;

 private:
  friend RunResult execute(PreparedRun& prepared, const RunOptions& options);
  friend RunEnd rehearse(const PreparedRun& prepared, const Scenario& variant, const RunOptions& options);

  const Scenario& scenario_;
  std::unique_ptr<RunParts> parts_;
};

}  // namespace conclave
