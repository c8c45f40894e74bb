#include "run/judge/heartbeat_share.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/component.hpp"
#include "observe/heartbeat_kinds.hpp"

namespace conclave {

HeartbeatShare::HeartbeatShare(const Scenario& scenario, std::vector<Observer*>& observers) {
  for (const HeartbeatKind& kind : heartbeat_kinds()) {
    kinds_.push_back(kind.message);
    for (const GroupSection& group : scenario.groups) {
      const ComponentInfo& info = *find_component(ProtocolKind::kName, group.protocol.name);
      if (info.family == kind.family && std::ranges::count(info.params->names(), kind.option) > 0)
        options_.push_back(fmt::format("agents.{}.{}.{}", group.name, info.name, kind.option));
    }
  }
  if (!options_.empty()) observers.push_back(this);
}

void HeartbeatShare::observe(const Event& event) {
  if (!event.record) return;
  const RecordType* kind = event.record->innermost().type;
  if (std::exchange(latest_, kind) != kind) latest_is_heartbeat_ = std::ranges::count(kinds_, kind->name) > 0;
  if (latest_is_heartbeat_) heartbeats_ += std::uint64_t{1} + event.copy;
}

std::optional<Advisory> HeartbeatShare::note(std::uint64_t messages_sent) const {
  constexpr std::uint64_t kHeartbeatsNoted = 500'000;  // about half a second of CPU time
  constexpr std::uint64_t kPercentNoted = 80;
  if (heartbeats_ < kHeartbeatsNoted || 100 * heartbeats_ < kPercentNoted * messages_sent) return std::nullopt;
  return Advisory("mostly_heartbeats",
                  fmt::format("{}% of the messages are heartbeats; a longer `{}`{} makes the run faster, but failures "
                              "are then detected later",
                              100 * heartbeats_ / messages_sent, options_.front(),
                              options_.size() > 1 ? ", also in the other groups," : ""),
                  {{"heartbeats", heartbeats_}, {"options", options_}});
}

}  // namespace conclave
