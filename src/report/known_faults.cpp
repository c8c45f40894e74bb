#include "report/known_faults.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/component.hpp"
#include "core/fault_events.hpp"
#include "core/link_rule.hpp"
#include "scenario/selection.hpp"
#include "trace/line_fields.hpp"

namespace conclave {

void KnownFaults::read_selection(const Value& written, const CausalTrace& trace, Entry& entry) {
  const auto given = [&](std::string_view key) {
    const Value* value = written.is_map() ? written.find(key) : nullptr;
    return value && value->kind != Value::Kind::null ? value : nullptr;
  };
  const auto agents = [&](std::string_view key) {
    Diagnostics errors;  // only the run determines a leader
    const auto chosen = given(key) ? select_agents(*given(key), trace.roster(), errors) : std::vector<AgentRange>();
    return errors.empty() ? chosen : std::vector<AgentRange>();
  };
  entry.selective = given("when") != nullptr;
  if (entry.fault.type == ListedFault::Type::behaviour) {
    for (const AgentRange range : agents("agents")) entry.agents.emplace_back(index(range.first), range.count);
    return;
  }
  entry.senders = agents("senders");
  entry.receivers = agents("receivers");
  // The trace names an envelope after the message inside it.
  if (const Value* kinds = given("kinds"))
    for (const Value& kind : kinds->items)
      if (std::ranges::count(trace.names(), kind.text) > 0) entry.kinds.push_back(kind.text);
  entry.loses = traits_of(LinkKind::kName, entry.fault.name).fault.loses_messages;
  entry.duplicates = given("copies") != nullptr;
  Diagnostics none;
  if (const Value* by = given("by")) entry.least_delay = ParamType<Duration>::read(*by, none).value_or(Duration(1));
}

KnownFaults::KnownFaults(const Value& resolved, const CausalTrace& trace, const nlohmann::ordered_json& cause_test,
                         const std::string& check) {
  for (ListedFault& fault : list_faults(resolved)) entries_.push_back({std::move(fault)});
  if (const Value* written = resolved.is_map() ? resolved.find("faults") : nullptr)
    for (std::size_t i = 0; i < written->items.size(); i++) read_selection(written->items[i], trace, entries_[i]);
  if (!cause_test.contains("checks") || cause_test.at("faults").size() != entries_.size()) return;
  for (std::size_t i = 0; i < entries_.size(); i++)
    entries_[i].agents = cause_test.at("faults")[i].value("agents", entries_[i].agents);
  for (const nlohmann::ordered_json& tested : cause_test.at("checks")) {
    if (tested.at("name") != check) continue;
    const auto listed = [&](const char* role) { return tested.value(role, std::vector<std::size_t>()); };
    const std::vector<std::size_t> necessary = listed("necessary");
    const bool explained = tested.at("result") != "undecided" && listed("sufficient") == necessary;
    for (std::size_t i = 0; i < entries_.size(); i++)
      entries_[i].need = std::ranges::binary_search(necessary, i) ? Need::needed
                         : explained                              ? Need::ruled_out
                                                                  : Need::unknown;
    return;
  }
}

bool KnownFaults::can_produce(const Entry& entry, const CausalTrace& trace, const CausalTraceRow& row) {
  const ListedFault& fault = entry.fault;
  const auto reason = static_cast<DropReason>(row.reason);
  const bool dropped = row.kind == EventKind::dropped && !row.ignored();
  switch (fault.type) {
    case ListedFault::Type::outage:
      return row.kind == EventKind::stopped ||
             (dropped && (reason == DropReason::host_off || reason == DropReason::link_off));
    case ListedFault::Type::link: {
      if (!row.arrival()) return false;
      const TimeWindow in_flight{Time(Duration(trace.rows()[row.cause].time_ns)), Time(Duration(row.time_ns + 1))};
      const bool partitions = fault.name == name(DropReason::partition);
      if (!fault.window.overlaps(in_flight)) return false;
      if (dropped) return reason == (partitions ? DropReason::partition : DropReason::loss);
      return !partitions && row.kind == EventKind::delivered && (row.copy > 0 || row.amount > 0);
    }
    case ListedFault::Type::behaviour: break;
  }
  const auto has_agent = [&](const auto& range) { return row.agent - range.first < range.second; };
  if (!entry.agents.empty() && std::ranges::none_of(entry.agents, has_agent)) return false;
  if (row.ignored()) return fault.window.from <= Time(Duration(row.time_ns));
  return row.kind == EventKind::emitted && trace.subject(row) == FaultInjected::kName &&
         LineFields::find_text(trace.text(row), "behaviour") == fault.name;
}

bool KnownFaults::has_affected(std::size_t position, const CausalTrace& trace, const CausalTraceRow& row) const {
  const Entry& entry = entries_[position];
  const auto includes = [](const std::vector<AgentRange>& ranges, std::uint32_t number) {
    return ranges.empty() ||
           std::ranges::any_of(ranges, [&](AgentRange range) { return range.contains(agent(number)); });
  };
  if (!row.arrival() || !includes(entry.senders, row.peer) || !includes(entry.receivers, row.agent) ||
      (!entry.kinds.empty() && std::ranges::count(entry.kinds, trace.subject(row)) == 0) ||
      !entry.fault.window.contains(Time(Duration(trace.rows()[row.cause].time_ns))))
    return false;
  if (entry.loses) return row.kind == EventKind::dropped && can_produce(entry, trace, row);
  return entry.duplicates ? row.copy > 0 : row.amount >= static_cast<std::uint64_t>(entry.least_delay.count());
}

std::vector<std::size_t> KnownFaults::sources_of(const CausalTrace& trace, const CausalTraceRow& row) const {
  std::vector<std::size_t> sources;
  Time latest = kStartOfRun;
  for (std::size_t i = 0; i < entries_.size(); i++) {
    const Time from = entries_[i].fault.window.from;
    if (from < latest || nanoseconds(from) > row.time_ns || !can_produce(entries_[i], trace, row)) continue;
    if (std::exchange(latest, from) < from) sources.clear();
    sources.push_back(i);
  }
  return sources;
}

KnownFaults::Need KnownFaults::need_of(const CausalTrace& trace, const CausalTraceRow& row) const {
  bool ruled_out = false, unknown = false;
  for (const Entry& entry : entries_) {
    if (!can_produce(entry, trace, row)) continue;
    if (entry.need == Need::needed) return Need::needed;
    (entry.need == Need::ruled_out ? ruled_out : unknown) = true;
  }
  return ruled_out && !unknown ? Need::ruled_out : Need::unknown;
}

bool KnownFaults::is_needed_message(const CausalTrace& trace, const CausalTraceRow& row) const {
  for (std::size_t i = 0; i < entries_.size(); i++) {
    const Entry& entry = entries_[i];
    if (entry.need == Need::needed && entry.selective && entry.fault.type == ListedFault::Type::link &&
        has_affected(i, trace, row))
      return true;
  }
  return false;
}

const ListedFault* KnownFaults::dropped_by(const CausalTrace& trace, const CausalTraceRow& row) const {
  const ListedFault* found = nullptr;
  for (const Entry& entry : entries_) {
    if (row.kind != EventKind::dropped || entry.fault.type != ListedFault::Type::link) continue;
    if (!can_produce(entry, trace, row)) continue;
    if (found) return nullptr;
    found = &entry.fault;
  }
  return found;
}

Time KnownFaults::latest_end(const CausalTrace& trace, const CausalTraceRow& row) const {
  Time end = kStartOfRun;
  for (const Entry& entry : entries_)
    if (entry.fault.window.contains(Time(Duration(row.time_ns))) && can_produce(entry, trace, row))
      end = std::max(end, entry.fault.window.until);
  return end == kStartOfRun ? kNever : end;
}

}  // namespace conclave
