#include "protocols/delivery/stack_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "core/component.hpp"
#include "core/derivation.hpp"
#include "core/groups/group_stack.hpp"
#include "protocols/delivery/detail/inner_order.hpp"
#include "words/delivery/directions.hpp"

namespace conclave {
namespace {

/// Returns the first layer that numbers or relays messages, other than one reliable layer and one of `fifo`, `per_key`
/// and `dag`. Returns null if there is none.
const ComponentInfo* unsupported_layer(const Deployment& deployment) {
  bool reliable = false, ordered = false;
  for (const ComponentInfo* layer : stack_layers(deployment.estimate, deployment.group)) {
    const StackRole role = layer->traits.stack.role;
    if (role == StackRole::undeclared) continue;
    if (role == StackRole::reliability && !std::exchange(reliable, true)) continue;
    if (resumable_order(layer->name) != DeliveryOrder::none && !std::exchange(ordered, true)) continue;
    return layer;
  }
  return nullptr;
}

const ComponentInfo* other_user_of_disk(const Deployment& deployment) {
  for (const ComponentInfo* layer : stack_layers(deployment.estimate, deployment.group))
    if (layer->persists && layer->traits.stack.role != StackRole::reliability) return layer;
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, deployment.group.protocol);
  return protocol && protocol->persists ? protocol : nullptr;
}

Location place_of_option(const Value& written, std::string_view option) {
  const Value* value = written.is_map() ? written.find(option) : nullptr;
  return value ? value->at : written.at;
}

bool is_ordering_layer(const ComponentInfo* layer) {
  return layer->traits.stack.role == StackRole::order || layer->traits.stack.role == StackRole::total_order;
}

/// The envelopes of an inner layer belong to conversation 0, so `conversations` gives them its first order.
bool leaves_envelopes_unordered(const Deployment& deployment) {
  const Value* options =
      deployment.estimate.options(deployment.group.name, LayerCatalog::built_in_name("conversations"));
  const Value* orders = options ? options->find("orders") : nullptr;
  return orders && (orders->items.empty() ? *orders : orders->items.front()).text == "none";
}

bool is_retransmitting_layer(const ComponentInfo* layer) {
  return layer->name == LayerCatalog::built_in_name("exactly_once") ||
         layer->name == LayerCatalog::built_in_name("at_least_once");
}

constexpr std::string_view kSupportedStack =
    "expected one reliable layer, and inside it at most one of `fifo`, `per_key` and `dag`";

}  // namespace

void check_durable_stack(const Deployment& deployment, const Value& written, Diagnostics& diagnostics) {
  const Location at = place_of_option(written, "durable");
  if (const ComponentInfo* user = other_user_of_disk(deployment))
    diagnostics.error(at, fmt::format("`{}` uses the disk itself, and only one component of a stack may", user->name),
                      "remove `durable`");
  if (const ComponentInfo* layer = unsupported_layer(deployment))
    diagnostics.error(
        at, fmt::format("`{}` cannot keep its state on disk in this stack, so it cannot be durable", layer->name),
        std::string(kSupportedStack));
}

void check_dead_letter_policy(AfterDeadLetter policy, const Deployment& deployment, const Value& written,
                              Diagnostics& diagnostics) {
  if (policy == AfterDeadLetter::skip) return;
  const Location at = place_of_option(written, "after_dead_letter");
  if (!layer_with(deployment.estimate, deployment.group, StackRole::reliability))
    diagnostics.error(at, "`after_dead_letter` needs a reliable layer, because only that gives messages up",
                      "put `exactly_once` or `at_least_once` outside this layer");
  else if (const ComponentInfo* layer = unsupported_layer(deployment))
    diagnostics.error(at, fmt::format("`after_dead_letter` must be `skip` in a stack that also has `{}`", layer->name),
                      std::string(kSupportedStack));
}

bool restarts_with_inner_order(const Deployment& deployment) {
  if (deployment.instance == 0) return false;
  const std::vector<const ComponentInfo*> layers = stack_layers(deployment.estimate, deployment.group);
  // Any other layer might reorder messages, or hide the outer ordering layer from the reliable one.
  const auto is_known = [&](const ComponentInfo* layer) {
    return is_retransmitting_layer(layer) || (layer->built_in && is_ordering_layer(layer));
  };
  return std::ranges::count_if(layers, is_ordering_layer) > 1 && std::ranges::any_of(layers, is_retransmitting_layer) &&
         std::ranges::all_of(layers, is_known) && !leaves_envelopes_unordered(deployment);
}

bool has_reliable_sequencer(const Deployment& deployment) {
  const auto is_sequencer = [](const ComponentInfo* layer) {
    return layer->traits.stack.role == StackRole::total_order &&
           std::ranges::count(layer->traits.assumptions, Assumed::live_coordinator, &Assumption::condition) > 0;
  };
  const std::vector<const ComponentInfo*> layers = stack_layers(deployment.estimate, deployment.group);
  return std::ranges::any_of(layers, is_retransmitting_layer) && std::ranges::any_of(layers, is_sequencer);
}

void note_inner_order_at_restart(const Deployment& deployment, Derivation& derivation) {
  std::vector<std::string> names;
  for (const ComponentInfo* layer : stack_layers(deployment.estimate, deployment.group))
    if (is_ordering_layer(layer)) names.emplace_back(layer->name);
  if (names.size() < 2) return;

  std::string layers = fmt::format("`{}`", names.front());
  for (std::size_t i = 1; i < names.size(); i++)
    layers += fmt::format("{} `{}`", i + 1 < names.size() ? "," : " and", names[i]);
  derivation.note("two_ordering_layers", "",
                  fmt::format("follows only the outermost of {}, so a restart without state can lose or reorder the "
                              "messages that an inner layer buffers, and later ones can wait for them for ever: use "
                              "one ordering layer, or `state: kept`",
                              layers));
}

void note_unused_dead_letter_policy(AfterDeadLetter policy, const Deployment& deployment, Derivation& derivation) {
  if (policy == AfterDeadLetter::skip || may_send_messages(deployment.estimate, deployment.group)) return;
  derivation.no_effect("after_dead_letter",
                       "has no effect, because it is an option of the sender, and this group sends no messages");
}

void note_unused_receiver_options(const Deployment& deployment, Derivation& derivation) {
  constexpr std::string_view kReason =
      "has no effect, because it is an option of the receiver, and no group sends messages to this one";
  const DeliveryPolicy policy = DeliveryPolicy::of(deployment.estimate, deployment.group);
  if (!policy.durable || may_receive_messages(deployment.roster, deployment.estimate, deployment.group)) return;
  if (policy.acknowledge != AcknowledgeAt::after_sync) derivation.no_effect("acknowledge", kReason);
  if (policy.record != RecordAt::with_step) derivation.no_effect("record", kReason);
}

}  // namespace conclave
