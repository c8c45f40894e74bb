#include "observers/checkers/consensus/request_history.hpp"

#include "observe/fault_timeline.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {

void RequestHistory::observe(const Event& event) {
  observed_++;
  if (!scope_.covers(event.agent)) return;

  if (const auto* executed = event.record->as<Executed>()) {
    on_executed(event, *executed);
  } else if (const auto* issued = event.record->as<RequestIssued>()) {
    Client& client = clients_[event.agent];
    Issue& issue = *client.issues.insert(issued->request, {.first_at = event.time}).first;
    issue = {.first_at = issue.first_at,
             .at = PackedPlace(event),
             .read_only = issued->read_only,
             .has_previous = client.last_completed.has_value(),
             .previous = client.last_completed.value_or(0)};
  } else if (const auto* completed = event.record->as<RequestCompleted>()) {
    Client& client = clients_[event.agent];
    client.last_completed = completed->request;
    const bool is_first = client.first_completions.insert(completed->request, completions_.size()).second;

    const ShortDigest result(completed->result);
    const std::optional<Execution> first = client.executions.get(completed->request);
    completions_.push_back({.at = PackedPlace(event),
                            .request = completed->request,
                            .order = observed_,
                            .result = result,
                            .issue = client.issues.get(completed->request).value_or(Issue()),
                            .is_first = is_first,
                            .was_executed = first && first->result == result});
  } else if (event.record->as<FaultInjected>() && (FaultTimeline::loses_state(event) || recovers_from_disk(event))) {
    replicas_[event.agent] = {};
  }
}

void RequestHistory::on_executed(const Event& event, const Executed& executed) {
  LastExecution& last = replicas_[event.agent];
  last = {executed.sequence, last.slot == executed.sequence ? last.position + 1 : 0};

  PackedTable<Execution>& firsts = clients_[executed.client].executions;
  const ShortDigest result(executed.result);
  const Execution* const first = firsts.find(executed.request);
  if (first && first->result == result) return;

  const Execution seen{.at = PackedPlace(event),
                       .order = observed_,
                       .slot = last.slot,
                       .position = last.position,
                       .value = ShortDigest(executed.digest),
                       .result = result};
  if (firsts.insert(executed.request, seen).second) return;
  const Name request{executed.client, executed.request};
  if (!execution(request, seen.result)) other_results_.emplace(request, seen);
}

std::vector<RequestHistory::Execution> RequestHistory::executions(const Name& request) const {
  const auto client = clients_.find(request.first);
  const auto first = client == clients_.end() ? std::nullopt : client->second.executions.get(request.second);
  if (!first) return {};
  std::vector<Execution> all{*first};
  for (auto [other, end] = other_results_.equal_range(request); other != end; ++other) all.push_back(other->second);
  return all;
}

std::optional<RequestHistory::Execution> RequestHistory::execution(const Name& request,
                                                                   const ShortDigest& result) const {
  for (const Execution& each : executions(request))
    if (each.result == result) return each;
  return std::nullopt;
}

}  // namespace conclave
