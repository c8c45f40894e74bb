#include "simulator/run/advice/heartbeat_share.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"

namespace conclave {

HeartbeatShare::HeartbeatShare(const Scenario& scenario, std::vector<Observer*>& observers) {
  for (const GroupSection& group : scenario.groups) {
    const auto add = [&](const ComponentInfo& info) {
      for (const HeartbeatKind& kind : heartbeat_kinds())
        if (info.family == kind.family && info.built_in && std::ranges::count(info.params->names(), kind.option) > 0)
          sources_.push_back({scenario.roster.find(group.name)->agents, kind,
                              fmt::format("agents.{}.{}.{}", group.name, info.name, kind.option)});
    };
    add(*find_component(ProtocolKind::kName, group.protocol.name));
    for (const auto& layer : group.layers) add(*find_component(LayerKind::kName, layer.name));
  }

  if (!sources_.empty()) observers.push_back(this);
}

void HeartbeatShare::observe(const Event& event) {
  const std::uint64_t weight = send_weight(event.agent, event.message, 0, small_bytes());
  if (weight == 0 || !event.record) return;

  const Record& message = event.record->innermost();
  const auto precedes = [&](const Source& each) {
    return index(each.agents.first) + each.agents.count <= index(event.agent);
  };
  for (auto source = std::ranges::partition_point(sources_, precedes);
       source != sources_.end() && source->agents.contains(event.agent); ++source) {
    const HeartbeatKind& kind = source->kind;
    if (kind.message != message.type->name || (!kind.phase.empty() && kind.phase != message.meaning().phase)) continue;
    source->messages += weight * (std::uint64_t{1} + event.copy) * (kind.answered ? 2 : 1);
    return;
  }
}

std::optional<Advisory> HeartbeatShare::note(std::uint64_t messages_sent) const {
  constexpr std::uint64_t kHeartbeatsNoted = 500'000;  // about half a second of CPU time
  constexpr std::uint64_t kPercentNoted = 80;

  std::uint64_t heartbeats = 0;
  std::vector<std::string> options;
  for (const Source& source : sources_) {
    heartbeats = std::min(heartbeats + source.messages, messages_sent);
    if (source.messages > 0) options.push_back(source.option);
  }
  if (heartbeats < kHeartbeatsNoted || 100 * heartbeats < kPercentNoted * messages_sent) return std::nullopt;

  const Source& busiest = *std::ranges::max_element(sources_, {}, &Source::messages);
  return Advisory("mostly_heartbeats",
                  fmt::format("about {}% of the messages are heartbeats{}; a longer `{}`{} makes the run faster, but "
                              "failures are then detected later",
                              100 * heartbeats / messages_sent, busiest.kind.answered ? " and their replies" : "",
                              busiest.option, options.size() > 1 ? ", also in the other groups," : ""),
                  {{"heartbeats", heartbeats}, {"options", options}});
}

}  // namespace conclave
