#include "simulator/scenario/groups/stack_rules.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/join_text.hpp"

namespace conclave {
namespace {

StackRole stack_role(const std::string& layer) {
  return traits_of(LayerKind::kName, layer).stack.role;
}

bool is_order(const std::string& layer) {
  return stack_role(layer) == StackRole::order || stack_role(layer) == StackRole::total_order;
}

bool is_reliability(const std::string& layer) {
  return stack_role(layer) == StackRole::reliability;
}

/// The option as the user wrote it, or null.
const Value* written_option(const Value* options, std::string_view option) {
  return options && options->is_map() && !option.empty() ? options->find(option) : nullptr;
}

struct DeliveryLayers {
  std::vector<std::string_view> names;
  std::vector<std::string_view> envelopes;
  bool known = true;  ///< false if the stack has other layers, which may translate envelopes
};

DeliveryLayers delivery_layers(const GroupSection& group) {
  DeliveryLayers layers;
  for (const LayerCatalog::Chosen& layer : group.layers) {
    // Messages to another group pass a total order without an envelope.
    if (stack_role(layer.name) == StackRole::total_order) continue;

    const std::string_view envelope = traits_of(LayerKind::kName, layer.name).stack.envelope;
    if (envelope.empty()) return {{}, {}, false};
    layers.names.push_back(layer.name);
    layers.envelopes.push_back(envelope);
  }
  return layers;
}

}  // namespace

std::vector<std::string_view> layers_with(bool (*predicate)(const StackTraits&)) {
  std::vector<std::string_view> names;
  for (const ComponentInfo& component : all_components())
    if (component.kind == LayerKind::kName && predicate(component.traits.stack)) names.push_back(component.name);
  return names;
}

void check_stack_order(const Value& entry, const Value& stack, Diagnostics& diagnostics) {
  std::vector<std::string> order;
  for (const Value& element : stack.items) order.push_back(element.text);
  const auto outside = std::ranges::find_if(order, is_order);
  const auto inside = std::find_if(outside, order.end(), is_reliability);
  if (inside != order.end()) {
    const Location at = stack.items[static_cast<std::size_t>(inside - order.begin())].at;
    const std::string what =
        fmt::format("`{}` must come before `{}`, because only messages that arrive can be ordered", *inside, *outside);
    std::rotate(outside, inside, inside + 1);
    std::stable_partition(order.begin(), order.end(),
                          [](const std::string& name) { return !ProtocolCatalog::has(name); });
    return diagnostics.error(at, what, fmt::format("reliability outside, order inside: [{}]", join_text(order, ", ")));
  }

  const std::string& protocol = order.back();
  const StackTraits& traits = traits_of(ProtocolKind::kName, protocol).stack;
  const Value* asks = written_option(entry.find(protocol), traits.needs_reliability);
  if (asks && std::ranges::none_of(order, is_reliability)) {
    const auto reliable = layers_with([](const StackTraits& layer) { return layer.role == StackRole::reliability; });
    diagnostics.error(asks->at, "no layer in this stack tracks the delivery of a message",
                      fmt::format("put `{}` around `{}`", join_text(reliable, "` or `"), protocol));
  }
}

void check_receiver_stacks(std::span<const GroupSection> groups, Diagnostics& diagnostics) {
  for (const GroupSection& sender : groups) {
    const Traits& traits = traits_of(ProtocolKind::kName, sender.protocol.name);
    const std::string_view option = traits.client ? "replicas" : traits.stack.receivers;
    const Value* written = written_option(sender.protocol.written.get(), option);
    const Value* to = traits.client ? written_option(&sender.protocol.options, option) : written;
    if (!to || !sender.workload) continue;
    const auto receiver = std::ranges::find(groups, to->text, &GroupSection::name);
    if (receiver == groups.end() || (!traits.client && receiver->protocol.name != sender.protocol.name)) continue;

    const DeliveryLayers sent = delivery_layers(sender), expected = delivery_layers(*receiver);
    if (!sent.known || !expected.known || sent.envelopes == expected.envelopes) continue;
    diagnostics.error(written ? written->at : sender.protocol.written->at,
                      fmt::format("`{}` has the layers [{}], so it cannot read messages sent through [{}]",
                                  receiver->name, join_text(expected.names, ", "), join_text(sent.names, ", ")),
                      "expected the same delivery layers in both stacks");
  }
}

}  // namespace conclave
