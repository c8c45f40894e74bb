// Power failures as deviations: the instants at which they are worth trying, and the choices at each. A protocol that
// acts before its writes are durable fails only if the power fails between a write and its sync.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "core/random.hpp"
#include "tools/explorer/adversary.hpp"

namespace conclave {

/// The instant after a step in which an agent with a disk wrote, synced, emitted an event or sent something new.
struct CrashPoint {
  Time at;
  AgentId agent{};
  std::uint64_t unsynced = 0;  ///< the agent's unsynced writes
  std::uint32_t kind = 0;      ///< the tag of the step's first new message, or else of its first event
  NumberFilter view;           ///< the view of the agent's latest new message that has one
};

/// Collects the crash points of one execution.
class CrashPoints {
 public:
  explicit CrashPoints(AgentSet with_disk) : with_disk_(with_disk) {}

  void note_emitted(const Event& event);
  /// Call it for the first message of an agent with this kind, view and slot.
  void note_sent(const Event& event, const RecordType& kind, NumberFilter view);
  std::vector<CrashPoint> take() { return std::move(points_); }

 private:
  struct Latest {
    std::optional<std::size_t> position;  ///< the position of the agent's latest point in `points_`
    bool sent = false;                    ///< the agent has sent a new message in that step
  };
  CrashPoint& point_of(const Event& event, std::uint32_t kind);

  const AgentSet with_disk_;
  std::vector<CrashPoint> points_;
  std::vector<Latest> latest_;  ///< The index is the agent's number.
};

/// Lists these failures at each point before `heal_at`: a short and a long power failure of its agent for each prefix
/// of the unsynced writes, and a short one of its whole group and of each majority that leaves out one other agent.
std::vector<Deviation> single_power_failures(std::span<const CrashPoint> points, const Roster& roster,
                                             const Adversary& adversary, Duration hop);

struct GeneratorInput;

/// Adds a stall, process kill or power failure; the last two sometimes with losses in the same view.
std::optional<Schedule> with_disk_fault(const GeneratorInput& input);

}  // namespace conclave
