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
  std::vector<AgentTrack> tracks;  ///< by agent; they include legs that lie ahead
  /// By name, x and y: from the first mark until the task is done.
  std::map<std::tuple<std::string, double, double>, TimeWindow> tasks;
  // Of the agents that have a position.
  std::uint64_t transmissions = 0;
  std::uint64_t addressed = 0;     ///< receivers
  std::uint64_t out_of_range = 0;  ///< of these
};

/// An observer that also derives from this class gets the log after the last event, if any agent has a position.
class MovementReader {
 public:
  void set_movement(std::shared_ptr<const MovementLog> log) { movement_ = std::move(log); }

 protected:
  ~MovementReader() = default;
  std::shared_ptr<const MovementLog> movement_;
};

}  // namespace conclave
