// What the engine records of movement. It is not a part of the event stream.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/groups/agent_track.hpp"

namespace conclave {

struct MovementLog {
  std::vector<AgentTrack> tracks;  ///< The track of each agent, including the legs that lie ahead.
  /// Each task's period from its first mark until it is done, by its name, x and y.
  std::map<std::tuple<std::string, double, double>, TimeWindow> tasks;

  // The following counts cover the agents that have a position.
  std::uint64_t transmissions = 0;
  std::uint64_t addressed = 0;     ///< The number of receivers of those transmissions.
  std::uint64_t out_of_range = 0;  ///< The number of those receivers that were out of range.
};

}  // namespace conclave
