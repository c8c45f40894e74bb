#include "tools/report/explanations/known_faults.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

namespace conclave {

KnownFaults::KnownFaults(const Value& resolved, const nlohmann::ordered_json& cause_test, const std::string& check) {
  for (ListedFault& fault : list_faults(resolved)) entries_.push_back({std::move(fault)});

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

std::vector<std::size_t> KnownFaults::sources_of(const CausalTraceRow& row) const {
  std::vector<std::size_t> sources(row.faults.begin(), row.faults.end());
  std::erase_if(sources, [&](std::size_t source) { return source >= size(); });

  const auto reason = static_cast<DropReason>(row.reason);
  const bool off = row.kind == EventKind::dropped && (reason == DropReason::host_off || reason == DropReason::link_off);
  const Time at{Duration(row.time_ns)};
  for (std::size_t i = size(); i-- > 0 && (*this)[i].type == ListedFault::Type::outage;) {
    const TimeWindow window = (*this)[i].window;
    if (off ? window.contains(at) : row.kind == EventKind::stopped && window.from == at) sources.push_back(i);
  }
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
