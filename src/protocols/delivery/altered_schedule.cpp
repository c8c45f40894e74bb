// The note `altered_schedule`: it names the defaults because of which a run did not follow a stated retry schedule.
// The evidence is the time between the attempts of each message, and the number of attempts of each dead letter.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/faults/fault_events.hpp"
#include "core/results/layer_warning_source.hpp"
#include "core/roster.hpp"
#include "core/text/join_text.hpp"
#include "protocols/delivery/reliable/stated_schedule.hpp"
#include "words/delivery/events.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

ReliableOptions reliable_options_in(const Value& resolved) {
  static const auto table = reliable_params<ReliableOptions>();
  ReliableOptions options;
  Diagnostics other_options;
  table.read(resolved, &options, other_options);
  return options;
}

/// What the senders of one group have done.
struct ObservedSchedule {
  const Group* group;
  const LayerCatalog::Chosen* layer;
  bool is_fixed = true;  ///< False if only `factor` is stated, and the first wait is measured or derived.
  std::map<std::uint32_t, Duration> longest_waits{};  ///< The key is the number of the attempt before the wait.
  std::uint32_t waits_max = 0;                        ///< The most waits that one message has completed.
  /// The fewest attempts of a message that was given up for lack of an answer.
  std::uint32_t fewest_attempts = UINT32_MAX;
  std::uint64_t unacknowledged_max = 0;

  bool given(std::string_view option) const { return is_given(*layer->written, option); }
};

bool has_deviated_late(const ObservedSchedule& observed, const ReliableOptions& options, const RunFacts& facts) {
  if (observed.fewest_attempts < options.attempts) return true;

  // A busy sender or a wrong clock shifts attempts too, so the times would prove nothing.
  const AgentsEstimate senders = facts.estimate.of(observed.group->agents);
  if (senders.handling + senders.sign + senders.verify + senders.sync > Duration() ||
      !facts.estimate.perfect_clocks() || options.jitter == BackoffJitter::decorrelated)
    return false;

  constexpr std::int64_t kToleratedPart = 10;
  return std::ranges::any_of(observed.longest_waits, [&](const auto& longest) {
    const Duration wait = scheduled_wait(options, longest.first, options.cap);
    return longest.second > wait + wait / kToleratedPart;
  });
}

void note_altering_defaults(const ObservedSchedule& observed, const RunFacts& facts, Advisories& advisories) {
  const Value* resolved = facts.estimate.options(observed.group->name, observed.layer->name);
  if (!resolved) return;
  ReliableOptions options = reliable_options_in(*resolved);
  if (options.timer == RetryTimer::adaptive) options.timeout = options.least;  // No first wait is shorter.

  std::vector<std::string> names, settings;
  const auto add = [&](bool has_altered, std::string_view option) {
    if (!has_altered || observed.given(option) || (!observed.is_fixed && option != "cap")) return;
    const Value* value = resolved->find(option);
    names.emplace_back(option);
    settings.push_back(fmt::format("`{}: {}`", option, value ? value->text : "false"));
  };
  add(options.congestion_control && !observed.given("pace") && has_deviated_late(observed, options, facts),
      "congestion_control");
  add(observed.given("factor") && scheduled_wait(options, observed.waits_max, kLongestDuration) > options.cap, "cap");
  add(observed.unacknowledged_max > options.window, "window");
  add(options.deadline && observed.fewest_attempts < UINT32_MAX, "attempts");
  if (names.empty()) return;

  const std::string path = fmt::format("agents.{}.{}", observed.group->name, observed.layer->name);
  advisories.note("altered_schedule",
                  fmt::format("defaults altered the retry schedule of `{}`: {}", path, join_text(settings, ", ")),
                  {{"option", path}, {"defaults", names}});
}

