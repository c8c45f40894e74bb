// The queues that the flows of a run cause. As in network calculus, the longest queue at a resource is the most by
// which the work that arrives in a window exceeds that window.
//
// Only the first request of each sender counts. Later ones are timed by measurements, and an overload would otherwise
// give a queue without a bound, which no timer suits.

#include "core/estimates/flow_queues.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>
#include <vector>

#include "core/estimates/message_flows.hpp"
#include "core/estimates/remembering_estimate.hpp"
#include "core/roster.hpp"

namespace conclave {

namespace {

/// The work that one flow causes.
class FlowWork {
 public:
  FlowWork(MessageFlow flow, const NetworkEstimate& estimate)
      : flow_(std::move(flow)),
        path_(estimate.between(flow_.senders, flow_.receivers)),
        message_(enveloped_payload(flow_.payload_bytes)),
        peers_(flow_.senders == flow_.receivers ? std::max(flow_.receivers.count, 2U) - 1 : flow_.receivers.count),
        senders_per_receiver_(flow_.senders == flow_.receivers ? peers_ : flow_.senders.count) {
    // Each sender has a connection of its own, so the limit of one does not make the others wait.
    path_.connection = {0};
    receiving_ = path_.fan_in(message_, 2) - path_.fan_in(message_, 1);

    const Bandwidth shared{path_.shared.each_sender.bits_per_second * flow_.senders.count};
    sharing_ = AgentsEstimate{.bandwidth = shared}.transmission(message_.bytes * copies());

    // If the workload is periodic, a queue that outlasts its period shows that the messages have several receivers.
    const bool is_periodic = path_.senders.requests > path_.senders.count;
    if (flow_.addressing == Addressing::unknown && is_periodic && receiving_ > Duration::zero())
      senders_per_receiver_ =
          std::min(senders_per_receiver_, static_cast<std::uint64_t>(path_.senders.every / receiving_) + 1);
  }

  /// The time for which one message occupies its receiver's link or processor.
  Duration receiving() const { return receiving_; }
  std::uint64_t burst() const { return flow_.burst; }

  /// The time that the busiest receiver needs for one message of each request in this window.
  Duration at_receiver(Duration window) const { return time_to_receive(requests(window), senders_per_receiver_); }
  /// Like at_receiver(), but for all messages of those requests.
  Duration bursts_at_receiver(Duration window) const {
    return time_to_receive(requests(window) * flow_.burst, senders_per_receiver_ * flow_.burst);
  }
  Duration on_shared_links(Duration window) const { return repeated(sharing_, requests(window)); }

  /// The time for which the last copy of one request, or its acknowledgement, waits behind the others.
  Duration fan_out(bool has_burst) const {
    const std::uint64_t messages = copies() * (has_burst ? flow_.burst : 1);
    const PathEstimate back = path_.reversed();
    return std::max(path_.broadcast(message_, messages) - path_.message(message_),
                    back.fan_in({}, copies()) - back.message());
  }

 private:
  std::uint64_t copies() const { return flow_.addressing == Addressing::all ? peers_ : 1; }

  std::uint64_t requests(Duration window) const {
    const std::uint64_t senders = flow_.senders.count;
    return flow_.most_within ? std::min(flow_.most_within(window), senders) : senders;
  }

  /// Of messages that are spread, the busiest receiver gets the mean and three standard deviations.
  Duration time_to_receive(std::uint64_t messages, std::uint64_t most) const {
    if (flow_.addressing == Addressing::spread) {
      const double mean = static_cast<double>(messages) / std::max(flow_.receivers.count, 1U);
      most = std::min(most, static_cast<std::uint64_t>(std::ceil(mean + 3 * std::sqrt(mean))));
    }
    return repeated(receiving_, std::min(messages, most));
  }

  MessageFlow flow_;
  PathEstimate path_;
  MessageEstimate message_;
  std::uint64_t peers_;  ///< The receivers that one sender has.
  std::uint64_t senders_per_receiver_;
  Duration receiving_{};
  Duration sharing_{};  ///< The time for which the copies of one message occupy the shared links.
};

using WorkInWindow = Duration (FlowWork::*)(Duration window) const;

Duration total_work(const std::vector<FlowWork>& flows, WorkInWindow work, Duration window) {
  Duration total{};
  for (const FlowWork& flow : flows) total = std::min(total + (flow.*work)(window), kLongestDuration);
  return total;
}

Duration longest_flow_queue(const std::vector<FlowWork>& flows, WorkInWindow work) {
  constexpr Duration kShortestWindow = std::chrono::milliseconds(1);
  Duration longest = total_work(flows, work, Duration::zero());

  // Once a window is as long as its work, the resource has been idle, so no longer window has a longer queue.
  for (Duration window = kShortestWindow; window < kLongestDuration; window += window / 2) {
    const Duration excess = total_work(flows, work, window) - window;
    if (excess <= Duration::zero()) break;
    longest = std::max(longest, excess);
  }
  return longest;
}

/// Raises `queues` to those of flows that have the same receivers.
void add_flow_queues(const std::vector<FlowWork>& flows, FlowQueues& queues) {
  // A message does not wait for itself.
  const Duration own = std::ranges::max(flows, {}, &FlowWork::receiving).receiving();
  const Duration shared = longest_flow_queue(flows, &FlowWork::on_shared_links);

  queues.shared = std::max(queues.shared, shared);
  queues.usual = std::max({queues.usual, longest_flow_queue(flows, &FlowWork::at_receiver) - own, shared});
  queues.bursts = std::max(queues.bursts, longest_flow_queue(flows, &FlowWork::bursts_at_receiver) - own);
  queues.probes = std::max(queues.probes, total_work(flows, &FlowWork::at_receiver, kLongestDuration) - own);

  for (const FlowWork& flow : flows) {
    queues.usual = std::max(queues.usual, flow.fan_out(/*has_burst=*/false));
    queues.bursts = std::max({queues.bursts, flow.fan_out(/*has_burst=*/true), repeated(shared, flow.burst())});
  }
}

FlowQueues compute_flow_queues(const Deployment& deployment) {
  FlowQueues queues;
  std::map<std::pair<AgentId, std::uint32_t>, std::vector<FlowWork>> by_receivers;
  for (const MessageFlow& flow : message_flows(deployment)) {
    by_receivers[{flow.receivers.first, flow.receivers.count}].emplace_back(flow, deployment.estimate.unheld());
    queues.payload_bytes = std::max(queues.payload_bytes, flow.payload_bytes);
  }

  for (const auto& [receivers, flows] : by_receivers) add_flow_queues(flows, queues);
  return queues;
}

}  // namespace

MessageEstimate enveloped_payload(std::uint64_t payload_bytes) {
  // The envelopes of the layers have about this size, and so has a vote.
  constexpr std::uint64_t kEnvelopeBytes = 128;
  return {.bytes = payload_bytes + kEnvelopeBytes, .signatures = 1};
}

FlowQueues flow_queues(const Roster& roster, const NetworkEstimate& estimate) {
  const Group& first = roster.groups().front();
  const Deployment any{.roster = roster, .group = first, .self = first.agents.first, .estimate = estimate};
  return *remembered(estimate, first, [&] { return compute_flow_queues(any); });
}

}  // namespace conclave
