#include "core/faults/fault_traits.hpp"

#include "core/groups/group_stack.hpp"
#include "core/hosting/disk_request.hpp"

namespace conclave {

BenignFault benign_fault(std::string_view behaviour) {
  return traits_of(BehaviourKind::kName, behaviour).fault.kind;
}

bool is_disk_fault(std::string_view behaviour) {
  return traits_of(BehaviourKind::kName, behaviour).fault.controls_disk;
}

std::optional<RestartState> restart_state(const BehaviourCatalog::Chosen& behaviour) {
  const FaultTraits& traits = traits_of(BehaviourKind::kName, behaviour.name).fault;
  if (traits.kind != BenignFault::restart) return std::nullopt;
  if (traits.controls_disk) return RestartState::disk;
  return option_in<RestartState>(&behaviour.options, traits.state_option);
}

bool controls_disk(const BehaviourCatalog::Chosen& behaviour) {
  return is_disk_fault(behaviour.name) || restart_state(behaviour) == RestartState::disk;
}

}  // namespace conclave
