#include "host/stop.hpp"

#include <memory>
#include <stdexcept>

namespace conclave {

void Stop::on_input(const View&, const Input&, Outbox&) {
  reject_stop_in_stack();
}

std::optional<StopPlan> stop_plan_of(const BehaviourCatalog::Chosen& behaviour, const Deployment& deployment) {
  if (!is_stop(behaviour.name) && !controls_disk(behaviour)) return std::nullopt;
  const std::unique_ptr<Layer> made = behaviour.make(deployment);
  const auto* source = dynamic_cast<const StopSource*>(made.get());
  return source ? source->stop_plan() : std::nullopt;
}

bool is_stop(std::string_view behaviour) {
  const BenignFault kind = benign_fault(behaviour);
  return kind == BenignFault::stop || kind == BenignFault::restart || kind == BenignFault::pause;
}

bool only_kills(std::string_view behaviour) {
  const FaultTraits& traits = traits_of(BehaviourKind::kName, behaviour).fault;
  return traits.kind == BenignFault::restart && traits.controls_disk && traits.kept_writes.empty();
}

void reject_stop_in_stack() {
  throw std::logic_error(
      "a layer tries to stop its process, which only the engine can do: derive the behaviour from `Stop` or "
      "`DiskFault`, and declare the trait `fault.kind`");
}

}  // namespace conclave
