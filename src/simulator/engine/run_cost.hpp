// Figures for the cost of a run so far. A poll may ask for them. They visit every agent.
#pragma once

#include <cstdint>
#include <string_view>

namespace conclave {

struct Simulation;

struct TrafficSoFar {
  std::uint64_t messages = 0;         ///< The number of copies that were sent.
  std::string_view commonest_kind{};  ///< It is empty if no message was sent.
  std::uint64_t of_commonest_kind = 0;
  std::uint64_t tcp_connections = 0;  ///< The number of connections that take memory now.
};

TrafficSoFar traffic_so_far(const Simulation& simulation);

/// The number of events, in which a message to a large group that counts its votes in batches weighs a twentieth, as it
/// does in CPU time. At the end of a run, it does not depend on the executor.
std::uint64_t weighted_events(const Simulation& simulation);

}  // namespace conclave
