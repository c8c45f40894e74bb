// The pieces of a unit's critical path. docs/reference/waits.md defines the parts.
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "simulator/engine/steps/step_log.hpp"

namespace conclave {

enum class WaitPart : std::uint8_t {
  travel,
  link,
  fault_delay,
  tcp,
  handling,
  stopped,
  computation,
  transfer,
  disk,
  execution,
  timer,
  waiting,
  earlier_work,
};

/// The keys of the parts in the results, in the order of the enumeration.
inline constexpr std::array<std::string_view, 13> kWaitPartNames{
    "travel",   "link", "fault_delay", "tcp",   "handling", "stopped",     "computation",
    "transfer", "disk", "execution",   "timer", "waiting",  "earlier_work"};

/// Stored results of the releases up to 0.15.0 have this key in place of `waiting`.
inline constexpr std::string_view kStoredWaitingName = "later_work";

/// Returns today's key for the key of a part in stored results.
constexpr std::string_view current_part_name(std::string_view stored) {
  return stored == kStoredWaitingName ? kWaitPartNames[static_cast<std::size_t>(WaitPart::waiting)] : stored;
}

constexpr std::string_view name_of(WaitPart part) {
  return kWaitPartNames[static_cast<std::size_t>(part)];
}

/// The results divide these parts by what the unit has waited for.
constexpr bool is_told_by_stage(WaitPart part) {
  return part == WaitPart::waiting || part == WaitPart::earlier_work;
}

/// A step in the StepLog.
struct StepId {
  AgentId agent = kNobody;  ///< It is kNobody if there is no such step.
  std::uint32_t position = 0;

  explicit operator bool() const { return agent != kNobody; }
  auto operator<=>(const StepId&) const = default;
};

/// A fault that acted on a unit during a wait. Another obstacle may have been just behind it.
struct Circumstance {
  enum class What : std::uint8_t {
    none,
    down,
    paused,
    slow,       ///< The agent's steps took longer.
    slow_disk,  ///< The agent's disk was slow or stalled.
    lost,       ///< The network lost messages.
    cut,        ///< A partition, an outage of a link or the radio range stopped messages.
    delayed,    ///< A fault delayed the message.
  };

  What what = What::none;
  AgentId agent = kNobody;              ///< It is kNobody for a fault of the network.
  std::uint32_t fault = kNoFaultEntry;  ///< The position in `faults` of the resolved scenario.

  explicit operator bool() const { return what != What::none; }
  auto operator<=>(const Circumstance&) const = default;
};

inline constexpr std::uint32_t kNoTimer = UINT32_MAX;

/// A period of a path with one part.
struct PathSegment {
  Time from;
  Time until;
  StepId step;  ///< The step whose input was on its way, or which was being handled.
  WaitPart part{};
  /// The position in the TimerCatalog, if the part is `timer`, or `waiting` that the expiry of a timer has ended.
  std::uint32_t timer = kNoTimer;
  Circumstance beside{};
  std::uint32_t running = kNoTimer;  ///< The timer that has run during `waiting`, if the path has followed one.
  std::string_view waits_for{};      ///< The words of its stage, which may be empty. They live as long as the RunPaths.

  Duration length() const { return until - from; }
};

/// A completed unit of work, with the step that ended it.
struct EndedUnit {
  AgentId owner = kNobody;
  AgentId peer = kNobody;
  std::uint64_t number = 0;
  std::uint64_t part = 0;
  Time offered;
  Time ended;
  StepId last;  ///< A unit without latency needs no step.

  Duration latency() const { return ended - offered; }
};

}  // namespace conclave
