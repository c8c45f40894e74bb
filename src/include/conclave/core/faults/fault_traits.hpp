// What generic code asks about a behaviour. The answers come from the behaviour's FaultTraits and its options.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "core/component.hpp"

namespace conclave {

/// The state that a process has when it starts again.
enum class RestartState : std::uint8_t { kept, lost, disk };

template <>
struct Choices<RestartState> {
  static constexpr std::pair<RestartState, std::string_view> kNames[] = {
      {RestartState::kept, "kept"}, {RestartState::lost, "lost"}, {RestartState::disk, "disk"}};
};

/// Returns what a benign behaviour does, and BenignFault::undeclared for a Byzantine or unknown one.
BenignFault benign_fault(std::string_view behaviour);
/// Returns the state with which the behaviour restarts its agent, or nothing if it does not restart it.
std::optional<RestartState> restart_state(const BehaviourCatalog::Chosen& behaviour);
/// True if the behaviour sends commands to a disk layer, and so needs one.
bool controls_disk(const BehaviourCatalog::Chosen& behaviour);

}  // namespace conclave
