#include "trace/counters/metrics.hpp"

#include <nlohmann/json.hpp>
#include <numeric>
#include <string>
#include <utility>

#include "trace/counters/usage_history.hpp"

namespace conclave {

namespace {

nlohmann::ordered_json value_of(const HostUse& use) {
  return {{"host", use.host},
          {"agents", use.agents},
          {"sending", use.sending},
          {"receiving", use.receiving},
          {"handling", use.handling},
          {"computing", use.computing},
          {"waited_ns", use.waited.count()},
          {"computing_ns", use.computed.count()}};
}

nlohmann::ordered_json value_of(const TrunkUse& use) {
  return {{"link", use.link}, {"mean", use.mean}, {"peak", use.peak}};
}

nlohmann::ordered_json value_of(const HostEnergy& use) {
  return {{"host", use.host}, {"joules", use.joules}};
}

template <class Use>
nlohmann::ordered_json list(const std::vector<Use>& uses) {
  auto out = nlohmann::ordered_json::array();
  for (const Use& use : uses) out.push_back(value_of(use));
  return out;
}

}  // namespace

std::uint64_t Metrics::dropped() const {
  return std::accumulate(messages_dropped.begin(), messages_dropped.end(), std::uint64_t{0});
}

void Metrics::merge(const Metrics& other) {
  messages_sent += other.messages_sent;
  messages_delivered += other.messages_delivered;
  messages_duplicated += other.messages_duplicated;
  for (std::size_t i = 0; i < messages_dropped.size(); i++) messages_dropped[i] += other.messages_dropped[i];
  bytes_sent += other.bytes_sent;
  timers_fired += other.timers_fired;
  requests += other.requests;
  computations += other.computations;
  transfers += other.transfers;
  messages_to_self += other.messages_to_self;
  messages_to_crashed += other.messages_to_crashed;
  sent_by_kind.merge(other.sent_by_kind);
  latency.merge(other.latency);
  if (other.tcp) (tcp ? *tcp : tcp.emplace()).merge(*other.tcp);
}

nlohmann::ordered_json Metrics::value() const {
  nlohmann::ordered_json reasons;
  for (std::size_t i = 0; i < messages_dropped.size(); i++)
    if (messages_dropped[i] > 0 || static_cast<DropReason>(i) != DropReason::range)
      reasons[std::string(name(static_cast<DropReason>(i)))] = messages_dropped[i];
  nlohmann::ordered_json all = {{"messages_sent", messages_sent},
                                {"messages_delivered", messages_delivered},
                                {"messages_duplicated", messages_duplicated},
                                {"messages_dropped", dropped()},
                                {"messages_dropped_by_reason", std::move(reasons)},
                                {"messages_by_kind", sent_by_kind.by_name()},
                                {"bytes_sent", bytes_sent},
                                {"timers_fired", timers_fired},
                                {"requests", requests},
                                {"computations", computations},
                                {"transfers", transfers},
                                {"latency_ns",
                                 {{"count", latency.count()},
                                  {"min", latency.least().count()},
                                  {"mean", latency.mean().count()},
                                  {"p50", latency.percentile(50).count()},
                                  {"p90", latency.percentile(90).count()},
                                  {"p99", latency.percentile(99).count()},
                                  {"max", latency.most().count()},
                                  {"quantiles_within", DurationHistogram::kWithin}}},
                                {"waited_ns",
                                 {{"to_leave", waited_to_leave.count()},
                                  {"to_come_in", waited_to_come_in.count()},
                                  {"to_be_handled", waited_to_be_handled.count()}}},
                                {"hosts", list(hosts)},
                                {"links", list(links)}};
  all["period"] = {
      {"from_ns", nanoseconds(period.from)}, {"until_ns", nanoseconds(period.until)}, {"estimated", period_estimated}};
  if (messages_to_crashed > 0) all["messages_to_crashed"] = messages_to_crashed;
  if (messages_to_self > 0) all["messages_to_self"] = messages_to_self;
  if (!energy.empty()) all["energy"] = {{"joules", total_joules(energy)}, {"hosts", list(energy)}};
  if (tcp) all["tcp"] = tcp->value();
  return all;
}

}  // namespace conclave
