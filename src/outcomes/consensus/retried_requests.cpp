#include "outcomes/consensus/retried_requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>

#include "core/component.hpp"
#include "core/units.hpp"
#include "outcomes/consensus/timer_costs.hpp"
#include "words/consensus/configured.hpp"

namespace conclave {

namespace {

constexpr std::uint64_t kRetriedLeast = 3;
constexpr double kRetriedPercentLeast = 50;

}  // namespace

RetriedRequests::RetriedRequests(const RunFacts& facts, const FaultTimeline& faults)
    : roster_(facts.roster), faults_(faults) {
  for (const Group& group : roster_.groups()) {
    const Traits& traits = traits_of(ProtocolKind::kName, group.protocol);
    const std::string_view option = traits.retry_timer.option;
    if (!traits.client || option.empty() || group.agents.count == 0) continue;
    const Duration retry = configured_option<Duration>(facts.estimate, group, option).value_or(Duration());
    if (retry > Duration::zero()) clients_[group.agents.first] = {.group = &group, .option = option, .retry = retry};
  }
}

void RetriedRequests::note_drop(const Event& drop) {
  if (is_cut(static_cast<DropReason>(drop.amount))) cut_at_ = drop.time;
}

void RetriedRequests::add(AgentId client, TimeWindow open, Time executed) {
  const auto after = clients_.upper_bound(client);
  if (after == clients_.begin()) return;
  Clients& clients = std::prev(after)->second;
  if (!clients.group->agents.contains(client)) return;

  const Duration latency = open.until - open.from;
  clients.fastest = std::min(clients.fastest, latency);
  clients.latency_ns += static_cast<double>(latency.count());

  const Duration rest = latency % clients.retry;
  if (latency > clients.retry && rest < clients.retry / 4 && executed > open.until - rest && cut_at_ <= open.from)
    clients.candidates.push_back(open);
}

std::vector<Time> RetriedRequests::returns() const {
  std::vector<Time> ends;
  for (const Group& group : roster_.groups())
    for (const AgentId id : group.agents)
      for (const Downtime& downtime : faults_.downtimes(id)) ends.push_back(downtime.window.until);
  std::ranges::sort(ends);
  return ends;
}

std::optional<Advisory> RetriedRequests::note() const {
  for (const auto& [first, clients] : clients_) {
    if (clients.candidates.size() < kRetriedLeast || clients.fastest >= clients.retry) continue;

    const std::vector<Time> ends = returns();
    std::uint64_t retried = 0;
    Duration waited{};
    for (const TimeWindow& open : clients.candidates) {
      const Duration latency = open.until - open.from, rest = latency % clients.retry;
      const auto next_return = std::ranges::upper_bound(ends, open.from);
      if (rest > 2 * clients.fastest || (next_return != ends.end() && *next_return <= open.until)) continue;
      retried++;
      waited += latency - rest;
    }

    const double percent = 100 * static_cast<double>(waited.count()) / clients.latency_ns;
    if (retried < kRetriedLeast || percent < kRetriedPercentLeast) continue;
    const std::string path = timer_path(*clients.group, clients.option);
    return Advisory(
        "costly_timer",
        fmt::format("{} requests waited for `{}` ({}), {} in all, which is {:.0f}% of the sum of all latencies",
                    retried, path, rounded(clients.retry), rounded(waited), percent),
        {{"option", path}, {"requests", retried}, {"waited_ns", waited}});
  }
  return std::nullopt;
}

}  // namespace conclave