class AlteredSchedules final : public LayerWarningSource {
 public:
  void on_layer(const Group& group, const LayerCatalog::Chosen& layer) override {
    const ComponentInfo& info = *find_component(LayerKind::kName, layer.name);
    if (std::ranges::count(info.params->params(), "congestion_control", &ParamTable::Param::name) == 0 ||
        info.traits.stack.role != StackRole::reliability || !layer.written)
      return;

    ObservedSchedule observed{&group, &layer};
    const auto given = [&observed](std::string_view option) { return observed.given(option); };
    observed.is_fixed = states_schedule(reliable_options_in(layer.options), given);
    if (observed.is_fixed || (given("factor") && !given("cap"))) schedules_.push_back(observed);
    if (observed.is_fixed) needs_times_ = needs_times_ || given("window_bytes");
  }

  EventKinds interests() const override {
    if (needs_times_) return {EventKind::emitted, EventKind::sent, EventKind::stopped};
    return schedules_.empty() ? EventKinds() : EventKinds{EventKind::emitted};
  }

  void observe(const Event& event) override {
    if (event.kind == EventKind::stopped || (event.record && event.record->as<FaultInjected>()))
      faulty_.insert(event.agent);

    if (!event.record) return;
    if (const auto* held = event.record->as<DeliveryHeld>()) return on_answer(event, held->sequence);
    if (const auto* ack = event.record->as<DeliveryAck>()) return on_ack(event, *ack);
    for (ObservedSchedule& observed : schedules_)
      if (observed.group->agents.contains(event.agent) && !faulty_.contains(event.agent)) on_sender(event, observed);
  }

  Advisories advisories(const RunFacts& facts) const override {
    Advisories found;
    for (const ObservedSchedule& observed : schedules_) note_altering_defaults(observed, facts, found);
    return found;
  }

 private:
  /// Later waits of a message repeat what the first ones show.
  static constexpr std::uint32_t kTimedAttemptsMax = 100;

  struct LastAttempt {
    Time at = kNever;
    bool answered = false;
  };

  void on_sender(const Event& event, ObservedSchedule& observed) {
    if (const auto* envelope = event.record->as<DeliveryEnvelope>()) {
      on_attempt(event, *envelope, observed);
    } else if (const auto* again = event.record->as<Retransmitted>()) {
      observed.waits_max = std::max(observed.waits_max, again->attempt - 1);
    } else if (const auto* dead = event.record->as<DeadLettered>(); dead && dead->reason == kNoAttemptAnswered) {
      observed.waits_max = std::max(observed.waits_max, dead->attempts);
      observed.fewest_attempts = std::min(observed.fewest_attempts, dead->attempts);
    } else if (const auto* level = event.record->as<BufferLevel>(); level && level->buffer == "unacknowledged") {
      observed.unacknowledged_max = std::max(observed.unacknowledged_max, level->level);
    }
  }

  /// A multicast does not name its receivers, so its first wait is not measured.
  void on_attempt(const Event& event, const DeliveryEnvelope& envelope, ObservedSchedule& observed) {
    if (event.peer == kNobody || envelope.attempt > kTimedAttemptsMax) return;
    LastAttempt& last = attempts_[{event.agent, event.peer, envelope.sequence}];
    const Time before = std::exchange(last.at, event.time);
    if (before == kNever || last.answered || envelope.attempt < 2) return;
    Duration& longest = observed.longest_waits[envelope.attempt - 1];
    longest = std::max(longest, event.time - before);
  }

  /// Forgets the messages that have arrived, so that the memory does not grow with the run.
  void on_ack(const Event& event, const DeliveryAck& ack) {
    if (!ack.accepted) return on_answer(event, ack.sequence);
    attempts_.erase(attempts_.lower_bound({event.peer, event.agent, 0}),
                    attempts_.upper_bound({event.peer, event.agent, ack.low}));
  }

  /// The schedule ends for a message that its receiver holds or has refused.
  void on_answer(const Event& event, std::uint64_t sequence) {
    attempts_[{event.peer, event.agent, sequence}].answered = true;
  }

  std::vector<ObservedSchedule> schedules_;
  bool needs_times_ = false;
  std::set<AgentId> faulty_;  ///< The agents whose faults can shift attempts.
  /// The key is the sender, the receiver and the sequence number.
  std::map<std::tuple<AgentId, AgentId, std::uint64_t>, LastAttempt> attempts_;
};

const bool registered = add_warning_source<AlteredSchedules>("altered_schedule", "delivery");

}  // namespace
}  // namespace conclave
