// Everything that a run is made of, before it moves. Executors move it; SimGrid does what they ask of the World.
#pragma once

#include "simulator/engine/state/agents.hpp"
#include "simulator/engine/state/ending.hpp"
#include "simulator/engine/state/meters.hpp"
#include "simulator/engine/state/network.hpp"
#include "simulator/engine/state/shared_plan.hpp"
#include "simulator/engine/state/topology.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// The owners are held by value, so that no step pays for an indirection.
struct Simulation {
  const Scenario& scenario;
  Topology topology;
  SharedPlan plan;
  Network network;
  Agents agents;
  Meters meters;
  Ending ending;

  explicit Simulation(const Scenario& chosen) : scenario(chosen), ending(Time(chosen.stop_at)) {}
};

}  // namespace conclave
