// What a PreparedRun owns: SimGrid's engine with the platform, the simulation, and the choice of an executor.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/estimates/transparent_estimate.hpp"
#include "simulator/engine/executor.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/engine/platform/profiles.hpp"
#include "simulator/engine/prepared_run.hpp"
#include "simulator/engine/setup/named_leaders.hpp"

namespace simgrid::s4u {
class Engine;
class Host;
}  // namespace simgrid::s4u

namespace conclave {

struct RunParts {
  /// Observers must know of clock faults, which the agents' estimate leaves out.
  class EstimateWithClockFaults final : public TransparentEstimate {
   public:
    using TransparentEstimate::TransparentEstimate;
    bool perfect_clocks() const override { return false; }
  };

  std::unique_ptr<const NamedLeaders> named;  ///< If there are any, the other parts are built from their scenario.
  std::unique_ptr<simgrid::s4u::Engine> engine;
  std::vector<simgrid::s4u::Host*> hosts;
  Profiles profiles;  ///< played before there is an engine here
  std::unique_ptr<Simulation> simulation;
  std::optional<EstimateWithClockFaults> with_clock_faults;
  RunPlan plan;
  Placement placement;
  std::vector<std::string> warnings;
  std::vector<Advisory> notes;
  bool windowed = false;
  bool one_thread = false;  ///< see Scenario::python

  /// Creates the engine, with `log` as its setting for messages. Throws PlatformError.
  RunParts(const Scenario& scenario, bool energy, const char* log);
  ~RunParts();

  std::unique_ptr<Executor> make_executor(const Poll& poll, unsigned threads) const;
};

}  // namespace conclave
