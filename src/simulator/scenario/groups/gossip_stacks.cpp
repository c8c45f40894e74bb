#include "simulator/scenario/groups/gossip_stacks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "core/overlay.hpp"
#include "core/text/join_text.hpp"
#include "simulator/scenario/groups/stack_rules.hpp"

namespace conclave {
namespace {

const StackTraits& layer_traits(const LayerCatalog::Chosen& layer) {
  return traits_of(LayerKind::kName, layer.name).stack;
}

bool disseminates(const LayerCatalog::Chosen& layer) {
  return layer_traits(layer).role == StackRole::dissemination;
}

bool publishes(const GroupSection& group) {
  return traits_of(ProtocolKind::kName, group.protocol.name).stack.needs_dissemination;
}

bool layer_is_of(const LayerCatalog::Chosen& layer, std::string_view family) {
  return find_component(LayerKind::kName, layer.name)->family == family;
}

const LayerCatalog::Chosen* dissemination_layer(const GroupSection& group) {
  const auto found = std::ranges::find_if(group.layers, disseminates);
  return found == group.layers.end() ? nullptr : &*found;
}

/// Returns where a group's stack names the element, or where the stack is if it does not name it.
Location stack_place(const Draft& draft, const GroupSection& group, std::string_view element) {
  const Value& entries = *draft.document.find("agents");
  for (const Value& entry : entries.items) {
    const Value* name = entry.is_map() ? entry.find("group") : nullptr;
    const Value* stack = name && name->text == group.name ? entry.find("stack") : nullptr;
    if (!stack) continue;
    const auto found = std::ranges::find(stack->items, element, &Value::text);
    return found == stack->items.end() ? stack->at : found->at;
  }
  return entries.at;
}

void check_layers_around(Draft& draft, const GroupSection& group, const LayerCatalog::Chosen& gossip) {
  for (const LayerCatalog::Chosen& layer : group.layers) {
    const Location at = stack_place(draft, group, layer.name);
    if (&layer != &gossip && disseminates(layer)) {
      draft.diagnostics.error(at, fmt::format("`{}` and `{}` both disseminate broadcasts", gossip.name, layer.name),
                              "expected one dissemination layer in a stack");
    } else if (!layer_is_of(layer, "delivery")) {
      continue;
    } else if (!layer_traits(layer).per_hop) {
      const auto per_hop = layers_with([](const StackTraits& traits) { return traits.per_hop; });
      draft.diagnostics.error(
          at, fmt::format("`{}` cannot order messages that `{}` relays", layer.name, gossip.name),
          fmt::format("expected only these delivery layers, before `{}`: {}", gossip.name, join_text(per_hop, ", ")));
    } else if (&layer > &gossip) {
      draft.diagnostics.error(
          at,
          fmt::format("`{}` numbers each receiver's copy, so `{}` cannot relay its broadcasts", layer.name,
                      gossip.name),
          fmt::format("put `{}` before `{}`, where it applies to each hop", layer.name, gossip.name));
    }
  }
}

/// The parts of a stack on which neighbours must agree.
std::string gossip_wire_format(const GroupSection& group) {
  const LayerCatalog::Chosen* gossip = dissemination_layer(group);
  if (!gossip) return "no dissemination layer";
  std::vector<std::string> names;
  for (const LayerCatalog::Chosen* layer = group.layers.data(); layer <= gossip; layer++)
    if (layer == gossip || layer_is_of(*layer, "delivery")) names.push_back(layer->name);
  const Value* sign = gossip->options.is_map() ? gossip->options.find("sign") : nullptr;
  return fmt::format("[{}]{}", join_text(names, ", "), sign && sign->text == "false" ? " with `sign: false`" : "");
}

void check_overlay_members(Draft& draft, const Overlay& overlay) {
  const GroupSection* first = nullptr;
  const GroupSection* publisher = nullptr;
  for (const GroupSection& group : draft.scenario.groups) {
    if (!overlay.contains(draft.scenario.roster.find(group.name)->agents.first)) continue;
    if (!first) first = &group;
    if (publishes(group)) publisher = &group;
    if (gossip_wire_format(group) == gossip_wire_format(*first)) continue;
    draft.diagnostics.error(stack_place(draft, group, {}),
                            fmt::format("`{}` has {}, and `{}` in the same overlay has {}", group.name,
                                        gossip_wire_format(group), first->name, gossip_wire_format(*first)),
                            "expected the same dissemination layer, and the same layers before it, in both stacks");
  }

  const AgentRange last = overlay.groups().back();
  if (publisher && index(last.first) + last.count - index(overlay.groups().front().first) != overlay.size())
    draft.diagnostics.error(
        stack_place(draft, *publisher, publisher->protocol.name),
        fmt::format("another group is listed between the groups of the overlay of `{}`", overlay.name()),
        fmt::format("`{}` addresses one range of agents, so list those groups next to each other",
                    publisher->protocol.name));
}

}  // namespace

void check_gossip_stacks(Draft& draft) {
  if (!draft.roster_complete || !draft.diagnostics.empty()) return;
  for (const GroupSection& group : draft.scenario.groups) {
    if (const LayerCatalog::Chosen* gossip = dissemination_layer(group)) {
      check_layers_around(draft, group, *gossip);
    } else if (publishes(group)) {
      const std::string& name = group.protocol.name;
      draft.diagnostics.error(stack_place(draft, group, name), fmt::format("`{}` has no dissemination layer", name),
                              fmt::format("expected a stack such as [flood, {}]", name));
    }
  }

  const Overlays* overlays = draft.scenario.roster.overlays();
  if (!overlays || !draft.diagnostics.empty()) return;
  for (const auto& overlay : overlays->all()) check_overlay_members(draft, *overlay);
}

}  // namespace conclave
