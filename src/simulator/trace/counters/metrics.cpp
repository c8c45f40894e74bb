#include "simulator/trace/counters/metrics.hpp"

#include <nlohmann/json.hpp>
#include <numeric>
#include <string>
#include <utility>

#include "core/messages/bundled_messages.hpp"
#include "core/statistics/percentile.hpp"
#include "simulator/trace/counters/usage_history.hpp"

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
  return {{"link", use.link}, {"mean", use.mean}, {"peak", use.peak}, {"waited_ns", use.waited.count()}};
}

nlohmann::ordered_json value_of(const HostEnergy& use) {
  return {{"host", use.host}, {"joules", use.joules}};
}

nlohmann::ordered_json time_if_measured(bool is_measured, Duration time) {
  return is_measured ? nlohmann::ordered_json(time.count()) : nlohmann::ordered_json();
}

nlohmann::ordered_json value_of(const DurationHistogram& latency) {
  const auto figure = [&latency](Duration time) { return time_if_measured(latency.count() > 0, time); };
  nlohmann::ordered_json figures{{"count", latency.count()},
                                 {"min", figure(latency.least())},
                                 {"mean", figure(latency.mean())},
                                 {"p50", figure(latency.percentile(50))},
                                 {"p90", figure(latency.percentile(90))},
                                 {"p99", figure(latency.percentile(99))},
                                 {"max", figure(latency.most())},
                                 {"quantiles_within", DurationHistogram::kWithin}};
  return with_histogram(std::move(figures), latency.recorded_text());
}

template <class Use>
nlohmann::ordered_json list(const std::vector<Use>& uses) {
  auto out = nlohmann::ordered_json::array();
  for (const Use& use : uses) out.push_back(value_of(use));
  return out;
}

}  // namespace

void Metrics::count_enclosed(const Record& envelope, std::uint64_t copies) {
  if (is_content(envelope)) return;
  for_each_content(envelope, [&](const Record& content) { enclosed_by_kind.add(*content.type, copies); });
}

void Metrics::drop_unsent(std::uint64_t copies) {
  messages_dropped[static_cast<std::size_t>(DropReason::host_off)] += copies;
  messages_dropped_unsent += copies;
}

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
  protocol_timers_fired += other.protocol_timers_fired;
  requests += other.requests;
  computations += other.computations;
  transfers += other.transfers;
  transfers_begun += other.transfers_begun;
  messages_to_self += other.messages_to_self;
  messages_to_crashed += other.messages_to_crashed;
  sent_by_kind.merge(other.sent_by_kind);
  enclosed_by_kind.merge(other.enclosed_by_kind);
  last_passive_event = std::max(last_passive_event, other.last_passive_event);
  latency.merge(other.latency);
  if (other.tcp) (tcp ? *tcp : tcp.emplace()).merge(*other.tcp);
}

nlohmann::ordered_json Metrics::value() const {
  nlohmann::ordered_json reasons;
  for (std::size_t i = 0; i < messages_dropped.size(); i++)
    reasons[std::string(name(static_cast<DropReason>(i)))] = messages_dropped[i];
  const bool has_arrivals = messages_delivered > 0 || waited_to_come_in > Duration::zero();
  nlohmann::ordered_json all = {{"messages_sent", messages_sent},
                                {"messages_delivered", messages_delivered},
                                {"messages_duplicated", messages_duplicated},
                                {"messages_dropped", dropped()},
                                {"messages_dropped_by_reason", std::move(reasons)},
                                {"messages_dropped_unsent", messages_dropped_unsent},
                                {"messages_by_kind", sent_by_kind.by_name()},
                                {"enclosed_by_kind", enclosed_by_kind.by_name()},
                                {"bytes_sent", bytes_sent},
                                {"timers_fired", timers_fired},
                                {"requests", requests},
                                {"computations", computations},
                                {"transfers", transfers},
                                {"latency_ns", value_of(latency)},
                                {"waited_ns",
                                 {{"to_leave", time_if_measured(messages_sent > 0, waited_to_leave)},
                                  {"to_come_in", time_if_measured(has_arrivals, waited_to_come_in)},
                                  {"to_be_handled", waited_to_be_handled.count()}}},
                                {"hosts", list(hosts)},
                                {"links", list(links)}};
  all["period"] = {
      {"from_ns", nanoseconds(period.from)}, {"until_ns", nanoseconds(period.until)}, {"estimated", period_estimated}};
  all["messages_to_crashed"] = messages_to_crashed;
  all["messages_to_self"] = messages_to_self;
  if (!energy.empty()) all["energy"] = {{"joules", total_joules(energy)}, {"hosts", list(energy)}};
  if (tcp) all["tcp"] = tcp->value();
  return all;
}

}  // namespace conclave
