// Finds the longest time for which a copy had to wait for a link. Simulated queues have no limit, whereas a real link
// holds a fraction of a second of data, so a run notes a longer wait.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/advisory.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

struct Simulation;

/// The result does not depend on the order in which waits are added.
class LongQueues {
 public:
  /// Only longer waits count.
  static constexpr Duration kThreshold = std::chrono::seconds(1);

  enum class Place : std::uint8_t {
    uplink,    ///< The access link of `agent`, outwards.
    downlink,  ///< The same link inwards.
    route,     ///< The queue of `agent` at a fat pipe, on the way to the agent with the index `other`.
    trunk,     ///< The trunk with the index `other`.
  };
  struct Wait {
    Duration length{};
    Place place{};
    AgentId agent{};
    std::uint32_t other = 0;
    std::uint8_t priority = 0;  ///< The priority of the message that waited.

    auto operator<=>(const Wait&) const = default;
  };

  LongQueues() = default;
  explicit LongQueues(std::size_t agents) : longest_(agents + 1) {}

  /// `running` is the agent whose event has caused the wait, or kNobody for an event of a core link. Threads may call
  /// it at the same time for different ones.
  [[gnu::always_inline]] void add(AgentId running, const Wait& wait) {
    if (wait.length > kThreshold) [[unlikely]]
      keep(running, wait);
  }
  std::optional<Wait> longest() const;

 private:
  void keep(AgentId running, Wait wait);

  std::vector<Wait> longest_;  ///< The longest wait that each agent has caused, and then that of the core links.
};

/// The note on the longest wait of a run, if there was a long one.
std::optional<Advisory> long_queue_note(const Simulation& simulation);

}  // namespace conclave
