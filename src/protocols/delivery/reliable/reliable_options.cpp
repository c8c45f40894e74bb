#include "protocols/delivery/reliable/reliable_options.hpp"

#include <algorithm>

#include "core/estimates/message_flows.hpp"
#include "core/groups/group_stack.hpp"
#include "core/roster.hpp"
#include "core/units.hpp"
#include "protocols/delivery/detail/inner_order.hpp"
#include "protocols/delivery/layer_estimate.hpp"
#include "protocols/delivery/reliable/stated_schedule.hpp"
#include "protocols/delivery/stack_checks.hpp"

namespace conclave {
namespace {

/// The default minimum of an adaptive timer, as in Linux TCP.
constexpr Duration kDefaultMinimumTimeout = std::chrono::milliseconds(200);
/// The longest first timeout for which a burst is the only reason.
constexpr Duration kBurstTimeoutMax = std::chrono::seconds(10);
/// Workload messages that may be queued ahead of an acknowledgement at moderate load.
constexpr std::uint64_t kQueuedMessages = 4;

/// A durable receiver acknowledges after the sync in progress and its own.
Duration receipt_sync_time(const Deployment& deployment) {
  Duration longest{};
  for (const Group& group : deployment.roster.groups())
    if (DeliveryPolicy::of(deployment.estimate, group).durable)
      longest = std::max(longest, deployment.estimate.of(group.agents).sync);
  return repeated(longest, 2);
}

/// Switches off the defaults that would alter a stated schedule.
void derive_exact_schedule(ReliableOptions& options, const Derivation& derivation) {
  const auto given = [&derivation](std::string_view option) { return derivation.given(option); };
  if (!states_schedule(options, given)) return;

  if (!given("jitter")) options.jitter = BackoffJitter::none;
  if (!given("congestion_control") && !given("pace") && !given("window_bytes")) options.congestion_control = false;

  if (!given("factor")) return;
  // Liveness bounds are multiples of `cap`, so it is no longer than the schedule needs.
  constexpr Duration kFiniteScheduleCap = std::chrono::hours(100), kEndlessScheduleCap = std::chrono::hours(1);
  const Duration limit = options.deadline.value_or(given("attempts") ? kFiniteScheduleCap : kEndlessScheduleCap);
  derivation.at_least("cap", options.cap,
                      scheduled_wait(options, given("attempts") ? options.attempts : UINT32_MAX, limit));
}

/// The default of `attempts` must not give a message up before its stated deadline.
void derive_attempts(ReliableOptions& options, const Derivation& derivation) {
  if (!options.deadline || derivation.given("attempts")) return;
  constexpr std::int64_t kJitterMargin = 4, kAttemptsMax = 1'000'000'000;
  const Duration first =
      options.timer == RetryTimer::fixed ? options.timeout : std::min(options.timeout, options.least);
  const std::int64_t needed = *options.deadline / std::min(first, options.cap) * kJitterMargin;
  options.attempts = static_cast<std::uint32_t>(std::clamp<std::int64_t>(needed, options.attempts, kAttemptsMax));
}

/// A retransmission should wait until an acknowledgement could have arrived. So `timeout` allows for two round trips to
/// the farthest agent, with the longest queue that the offered messages cause, and for the `syncs` of a durable
/// receiver.
void derive_timeouts(ReliableOptions& options, const LayerEstimate& estimate, Duration syncs, Derivation& derivation) {
  const bool timeout_given = derivation.given("timeout");
  if (timeout_given && !derivation.given("timer")) options.timer = RetryTimer::fixed;

  const Duration loaded = repeated(estimate.round_trip_behind(kQueuedMessages) + syncs, 2) + estimate.path().repair();
  const Duration initial = std::max(loaded, repeated(estimate.round_trip_after(estimate.queues().usual) + syncs, 2));
  const bool fixed = options.timer == RetryTimer::fixed;
  if (!fixed) {
    // The first measurement corrects a timeout that is too short.
    derivation.at_least("timeout", options.timeout, initial);
  } else if (options.jitter == BackoffJitter::equal) {
    derivation.at_least(
        "timeout", options.timeout, initial, repeated(estimate.round_trip(), 2),
        "`jitter` can halve the wait, and messages are retransmitted if it is shorter than a round trip");
  } else {
    derivation.at_least("timeout", options.timeout, initial, estimate.round_trip(),
                        "an acknowledgement takes that long, so every message is retransmitted");
  }
  if (!fixed && !derivation.given("timer"))
    derivation.at_least("least", options.least, std::max(kDefaultMinimumTimeout, loaded));

  // After a pause, all senders probe their receiver once in each `cap`. That must take only a small part of its time.
  const Duration probing =
      std::max(repeated(options.timeout, 4), repeated(estimate.round_trip_after(estimate.queues().probes), 8));
  const Duration longest =
      std::max(timeout_given ? options.timeout : probing, fixed ? Duration::zero() : options.least);
  if (timeout_given && options.timeout > estimate.round_trip()) {
    derivation.at_least("cap", options.cap, longest, options.timeout, "it would shorten `timeout`");
  } else {
    derivation.at_least("cap", options.cap, longest, estimate.round_trip(),
                        fixed || !options.congestion_control
                            ? "an acknowledgement takes that long, so every message is retransmitted"
                            : "an acknowledgement takes that long, so messages are retransmitted until one arrives");
  }

  // Flows share a link, so no message of a fan-in of bursts arrives before the others. The first measurement corrects
  // this timeout, and it must not raise `cap`, which also bounds the recovery from loss.
  const Duration bursts = repeated(estimate.round_trip_after(estimate.queues().bursts), 2);
  if (!fixed) derivation.at_least("timeout", options.timeout, std::min({bursts, options.cap, kBurstTimeoutMax}));

  if (options.deadline)
    derivation.at_least("deadline", *options.deadline, Duration::zero(), estimate.round_trip(),
                        "an acknowledgement takes that long, so messages expire although they arrive");
}

/// The first timeout suits a receiver that keeps up. If it pauses, each of its senders adds a probe to its queue with
/// every timeout. So if that many probes take far longer than `timeout`, the backoff needs fewer steps to outlast them.
void derive_backoff_factor(ReliableOptions& options, const LayerEstimate& estimate, const Derivation& derivation) {
  constexpr std::uint32_t kSteepFactor = 4;
  if (derivation.given("factor") || derivation.given("timeout")) return;
  if (estimate.queues().probes > repeated(options.timeout, kSteepFactor)) options.factor = Factor::of(kSteepFactor);
}

void derive_window_bytes(ReliableOptions& options, const LayerEstimate& estimate, Derivation& derivation) {
  if (derivation.given("window_bytes") || options.follows_schedule()) return;
  __extension__ using Wide = unsigned __int128;
  constexpr std::uint64_t kMebibyte = 1u << 20;
  constexpr std::uint64_t kMebibytesMax = 1u << 20;

  const auto round_trip_ns = static_cast<std::uint64_t>(estimate.path().round_trip().count());
  const Wide in_transit = Wide{estimate.path().senders.bandwidth.bits_per_second} * round_trip_ns / 8 / 1'000'000'000;
  const Wide wanted = 2 * in_transit + Wide{kQueuedMessages} * estimate.message_bytes();
  const auto mebibytes =
      static_cast<std::uint64_t>(std::min<Wide>((wanted + kMebibyte - 1) / kMebibyte, kMebibytesMax));
  options.window_bytes = std::max(options.window_bytes, ByteCount{mebibytes * kMebibyte});
}

}  // namespace

void check_reliable_options(const ReliableOptions& options, const Value& written, Diagnostics& diagnostics) {
  // Derived options count as given, but have no position in the scenario.
  const auto place = [&](std::string_view option) {
    const Value* value = written.is_map() ? written.find(option) : nullptr;
    return value ? value->at : Location();
  };
  if (options.least > options.cap && place("least") != Location() && place("cap") != Location())
    diagnostics.error(place("least"), "the minimum wait `least` is longer than the maximum wait `cap`",
                      "expected at most " + text(options.cap));
}

void derive_reliable_options(ReliableOptions& options, const Deployment& deployment, Derivation& derivation) {
  const LayerEstimate estimate(deployment);
  derive_exact_schedule(options, derivation);
  derive_timeouts(options, estimate, receipt_sync_time(deployment), derivation);
  derive_backoff_factor(options, estimate, derivation);
  derive_attempts(options, derivation);
  derive_window_bytes(options, estimate, derivation);
  derive_buffer("buffer", options.buffer, kMessagesMax, deployment, derivation);
  note_unused_receiver_options(deployment, derivation);
  note_inner_order_at_restart(deployment, derivation);
}

InitialCredit::InitialCredit(std::string_view layer, const ReliableOptions& own, const Deployment& deployment)
    : own_(std::min(own.credit, own.window)) {
  for (const Group& group : deployment.roster.groups()) {
    const auto stated = option_in<std::uint32_t>(deployment.estimate.options(group.name, layer), "credit");
    const std::uint32_t credit = std::min(own.window, stated.value_or(own_));
    if (credit != own_) others_.emplace_back(group.agents, credit);
  }
}

std::uint32_t InitialCredit::of(AgentId receiver) const {
  for (const auto& [agents, credit] : others_)
    if (agents.contains(receiver)) return credit;
  return own_;
}

}  // namespace conclave
