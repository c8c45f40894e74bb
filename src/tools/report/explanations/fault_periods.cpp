#include "tools/report/explanations/fault_periods.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/faults/fault_events.hpp"
#include "core/faults/fault_traits.hpp"
#include "simulator/trace/format/line_fields.hpp"

namespace conclave {

namespace {

std::vector<TimeWindow> merged_periods(std::vector<TimeWindow> periods) {
  std::ranges::sort(periods, {}, &TimeWindow::from);
  std::vector<TimeWindow> merged;
  for (const TimeWindow& period : periods) {
    if (!merged.empty() && period.from <= merged.back().until)
      merged.back().until = std::max(merged.back().until, period.until);
    else
      merged.push_back(period);
  }
  return merged;
}

void count_action(const CausalTrace& trace, const CausalTraceRow& row, TracedEffects& counts) {
  constexpr std::size_t kActionsMax = 3;
  counts.reports++;
  counts.agents.insert(row.agent);

  const std::string action(shown_fault(LineFields::find_text(trace.glance(row), "what")));
  if (counts.actions.size() < kActionsMax || counts.actions.contains(action)) counts.actions[action]++;
}

/// `is_joint` says that the row's outage is one of several that can have caused it.
void count_effect(const CausalTrace& trace, const CausalTraceRow& row, bool is_joint, TracedEffects& counts) {
  if (row.kind == EventKind::emitted) count_action(trace, row, counts);
  auto& lost = is_joint ? counts.lost_jointly : counts.lost;
  lost += row.kind == EventKind::dropped;
  counts.delivered += row.kind == EventKind::delivered;
  counts.duplicates += row.kind == EventKind::delivered && row.copy > 0;
}

/// The leaders that the run has found for an entry of `faults`.
std::vector<std::uint32_t> recorded_leaders(const std::string& entry, const nlohmann::ordered_json& metrics,
                                            const Roster& roster) {
  std::vector<std::uint32_t> leaders;
  if (!metrics.contains("faults")) return leaders;
  for (const nlohmann::ordered_json& fault : metrics.at("faults")) {
    if (fault.value("entry", "") != entry) continue;
    for (const std::string& name : fault.value("leaders", std::vector<std::string>()))
      if (const auto leader = roster.agent_called(name)) leaders.push_back(index(*leader));
  }
  return leaders;
}

/// No event names a `bandwidth` fault, so its messages are found by their ends and their times. `counted` has an
/// element for each fault.
void count_limited_messages(const CausalTrace& trace, const nlohmann::ordered_json& metrics, const KnownFaults& faults,
                            std::span<FaultPeriods> counted) {
  std::map<std::uint32_t, std::set<std::size_t>> limits_of_agent;
  for (const auto& [limit, named] : trace.limited_agents()) {
    if (limit >= faults.size()) continue;  // The folder's scenario has been edited.
    std::set<std::uint32_t>& agents = counted[limit].effects.agents;
    agents.insert(named.begin(), named.end());
    for (const std::uint32_t leader : recorded_leaders(faults[limit].entry, metrics, trace.roster()))
      agents.insert(leader);
    for (const std::uint32_t number : agents) limits_of_agent[number].insert(limit);
  }
  if (limits_of_agent.empty()) return;

  for (const CausalTraceRow& row : trace.rows()) {
    if (row.kind != EventKind::delivered || row.agent == row.peer) continue;
    const std::int64_t sent_ns = trace.rows()[row.cause].time_ns;
    const TimeWindow under_way{Time(Duration(sent_ns)), Time(Duration(row.time_ns))};
    const auto count = [&](std::size_t limit) {
      if (!faults[limit].window.overlaps(under_way)) return;
      TracedEffects& effects = counted[limit].effects;
      effects.limited++;
      effects.slowest_limited_ns = std::max(effects.slowest_limited_ns, row.time_ns - sent_ns);
    };

    const std::set<std::size_t>& at_receiver = limits_of_agent[row.agent];
    for (const std::size_t limit : at_receiver) count(limit);
    for (const std::size_t limit : limits_of_agent[row.peer])
      if (!at_receiver.contains(limit)) count(limit);
  }
}

/// Returns the periods of each fault's effects: from the sending of each affected message to its arrival or loss, or
/// each action of a behaviour. The actions of a disk fault are its beginning and its end. Also counts the effects in
/// `counted`, which has an element for each fault.
std::vector<std::vector<TimeWindow>> fault_effect_periods(const CausalTrace& trace, const KnownFaults& faults,
                                                          std::span<FaultPeriods> counted) {
  std::vector<std::vector<TimeWindow>> effects(faults.size());
  std::map<std::pair<std::size_t, std::uint32_t>, std::size_t> open;  // by fault and agent
  const CausalRows& rows = trace.rows();
  for (std::size_t i = 0; i < rows.size() && faults.size() > 0; i++) {
    if (rows[i].faults.empty() && rows[i].kind != EventKind::dropped && rows[i].kind != EventKind::stopped) continue;
    const CausalTraceRow row = rows[i];
    const Time at{Duration(row.time_ns)};
    const std::vector<std::size_t> sources = faults.sources_of(row);
    const auto is_outage = [&](std::size_t source) { return faults[source].type == ListedFault::Type::outage; };
    const bool has_several_outages = std::ranges::count_if(sources, is_outage) > 1;
    for (const std::size_t source : sources) {
      count_effect(trace, row, has_several_outages && is_outage(source), counted[source].effects);
      std::vector<TimeWindow>& own = effects[source];
      if (row.arrival()) {
        if (faults[source].selective) own.push_back({Time(Duration(rows[row.cause].time_ns)), at});
      } else if (benign_fault(faults[source].name) != BenignFault::storage) {
        own.push_back({at, at});
      } else if (const auto begun = open.extract({source, row.agent})) {
        own[begun.mapped()].until = at;
      } else {
        open[{source, row.agent}] = own.size();
        own.push_back({at, kNever});
      }
    }
  }
  return effects;
}

}  // namespace

std::vector<FaultPeriods> fault_periods(const CausalTrace& trace, const nlohmann::ordered_json& metrics,
                                        const KnownFaults& faults, std::span<const DownPeriod> down) {
  std::vector<FaultPeriods> found;
  for (std::size_t i = 0; i < faults.size(); i++)
    found.push_back({faults[i].what, faults[i].name.empty() ? "outage" : faults[i].name, {}, faults[i].entry});
  found.push_back({"other downtime", "downtime", {}});

  for (const DownPeriod& period : down) {
    std::vector<std::size_t> sources = period.row == CausalTrace::kNone
                                           ? faults.outages().of_agent(period.agent, kStartOfRun)
                                           : faults.sources_of(trace.rows()[period.row]);
    if (sources.empty()) sources.push_back(faults.size());
    for (const std::size_t source : sources) {
      found[source].periods.push_back({Time(Duration(period.from_ns)), Time(Duration(period.until_ns))});
      found[source].effects.stopped += found[source].effects.agents.insert(period.agent).second;
    }
  }

  const std::vector<std::vector<TimeWindow>> effects = fault_effect_periods(trace, faults, found);
  count_limited_messages(trace, metrics, faults, found);
  for (std::size_t i = 0; i < faults.size(); i++) {
    found[i].effects.delivered += trace.omitted_votes(i);

    // Under TCP a link fault drops segments, of which the trace has no event.
    const bool in_force =
        !effects[i].empty() || faults[i].type != ListedFault::Type::behaviour || !trace.names_sources();
    const bool observed = faults[i].selective || benign_fault(faults[i].name) == BenignFault::storage;
    if (found[i].periods.empty() && in_force && nanoseconds(faults[i].window.from) <= trace.end_ns())
      found[i].periods = observed && trace.names_sources() ? effects[i] : std::vector{faults[i].window};
  }

  for (FaultPeriods& one : found) one.periods = merged_periods(std::move(one.periods));
  if (found.back().periods.empty()) found.pop_back();
  return found;
}

}  // namespace conclave
