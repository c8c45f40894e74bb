// What injected faults say of themselves, so that trace, checkers and outcome can tell them from the protocol's own
// doing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/faults/fault_sources.hpp"
#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// An agent has just misbehaved as the scenario says it should.
struct FaultInjected : RecordOf<FaultInjected> {
  static constexpr std::string_view kName = "fault_injected";
  std::string behaviour;    ///< as the scenario names it
  std::string what;         ///< what was done: `withheld`, `crashed`
  std::string message;      ///< kind of the message concerned; empty when it is not about one
  AgentId peer = kNobody;   ///< who should have it, or who sent it; kNobody when several
  std::uint64_t count = 0;  ///< how many: receivers, flipped bits
  mutable std::optional<FaultSources> source{};  ///< not encoded; the layer of the fault sets it
  /// The most copies that the report can be about, if its layer has compared them. It is not encoded.
  mutable std::optional<std::uint64_t> changed_copies{};
  static void fields(auto& self, auto& field) {
    field("behaviour", self.behaviour);
    field("what", self.what);
    field("message", self.message);
    field("peer", self.peer);
    field("count", self.count);
  }
};

struct Event;

/// What a fault has just done to an agent's process.
enum class FaultEffect : std::uint8_t {
  none,  ///< the event is no fault
  host_off,
  host_on,
  crashed,
  restarted_with_state,
  restarted_from_disk,
  restarted_without_state,
  paused,
  slowed,   ///< one step took longer
  cut_off,  ///< a message was dropped, because the agent is isolated
  other,
};

FaultEffect fault_effect(const Event& event);
/// The effect that a FaultInjected with this `what` reports.
FaultEffect effect_of(std::string_view what);
/// The `what` that reports the effect; empty for the effects that have no text of their own.
std::string_view effect_text(FaultEffect effect);

/// The `what` of a behaviour that starts a twin instance.
constexpr std::string_view kTwinStarted = "doubled";
/// A `what` as explanations show it. The recorded text is part of fingerprints, so it cannot change.
constexpr std::string_view shown_fault(std::string_view what) {
  return what == kTwinStarted ? "runs as two instances" : what;
}

constexpr bool is_process_restart(FaultEffect effect) {
  return effect == FaultEffect::restarted_with_state || effect == FaultEffect::restarted_from_disk ||
         effect == FaultEffect::restarted_without_state;
}

}  // namespace conclave
