#include "tools/report/explanations/known_faults.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

namespace conclave {

namespace {

/// For a trace that does not list the agents of its outages: those that stop at this time, or do not start at it.
std::vector<std::uint32_t> agents_stopped_at(const CausalTrace& trace, Time time) {
  if (time == kStartOfRun) return trace.agents_off_at_start();
  std::vector<std::uint32_t> stopped;
  for (const std::uint32_t position : trace.process_faults())
    if (const CausalTraceRow row = trace.rows()[position];
        row.kind == EventKind::stopped && row.time_ns == nanoseconds(time))
      stopped.push_back(row.agent);
  return stopped;
}

}  // namespace

KnownFaults::KnownFaults(const CausalTrace& trace, const Value& resolved, const nlohmann::ordered_json& cause_test,
                         const std::string& check) {
  for (ListedFault& fault : list_faults(resolved)) entries_.push_back({std::move(fault)});
  add_outages(trace, resolved);

  if (!cause_test.contains("checks") || cause_test.at("faults").size() != entries_.size()) return;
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

void KnownFaults::add_outages(const CausalTrace& trace, const Value& resolved) {
  const Value* listed = resolved.is_map() ? resolved.find("outages") : nullptr;
  if (!listed) return;

  const std::size_t count = listed->items.size();
  for (std::size_t i = 0; i < count; i++) {
    const Value* host = listed->items[i].is_map() ? listed->items[i].find("host") : nullptr;
    const std::size_t position = size() - count + i;
    OutageSources::Outage outage{position, (*this)[position].window, host && host->is_scalar()};
    if (trace.outage_agents().size() == count) {
      outage.agents = trace.outage_agents()[i];
    } else if (outage.is_of_host) {
      outage.agents = agents_stopped_at(trace, outage.window.from);
    }
    outages_.add(std::move(outage));
  }
}

std::vector<std::size_t> KnownFaults::sources_of(const CausalTraceRow& row) const {
  std::vector<std::size_t> sources(row.faults.begin(), row.faults.end());
  std::erase_if(sources, [&](std::size_t source) { return source >= size(); });
  for (const std::size_t outage : outages_.of_row(row)) sources.push_back(outage);
  return sources;
}

KnownFaults::Need KnownFaults::need_of(const CausalTraceRow& row) const {
  std::optional<Need> need;
  for (const std::size_t source : sources_of(row))
    need = std::max(need.value_or(Need::ruled_out), entries_[source].need);
  return need.value_or(Need::unknown);
}

bool KnownFaults::is_needed_message(const CausalTraceRow& row) const {
  return std::ranges::any_of(sources_of(row), [&](std::size_t source) {
    const auto& [fault, need] = entries_[source];
    return need == Need::needed && fault.selective && fault.type == ListedFault::Type::link;
  });
}

const ListedFault* KnownFaults::dropped_by(const CausalTraceRow& row) const {
  const std::vector<std::size_t> sources = sources_of(row);
  const ListedFault* fault = row.kind == EventKind::dropped && sources.size() == 1 ? &(*this)[sources[0]] : nullptr;
  return fault && fault->type == ListedFault::Type::link ? fault : nullptr;
}

Time KnownFaults::planned_end(const CausalTraceRow& row) const {
  const std::vector<std::size_t> sources = sources_of(row);
  return sources.empty() ? kNever : (*this)[sources.front()].window.until;
}

}  // namespace conclave
