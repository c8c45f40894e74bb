#include "words/delivery/policies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/join_text.hpp"
#include "words/delivery/directions.hpp"

namespace conclave {
namespace {

std::string_view guarantee_across_restarts(const DeliveryPolicy& policy) {
  const bool may_repeat = !policy.deduplicates || policy.record == RecordAt::after_step;
  if (policy.may_lose()) return may_repeat ? "can lose and repeat messages" : "delivers at most once";
  return may_repeat ? "delivers at least once" : "delivers exactly once";
}

/// A durable group cannot make up for a peer that forgets its outbox or its receipts.
std::string risk_of_volatile_group(const Roster& roster, const NetworkEstimate& estimate, const Group& group) {
  std::vector<std::string> risks;
  if (may_send_messages(estimate, group)) risks.emplace_back("lose");
  if (may_receive_messages(roster, estimate, group)) risks.emplace_back("repeat");
  if (risks.empty() || !layer_with(estimate, group, StackRole::reliability)) return {};
  return fmt::format("; `{}` is not durable, so its restart can {} messages", group.name, join_text(risks, " or "));
}

}  // namespace

DeliveryOrder resumable_order(std::string_view layer) {
  const ResumedOrder order = traits_of(LayerKind::kName, layer).delivery.resumes;
  if (order == ResumedOrder::by_sender) return DeliveryOrder::fifo;
  if (order == ResumedOrder::by_key) return DeliveryOrder::per_key;
  return order == ResumedOrder::by_dependencies ? DeliveryOrder::dag : DeliveryOrder::none;
}

DeliveryPolicy DeliveryPolicy::of(const NetworkEstimate& estimate, const Group& group) {
  DeliveryPolicy policy;
  policy.labelled = group.protocol == ProtocolCatalog::built_in_name("traffic");
  if (const ComponentInfo* layer = layer_with(estimate, group, StackRole::order)) {
    const Value* options = estimate.options(group.name, layer->name);
    policy.order = resumable_order(layer->name);
    policy.after_dead_letter = option_in<AfterDeadLetter>(options, "after_dead_letter").value_or(AfterDeadLetter::skip);
  }

  const ComponentInfo* reliable = layer_with(estimate, group, StackRole::reliability);
  const Value* options = reliable ? estimate.options(group.name, reliable->name) : nullptr;
  policy.deduplicates = reliable && !reliable->traits.delivery.delivers_duplicates;
  policy.durable = option_in<bool>(options, "durable").value_or(false);
  if (!policy.durable) return policy;
  policy.acknowledge = option_in<AcknowledgeAt>(options, "acknowledge").value_or(policy.acknowledge);
  policy.record = option_in<RecordAt>(options, "record").value_or(policy.record);
  return policy;
}

std::string durable_guarantees(const Roster& roster, const NetworkEstimate& estimate) {
  const auto is_durable = [&](const Group& group) { return DeliveryPolicy::of(estimate, group).durable; };
  if (std::ranges::none_of(roster.groups(), is_durable)) return {};

  std::string clauses;
  for (const Group& group : roster.groups()) {
    const DeliveryPolicy policy = DeliveryPolicy::of(estimate, group);
    if (!policy.durable) clauses += risk_of_volatile_group(roster, estimate, group);

    // The guarantee follows from the options of the receiver.
    if (!policy.durable || !may_receive_messages(roster, estimate, group)) continue;
    clauses += fmt::format("; across restarts, `{}` {}", group.name, guarantee_across_restarts(policy));
    std::vector<std::string> weaker;
    if (policy.acknowledge == AcknowledgeAt::before_sync) weaker.emplace_back("`acknowledge: before_sync`");
    if (policy.record != RecordAt::with_step)
      weaker.push_back(fmt::format("`record: {}`", ParamType<RecordAt>::write(policy.record).text));
    if (!weaker.empty()) clauses += fmt::format(" ({})", join_text(weaker, ", "));
  }
  return clauses;
}

}  // namespace conclave
