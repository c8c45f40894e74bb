#include "words/delivery/policies.hpp"

#include <fmt/format.h>

#include <vector>

#include "core/group_stack.hpp"
#include "core/join_text.hpp"

namespace conclave {
namespace {

std::string_view guarantee_across_restarts(const DeliveryPolicy& policy) {
  const bool may_repeat = !policy.deduplicates || policy.record == RecordAt::after_step;
  if (policy.may_lose()) return may_repeat ? "can lose and repeat messages" : "delivers at most once";
  return may_repeat ? "delivers at least once" : "delivers exactly once";
}

}  // namespace

DeliveryOrder resumable_order(std::string_view layer) {
  if (layer == "fifo") return DeliveryOrder::fifo;
  if (layer == "per_key") return DeliveryOrder::per_key;
  return layer == "dag" ? DeliveryOrder::dag : DeliveryOrder::none;
}

DeliveryPolicy DeliveryPolicy::of(const NetworkEstimate& estimate, const Group& group) {
  DeliveryPolicy policy;
  policy.labelled = group.protocol == "traffic";
  if (const ComponentInfo* layer = layer_with(estimate, group, StackRole::order)) {
    const Value* options = estimate.options(group.name, layer->name);
    policy.order = resumable_order(layer->name);
    policy.after_dead_letter = option_in<AfterDeadLetter>(options, "after_dead_letter").value_or(AfterDeadLetter::skip);
  }
  const ComponentInfo* reliable = layer_with(estimate, group, StackRole::reliability);
  const Value* options = reliable ? estimate.options(group.name, reliable->name) : nullptr;
  policy.deduplicates = reliable && reliable->name != "at_least_once";
  policy.durable = option_in<bool>(options, "durable").value_or(false);
  if (!policy.durable) return policy;
  policy.acknowledge = option_in<AcknowledgeAt>(options, "acknowledge").value_or(policy.acknowledge);
  policy.record = option_in<RecordAt>(options, "record").value_or(policy.record);
  return policy;
}

std::string durable_guarantees(const Roster& roster, const NetworkEstimate& estimate) {
  std::string clauses;
  for (const Group& group : roster.groups()) {
    const DeliveryPolicy policy = DeliveryPolicy::of(estimate, group);
    if (!policy.durable) continue;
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
