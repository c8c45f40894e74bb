#include "simulator/run/advice/retry_load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "simulator/run/results/usage/bottleneck.hpp"

namespace conclave {

namespace {

constexpr double kStormTrafficShareLeast = 1.0 / 3;
/// A request has about this many bytes besides its payload.
constexpr std::uint64_t kRetryOverheadBytes = 128;

/// The groups of clients that retry their requests.
struct RetryingClients {
  /// The paths of their retry timers.
  std::vector<std::string> options;
  /// The size of the largest group of replicas that they use.
  std::uint64_t replicas = 0;
  /// The smallest of the groups' payloads.
  std::uint64_t payload_bytes = UINT64_MAX;
};

RetryingClients retrying_clients(const Roster& roster, const NetworkEstimate& estimate) {
  RetryingClients clients;
  for (const Group& group : roster.groups()) {
    const Traits& traits = traits_of(ProtocolKind::kName, group.protocol);
    if (!traits.client || traits.retry_timer.option.empty() || group.agents.count == 0) continue;
    const auto name = option_in<std::string>(estimate.options(group.name, group.protocol), "replicas");
    const Group* replicas = name ? roster.find(*name) : nullptr;
    if (!replicas) continue;

    clients.options.push_back(fmt::format("agents.{}.{}.{}", group.name, group.protocol, traits.retry_timer.option));
    clients.replicas = std::max<std::uint64_t>(clients.replicas, replicas->agents.count);
    clients.payload_bytes = std::min<std::uint64_t>(clients.payload_bytes, estimate.of(group.agents).payload_bytes);
  }
  return clients;
}

}  // namespace

std::optional<Advisory> retry_load_note(const Metrics& metrics, const Roster& roster, const NetworkEstimate& estimate) {
  const std::uint64_t copies = metrics.sent_by_kind.by_name()["request"];
  if (copies <= metrics.requests) return std::nullopt;
  const RetryingClients clients = retrying_clients(roster, estimate);
  if (clients.options.empty() || copies <= metrics.requests * clients.replicas) return std::nullopt;
  const std::uint64_t retries = copies - metrics.requests * clients.replicas;

  using Kind = ResourceUse::Kind;
  const ResourceUse busiest = busiest_resource(metrics, {}, [&](const ResourceUse& use) {
    return (use.kind == Kind::downlink || use.kind == Kind::handling) && use.is_saturated_at_times(metrics.period);
  });
  const bool fills_link = busiest.kind == Kind::downlink;
  const double utilisation = busiest.utilisation;

  const auto amount = static_cast<double>(retries * (fills_link ? clients.payload_bytes + kRetryOverheadBytes : 1));
  const double share = amount / static_cast<double>(fills_link ? metrics.bytes_sent : metrics.messages_sent);
  if (utilisation == 0 || share < kStormTrafficShareLeast || share > 1) return std::nullopt;

  return Advisory(
      "retry_storm",
      fmt::format("at least {} messages were retries of requests, which is about {:.0f}% of all {}, while "
                  "the busiest {} was {:.0f}% utilised{}; a longer `{}` leaves more of it for new requests",
                  retries, 100 * share, fills_link ? "bytes" : "messages", fills_link ? "downlink" : "agent",
                  100 * utilisation, busiest.is_saturated() ? "" : " and saturated at times", clients.options.front()),
      {{"retries", retries}, {"share", share}, {"utilisation", utilisation}, {"options", clients.options}});
}

}  // namespace conclave
