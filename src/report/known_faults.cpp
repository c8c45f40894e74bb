#include "report/known_faults.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/fault_events.hpp"
#include "trace/line_fields.hpp"

namespace conclave {

KnownFaults::KnownFaults(const Value& resolved, const nlohmann::ordered_json& cause_test, const std::string& check) {
  for (ListedFault& fault : list_faults(resolved)) entries_.push_back({std::move(fault)});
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
