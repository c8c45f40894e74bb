#include "observers/outcomes/consensus/timer_costs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/component.hpp"
#include "core/groups/agent_options.hpp"
#include "core/groups/group_stack.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

/// A protocol can have a timeout of its own for each phase, which is named after it.
std::string option_of_phase(const NetworkEstimate& estimate, const Group& group, AgentId id, const std::string& phase) {
  const std::string own = "timeout_" + phase;
  const Value* options = AgentOptions(estimate, group).of(id, group.protocol);
  return option_in<Duration>(options, own) ? own : std::string(leader_timeout_option(group.protocol));
}

}  // namespace

std::string timer_path(const Group& group, std::string_view option) {
  return fmt::format("agents.{}.{}.{}", group.name, group.protocol, option);
}

TimerCosts::TimerCosts(const RunFacts& facts)
    : roster_(facts.roster), estimate_(facts.estimate), executed_at_(facts.roster) {
  for (const Group& group : roster_.groups())
    if (group.agents.count > 0)
      groups_[group.agents.first] = {.group = &group,
                                     .retry = traits_of(ProtocolKind::kName, group.protocol).retry_timer,
                                     .has_entries = AgentOptions(estimate_, group).differ()};
}

bool TimerCosts::needs_timer_events() const {
  return std::ranges::any_of(groups_, [](const auto& entry) { return !entry.second.retry.option.empty(); });
}

bool TimerCosts::has_retry_timer(AgentId id) const {
  const auto costs = groups_.find(roster_.group_of(id).agents.first);
  return costs != groups_.end() && !costs->second.retry.option.empty();
}

void TimerCosts::observe(const Event& event) {
  GroupCosts* costs = costs_of(event.agent);
  if (!costs || costs->retry.option.empty() || event.copy != 0 || event.amount != costs->retry.name) return;
  const Cost& cost = cost_of(*costs, event.agent, costs->retry.option);
  const bool progressed = event.time - executed_at_[event.agent] < cost.length;
  if (!costs->retry.periodic || !progressed) charge(*costs, event, costs->retry.option);
}

TimerCosts::GroupCosts* TimerCosts::costs_of(AgentId id) {
  if (roster_.is_attacker(id)) return nullptr;
  const auto after = groups_.upper_bound(id);
  if (after == groups_.begin() || !std::prev(after)->second.group->agents.contains(id)) return nullptr;
  return &std::prev(after)->second;
}

void TimerCosts::set_open(bool open, Time now) {
  if (open && !open_) open_since_ = now;
  open_ = open;
}

void TimerCosts::on_emitted(const Event& event) {
  const Record& record = *event.record;
  if (const auto* executed = record.as<Executed>()) {
    GroupCosts* costs = costs_of(event.agent);
    if (!costs) return;
    executed_at_[event.agent] = event.time;
    if (executed->sequence > costs->executed) costs->progressed_at = event.time;
    costs->executed = std::max(costs->executed, executed->sequence);
  } else if (record.as<RequestCompleted>()) {
    if (GroupCosts* costs = costs_of(event.agent)) costs->progressed_at = event.time;
  } else if (const auto* timeout = record.as<PhaseTimedOut>(); timeout && timeout->phase != "fetch") {
    if (GroupCosts* costs = costs_of(event.agent))
      charge(*costs, event, option_of_phase(estimate_, *costs->group, event.agent, timeout->phase));
  }
}

TimerCosts::Cost& TimerCosts::cost_of(GroupCosts& costs, AgentId id, std::string_view option) const {
  if (const auto known = costs.by_option.find(option); known != costs.by_option.end()) return known->second;

  const AgentOptions options(estimate_, *costs.group);
  const std::string path = options.path(id, costs.group->protocol, option);
  const Duration length = option_in<Duration>(options.of(id, costs.group->protocol), option).value_or(Duration{});
  return costs.by_option
      .try_emplace(costs.has_entries ? path : std::string(option), Cost{.path = path, .length = length})
      .first->second;
}

void TimerCosts::charge(GroupCosts& costs, const Event& expiry, std::string_view option) const {
  const Time now = expiry.time;
  Cost& cost = cost_of(costs, expiry.agent, option);
  cost.expiries++;

  const Time stalled_since = std::max(costs.progressed_at, open_since_);
  if (!open_ || now == stalled_since || now - stalled_since < cost.length / 2) return;

  const bool is_first = cost.stalls == 0 || cost.charged_until <= stalled_since;
  if (is_first) {
    cost.stalls++;
    cost.charged_until = stalled_since;
  }

  // The stall can begin before the timer is set. Later expiries follow each other, and may have backed off.
  const Duration most = is_first && cost.length > Duration::zero() ? cost.length : Duration::max();
  cost.waited += std::min(most, now - std::exchange(cost.charged_until, now));
}

nlohmann::ordered_json TimerCosts::value() const {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const auto& [first, costs] : groups_)
    for (const auto& [option, cost] : costs.by_option) {
      if (cost.expiries == 0) continue;
      nlohmann::ordered_json entry{{"option", cost.path}};
      if (cost.length > Duration::zero()) entry["value_ns"] = cost.length.count();
      entry["expiries"] = cost.expiries;
      entry["stalls"] = cost.stalls;
      entry["waited_ns"] = cost.waited.count();
      all.push_back(std::move(entry));
    }
  return all;
}

}  // namespace conclave
