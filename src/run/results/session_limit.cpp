#include "run/results/session_limit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/percentile.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

namespace {

/// The share of the latency from which the wait is reported.
constexpr double kSessionWaitShareLeast = 0.25;

/// False if the group's protocol has no such limit, or if the user has set it.
bool has_one_session_by_default(const GroupSection& group, const NetworkEstimate& estimate) {
  const Value* given = group.protocol.options.find("outstanding");
  const Value* options = estimate.options(group.name, group.protocol.name);
  const Value* derived = options ? options->find("outstanding") : nullptr;
  return (!given || !given->is_scalar()) && derived && derived->is_scalar() && derived->text == "1";
}

/// The share of the latency that the limit explains. Requests also wait in their client behind one that a fault holds
/// up, so only the wait counts that would remain if each request took the median service time.
double session_wait_share(const WorkAccount& account, Time end, AgentRange clients) {
  std::map<AgentId, std::vector<Time>> offers;
  std::vector<Duration> services;
  double latency = 0, wait = 0, usual_wait = 0;
  account.each(end, [&](const WorkUnit& unit) {
    if (!clients.contains(unit.owner) || unit.state != WorkState::completed || unit.started == kNever) return;
    offers[unit.owner].push_back(unit.offered);
    services.push_back(unit.ended - unit.started);
    latency += seconds(unit.ended - unit.offered);
    wait += seconds(unit.started - unit.offered);
  });
  if (wait <= 0) return 0;
  const Duration service = percentile(services, 50);
  for (auto& [client, starts] : offers) {
    std::ranges::sort(starts);
    for (std::size_t i = 1; i < starts.size(); i++) {
      const Time start = std::clamp(starts[i - 1] + service, starts[i], std::max(starts[i], end));
      usual_wait += seconds(start - starts[i]);
      starts[i] = start;
    }
  }
  return std::min(wait, usual_wait) / latency;
}

}  // namespace

std::vector<Advisory> session_limit_notes(const WorkLedger& ledger, const Scenario& scenario,
                                          const NetworkEstimate& estimate) {
  std::vector<Advisory> notes;
  for (std::size_t i = 0; i < scenario.groups.size(); i++) {
    const GroupSection& group = scenario.groups[i];
    if (!group.workload || !has_one_session_by_default(group, estimate)) continue;
    for (const WorkLedger::Entry& entry : ledger.entries()) {
      if (entry.account->kind().role != WorkRole::workload) continue;
      const double share = session_wait_share(*entry.account, ledger.end(), scenario.roster.groups()[i].agents);
      if (share < kSessionWaitShareLeast) continue;
      notes.emplace_back(
          "session_limit",
          fmt::format("{:.0f}% of the latency of `{}` is spent in the client, which by default keeps only 1 request "
                      "open; set `outstanding`, or give the workload a `rate` or `arrivals` for an open loop",
                      100 * share, group.name),
          NamedValues{{"group", group.name}, {"outstanding", std::uint32_t{1}}, {"share", share}});
      break;
    }
  }
  return notes;
}

}  // namespace conclave
