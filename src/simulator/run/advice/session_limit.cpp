#include "simulator/run/advice/session_limit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/statistics/percentile.hpp"
#include "simulator/scenario/scenario.hpp"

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

/// The completed requests of one group of clients.
class SessionWaits {
 public:
  void add(const WorkUnit& unit) {
    offers_[unit.owner].push_back(unit.offered);
    services_.push_back(unit.ended - unit.started);
    latency_ += seconds(unit.ended - unit.offered);
    wait_ += seconds(unit.started - unit.offered);
  }

  /// The share of the latency that the limit explains. Requests also wait in their client behind one that a fault holds
  /// up, so only the wait counts that would remain if each request took the median service time. Call it once.
  double take_share(Time end) {
    if (wait_ <= 0) return 0;

    const Duration service = percentile(services_, 50);
    double usual_wait = 0;
    for (auto& [client, starts] : offers_) {
      std::ranges::sort(starts);
      for (std::size_t i = 1; i < starts.size(); i++) {
        const Time start = std::clamp(starts[i - 1] + service, starts[i], std::max(starts[i], end));
        usual_wait += seconds(start - starts[i]);
        starts[i] = start;
      }
    }
    return std::min(wait_, usual_wait) / latency_;
  }

 private:
  std::map<AgentId, std::vector<Time>> offers_;
  std::vector<Duration> services_;
  double latency_ = 0, wait_ = 0;
};

/// Returns the waits for the position of each group that has the limit, and within it for each entry of the ledger.
std::map<std::size_t, std::vector<SessionWaits>> session_waits(const WorkLedger& ledger, const Scenario& scenario,
                                                               const NetworkEstimate& estimate) {
  std::map<std::size_t, std::vector<SessionWaits>> waits;
  for (std::size_t i = 0; i < scenario.groups.size(); i++)
    if (scenario.groups[i].workload && has_one_session_by_default(scenario.groups[i], estimate))
      waits[i].resize(ledger.entries().size());

  const Roster& roster = scenario.roster;
  for (std::size_t i = 0; i < ledger.entries().size() && !waits.empty(); i++) {
    const WorkAccount& account = *ledger.entries()[i].account;
    if (account.kind().role != WorkRole::workload) continue;
    account.each(ledger.end(), [&](const WorkUnit& unit) {
      if (index(unit.owner) >= roster.size() || unit.state != WorkState::completed || unit.started == kNever) return;
      const auto own = waits.find(static_cast<std::size_t>(&roster.group_of(unit.owner) - roster.groups().data()));
      if (own != waits.end()) own->second[i].add(unit);
    });
  }
  return waits;
}

}  // namespace

std::vector<Advisory> session_limit_notes(const WorkLedger& ledger, const Scenario& scenario,
                                          const NetworkEstimate& estimate) {
  std::vector<Advisory> notes;
  for (auto& [position, by_entry] : session_waits(ledger, scenario, estimate)) {
    const GroupSection& group = scenario.groups[position];
    for (SessionWaits& waits : by_entry) {
      const double share = waits.take_share(ledger.end());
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
