#include "scenario/delivery_stacks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace conclave {
namespace {

/// Each delivery layer, and the first layer that uses the same envelope.
constexpr std::pair<std::string_view, std::string_view> kLayerEnvelopes[] = {{"at_most_once", "at_most_once"},
                                                                             {"at_least_once", "at_most_once"},
                                                                             {"exactly_once", "at_most_once"},
                                                                             {"fifo", "fifo"},
                                                                             {"per_key", "fifo"},
                                                                             {"dag", "dag"},
                                                                             {"causal", "causal"},
                                                                             {"conversations", "conversations"}};

struct DeliveryLayers {
  std::vector<std::string_view> names;
  std::vector<std::string_view> envelopes;
  bool known = true;  ///< false if the stack has other layers, which may translate envelopes
};

DeliveryLayers delivery_layers(const GroupSection& group) {
  DeliveryLayers layers;
  for (const LayerCatalog::Chosen& layer : group.layers) {
    const auto* entry = std::find_if(std::begin(kLayerEnvelopes), std::end(kLayerEnvelopes),
                                     [&](const auto& known) { return known.first == layer.name; });
    if (entry == std::end(kLayerEnvelopes)) return {{}, {}, false};
    layers.names.push_back(entry->first);
    layers.envelopes.push_back(entry->second);
  }
  return layers;
}

}  // namespace

void check_traffic_receivers(std::span<const GroupSection> groups, Diagnostics& diagnostics) {
  for (const GroupSection& sender : groups) {
    if (sender.protocol.name != "traffic" || !sender.workload || !sender.protocol.written) continue;
    const Value* to = sender.protocol.written->is_map() ? sender.protocol.written->find("to") : nullptr;
    const auto receiver = std::find_if(groups.begin(), groups.end(), [to](const GroupSection& group) {
      return to && group.name == to->text && group.protocol.name == "traffic";
    });
    if (receiver == groups.end()) continue;
    const DeliveryLayers sent = delivery_layers(sender), expected = delivery_layers(*receiver);
    if (!sent.known || !expected.known || sent.envelopes == expected.envelopes) continue;
    diagnostics.error(to->at,
                      fmt::format("`{}` has the layers [{}], so it cannot read messages sent through [{}]",
                                  receiver->name, fmt::join(expected.names, ", "), fmt::join(sent.names, ", ")),
                      "expected the same delivery layers in both stacks");
  }
}

}  // namespace conclave
