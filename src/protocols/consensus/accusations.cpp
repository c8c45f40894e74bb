#include "protocols/consensus/accusations.hpp"

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"

namespace conclave {

Accusations::Accusations(const Deployment& deployment) {
  for (const ComponentInfo* layer : stack_layers(deployment.estimate, deployment.group)) {
    const StackRole role = layer->traits.stack.role;
    const Value* options = deployment.estimate.options(deployment.group.name, layer->name);
    if (role == StackRole::total_order ||
        (role == StackRole::dissemination && !option_in<bool>(options, "sign").value_or(true)))
      knows_senders_ = false;
  }
}

void Accusations::accuse_sender(AgentId from, Offence offence, std::uint64_t view, std::uint64_t sequence,
                                RecordPtr message, Outbox& out) {
  if (knows_senders_) accuse(from, offence, view, sequence, {std::move(message)}, false, out);
}

void Accusations::report_invalid_signature(AgentId from, const RecordPtr& message, Outbox& out) {
  const Meaning meaning = message->meaning();
  accuse_sender(from, Offence::invalid_signature, meaning.view.value_or(0), meaning.slot.value_or(0), message, out);
}

}  // namespace conclave
