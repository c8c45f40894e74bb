#include "outcomes/consensus/request_summary.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>

#include "core/units.hpp"
#include "outcomes/values.hpp"
#include "words/consensus/commitment.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

OrderedJson summary_or_null(const DurationSummary& summary) {
  return summary.count > 0 ? summary.value() : OrderedJson();
}

}  // namespace

RequestSummary::RequestSummary(const RunFacts& facts)
    : roster_(facts.roster),
      ledger_(facts),
      offers_(facts, ledger_.timeline()),
      account_({.name = "requests",
                .definition = "a request of an honest client, started when the client sends it and completed when the "
                              "client accepts the result; in a closed loop and in the layer `committed` it is offered "
                              "when it is sent",
                .alias = "offered_requests"},
               ledger_.timeline(), [this](Time end, const WorkAccount::Visit& visit) { list_units(end, visit); }) {}

void RequestSummary::observe(const Event& event) {
  const RequestLedger::Change change = ledger_.observe(event);
  if (event.kind != EventKind::requested || change.offered) offers_.observe(event);
  if (event.kind == EventKind::requested && change.offered) served_.add(event.agent, event.message);
  if (event.kind == EventKind::emitted) observe_layer_client(event);
  const auto& request = change.completed;
  if (!request) return;
  completed_.push_back({index(event.agent), request->read, request->name.second, event.time,
                        event.time - request->offered, request->issued.value_or(request->offered) - request->offered});
  worst_ = std::max(worst_, event.time - request->offered);
}

void RequestSummary::observe_layer_client(const Event& event) {
  const Record& record = *event.record;
  if (!record.as<RequestCompleted>() && !record.as<RequestIssued>() && !record.as<MessageCommitted>()) return;
  if (!roster_.truthful(event.agent) || ledger_.open_loop(event.agent) || ledger_.closed_loop(event.agent)) return;
  LayerClient& client = layer_clients_[event.agent];
  if (record.as<RequestCompleted>()) client.freed = event.number;
  if (record.as<RequestIssued>() && client.freed && *client.freed + 1 == event.number) client.waited++;
  if (record.as<MessageCommitted>()) client.commits = true;
}

std::uint64_t RequestSummary::unmeasured_waits() const {
  std::uint64_t count = 0;
  for (const auto& [id, client] : layer_clients_)
    if (client.commits) count += client.waited;
  return count;
}

void RequestSummary::list_units(Time end, const WorkAccount::Visit& visit) const {
  completed_.each([&](std::uint64_t, const Completed& request) {
    visit({.owner = agent(static_cast<std::uint32_t>(request.client)),
           .number = request.number,
           .offered = request.at - request.latency,
           .started = request.at - request.latency + request.wait,
           .ended = request.at,
           .state = WorkState::completed});
  });
  for (const auto& [name, request] : ledger_.incomplete()) {
    const WorkUnit unit{.owner = name.first,
                        .number = name.second,
                        .offered = request.offered,
                        .started = request.issued.value_or(kNever),
                        .taken_up = request.issued || offers_.taken_up(name.first, name.second)};
    // A closed loop always has requests in flight. They are open work only if it has stalled.
    const bool in_flight =
        !completed_.empty() && ledger_.closed_loop(name.first) && end - request.offered <= 2 * worst_;
    if (!in_flight || lost_by_owner(unit, timeline(), end)) visit(unit);
  }
  for (const AgentId id : AgentRange{agent(0), roster_.size()})
    if (roster_.truthful(id) && ledger_.open_loop(id)) offers_.each_unserved(id, served_, 1, end, visit);
}

DurationSummary RequestSummary::latency_of(bool reads) const {
  std::vector<Duration> chosen;
  chosen.reserve(completed_.size());
  completed_.each([&](std::uint64_t, const Completed& request) {
    if ((request.read != 0) == reads) chosen.push_back(request.latency);
  });
  return DurationSummary(std::move(chosen));
}

/// Null while no request has completed.
OrderedJson RequestSummary::settled_json(Time end) const {
  if (completed_.empty()) return {};
  const Time first = account_.period(end).from, last = completed_.get(completed_.size() - 1)->at;
  const Time middle = first + (last - first) / 2;
  std::vector<Duration> took;
  completed_.each([&](std::uint64_t, const Completed& request) {
    if (request.at > middle) took.push_back(request.latency);
  });
  if (took.empty()) return {};
  const DurationSummary latency(std::move(took));
  const double per_second = static_cast<double>(latency.count) / seconds(last - middle);
  return {{"from_ns", nanoseconds(middle)},
          {"until_ns", nanoseconds(last)},
          {"requests", latency.count},
          {"per_second", std::round(per_second * 10) / 10},
          {"latency_ns", latency.value()}};
}

void RequestSummary::add_figures(OrderedJson& out, Time end) const {
  const DurationSummary reads = latency_of(true);
  out["request_latency_ns"] = summary_or_null(account_.latency(end));
  out["reads_completed"] = reads.count;
  out["read_latency_ns"] = summary_or_null(reads);
  out["write_latency_ns"] = summary_or_null(latency_of(false));
  out["client_wait_ns"] = summary_or_null(account_.summary(WorkSpan::wait, end));
  out["client_waits_unmeasured"] = unmeasured_waits();
  out["requests_settled"] = settled_json(end);
}

std::string RequestSummary::latency_text(Time end) const {
  if (completed_.empty()) return {};
  const DurationSummary all = account_.latency(end), reads = latency_of(true);
  const Duration longest_wait = account_.summary(WorkSpan::wait, end).max;
  std::string text = fmt::format("request latency {} median, {} worst", rounded(all.p50), rounded(all.max));
  if (longest_wait >= std::chrono::milliseconds(1))
    text += fmt::format(", including up to {} in the client", rounded(longest_wait));
  else if (ledger_.has_closed_loop())
    text += ", in a closed loop";
  if (reads.count > 0) text += fmt::format(" · read latency {} median", rounded(reads.p50));
  if (reads.count > 0 && reads.count < all.count)
    text += fmt::format(" · write latency {} median", rounded(latency_of(false).p50));
  if (const std::uint64_t waits = unmeasured_waits(); waits > 0)
    text += fmt::format(" · this leaves out the wait of {} requests in `committed` (`outstanding`)", waits);
  return text;
}

std::vector<std::string> RequestSummary::causes(Time end) const {
  std::vector<std::string> causes;
  const WorkCount all = account_.count(end);
  if (all.failed > 0)
    causes.push_back(fmt::format("{} of {} requests were lost because their client was down", all.failed, all.offered));

  std::uint64_t waited = 0, waiting = 0;
  Duration longest{};
  account_.each(end, [&](const WorkUnit& request) {
    if (request.state == WorkState::completed) {
      waited += request.started - request.offered > request.ended - request.started;  // the larger part of its latency
      longest = std::max(longest, request.started - request.offered);
    } else if (request.state == WorkState::open && request.taken_up && request.started == kNever) {
      waiting++;
      longest = std::max(longest, end - request.offered);
    }
  });
  if (waited + waiting > 0)
    causes.push_back(fmt::format("{} of {} requests queued in their client for up to {}{} (`outstanding`, `every`)",
                                 waited + waiting, all.offered, rounded(longest),
                                 waiting > 0 ? fmt::format(", and {} of them were never issued", waiting) : ""));
  return causes;
}

}  // namespace conclave
