// What a run reports of the delivery of messages: how many were written, received and given up, how often they were
// sent and how long they took, and what layers found wrong with the numbering. A copy is a message for one receiver.
// Rates over time show what totals hide: a storm of repetitions, or a backlog that grows.
//
// Counts cover all copies. Latencies are those of the work ledger: from the offer, between honest agents.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/outcome.hpp"
#include "core/results/run_cause.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/delivery/message_work.hpp"
#include "observers/ledgers/delivery/restart_losses.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "observers/outcomes/delivery/delivery_causes.hpp"
#include "observers/outcomes/delivery/pending_retries.hpp"
#include "observers/outcomes/delivery/retry_schedule.hpp"
#include "observers/outcomes/delivery/rule_results.hpp"
#include "observers/outcomes/rates.hpp"
#include "observers/outcomes/values.hpp"
#include "words/delivery/events.hpp"

namespace conclave {
namespace {

__extension__ using WideSum = unsigned __int128;

/// Exact sums of integers: mean and variance do not hang on the order.
class Moments {
 public:
  void add(std::uint64_t value) {
    count_++;
    sum_ += value;
    squares_ += static_cast<WideSum>(value) * value;
  }
  /// Adds `count` values of which only the sums are known.
  void add(std::uint64_t count, std::uint64_t sum, std::uint64_t squares) {
    count_ += count;
    sum_ += sum;
    squares_ += squares;
  }
  std::uint64_t count() const { return count_; }
  /// Requires a value.
  double mean() const { return static_cast<double>(sum_) / static_cast<double>(count_); }
  /// Of the sample, not of its mean. Requires two values.
  double variance() const {
    const double n = static_cast<double>(count_);
    return std::max(0.0, static_cast<double>(squares_) / n - mean() * mean()) * n / (n - 1);
  }
  OrderedJson value() const {
    return {{"count", count_},
            {"mean", count_ > 0 ? OrderedJson(mean()) : OrderedJson()},
            {"variance", count_ > 1 ? OrderedJson(variance()) : OrderedJson()}};
  }

 private:
  std::uint64_t count_ = 0;
  WideSum sum_ = 0;
  WideSum squares_ = 0;
};

/// A user's layer without a role can be a reliability layer too.
bool may_retransmit_unreported(const ComponentInfo& layer) {
  const StackRole role = layer.traits.stack.role;
  return layer.traits.delivery.retransmissions == Retransmissions::undeclared &&
         (role == StackRole::reliability || (role == StackRole::undeclared && !layer.built_in));
}

/// What the events of a sender reveal about the end of its copies.
struct SenderStack {
  bool confirms = false;                  ///< it reports each acknowledgement
  bool silent = false;                    ///< it does not, and each message of its reliable layer is one copy
  bool may_hide_retransmissions = false;  ///< a layer may retransmit, and does not promise to report that
  bool hides_held = false;  ///< A layer for total order has no buffer of its own, so it reports no held messages.

  SenderStack(const Group& group, const NetworkEstimate& estimate) {
    bool reliable = false, sends_own = false;  // messages, beside the copies
    for (const ComponentInfo* layer : stack_layers(estimate, group)) {
      const Value* options = estimate.options(group.name, layer->name);
      const auto is = [&](std::string_view key, std::string_view text) {
        const Value* value = options ? options->find(key) : nullptr;
        return value && value->text == text;
      };
      const StackRole role = layer->traits.stack.role;
      may_hide_retransmissions = may_hide_retransmissions || may_retransmit_unreported(*layer);
      hides_held = hides_held || (role == StackRole::total_order && !(options && options->find("buffer")));
      reliable = reliable || role == StackRole::reliability;
      confirms = confirms || (role == StackRole::reliability && is("confirm", "true"));
      sends_own = sends_own || role == StackRole::total_order || is("algorithm", "acknowledged");
    }
    silent = reliable && !confirms && !sends_own;
  }
};

class DeliveryOutcome final : public Outcome {
 public:
  DeliveryOutcome(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        work_(facts),
        causes_(facts, *work_),
        restarts_(facts, *work_),
        rules_(facts, *work_),
        schedules_(RetrySchedule::of(facts)),
        retries_(facts.roster, schedules_),
        demand_(hold_open(facts, retries_)) {
    for (const Group& group : facts.roster.whole().groups())
      stacks_.insert(stacks_.end(), group.agents.count, SenderStack(group, facts.estimate));
  }

  EventKinds interests() const override { return work_->interests() | rules_.interests() | retries_.interests(); }
  std::vector<const WorkAccount*> work_accounts() const override { return {&work_->account()}; }

  bool reads_record(const RecordType& kind) const override {
    return work_.reads_record(kind) || restarts_.reads_record(kind) || DeliveryCauses::reads_record(kind) ||
           RuleResults::reads_record(kind) ||
           is_kind_among<MessageSubmitted, MessageReceived, MessageSettled, Retransmitted, MessageAsked, DeadLettered,
                         FaultInjected, SequenceViolation, DeliveryRefused, MessageHeld, MessagesDrained, GapSkipped,
                         BufferLevel>(kind);
  }

  void observe(const Event& event) override {
    if (rules_.applies()) rules_.observe(event);
    retries_.observe(event);
    if (event.kind == EventKind::sent) return;
    work_.observe(event);
    if (event.kind != EventKind::emitted) return;
    restarts_.observe(event);
    if (event.record->as<FaultInjected>()) return;
    if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      on_submitted(event, *submitted);
    } else if (event.record->as<MessageReceived>()) {
      on_received(event);
    } else if (const auto* settled = event.record->as<MessageSettled>()) {
      on_settled(event, *settled);
    } else {
      on_layer(event);
    }
  }

  OrderedJson value(const RunEnd& end) const override {
    const bool has_events =
        copies_ + dead_lettered_ + expired_ + retransmissions_ + refused_ > 0 || !violations_.empty();
    if (!has_events && !rules_.applies()) return {};
    const CopyCounts counts = copy_counts();
    OrderedJson all = {
        {"messages", messages_},
        {"sent", copies_},
        {"delivered", delivered_},
        {"duplicates", duplicates_},
        {"retransmissions", knows_retransmissions() ? OrderedJson(retransmissions_) : OrderedJson()},
        {"dead_lettered", dead_lettered_},
        {"expired", expired_},
        {"confirmed", confirmed_},
        {"given_up", given_up_},
        {"given_up_but_delivered", counts.given_up_but_delivered},
        {"unsettled", counts.unsettled},
        {"refused", refused_},
        {"violations", violations_},
        {"held", held_ > 0 || !any_stack(&SenderStack::hides_held) ? OrderedJson(held_) : OrderedJson()},
        {"held_wait_ns", held_wait_.value()},
        {"skipped", skipped_},
        {"buffer_high_water", buffers_},
        {"latency_ns", latency_value(end.at)},
        {"complete_ns", complete().value()},
        {"attempts", attempts_value(knows_retransmissions() ? counts.silent : 0)},
        {"retry_schedules", schedules_value()},
        {"durable", durable_value()},
        {"asked", asked_},
        {"over_time", over_time(end)},
        {"definitions",
         {{"sent",
           "like the other counts and `over_time`, it covers the submitted copies of all agents; "
           "`work.messages` and `latency_ns` cover the copies offered between honest ones"},
          {"given_up", "by the sender, whether or not the copy was received"},
          {"attempts",
           "without `confirm` they follow from the retransmissions, which include those of an ordering layer's own "
           "messages, so they are approximate after a dead letter or a restart"},
          {"complete_ns", "from the submission of a message to the receipt of its last copy"}}}};
    if (rules_.applies()) all["rules"] = rules_.value();
    return all;
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd& end) const override {
    SummaryFigures figures = copies_ == 0 ? SummaryFigures() : figures_of_copies(end);
    if (!rules_.applies()) return figures;
    figures.new_line();
    rules_.summarise(figures);
    return figures;
  }

  RunCauses find_causes(const RunEnd& end, const CauseOptions&) const override {
    RunCauses clauses = causes_.clauses(end.at);
    if (const std::uint64_t lost = restarts_.lost(); lost > 0)
      clauses.push_back(
          {fmt::format("a receiver restarted after it had acknowledged or recorded {} that it had not delivered",
                       counted(lost, "message")),
           RunCause::reason,
           {"acknowledge", "record"}});
    return clauses;
  }

 private:
  using Copy = MessageWork::Copy;
  using AttemptCounts = std::map<std::uint32_t, std::int64_t>;  ///< copies by their number of attempts
  struct CopyCounts {
    std::uint64_t silent = 0;  ///< no event reports their attempts
    /// Neither given up nor confirmed. If their sender asks for no confirmations, receipt settles them.
    std::uint64_t unsettled = 0;
    std::uint64_t given_up_but_delivered = 0;
  };
  /// `ended`: received or given up, whatever came first.
  enum Kind : std::size_t { kWritten, kReceived, kRepeated, kGivenUp, kEnded, kKinds };

  SummaryFigures figures_of_copies(const RunEnd& end) const {
    SummaryFigures figures;
    // Unlike the work, this includes the copies of Byzantine agents and those of the run's last instant.
    figures.add(fmt::format("{} of {} delivered, counting all agents", delivered_, counted(copies_, "message")));
    if (duplicates_ > 0) figures.add_key(counted(duplicates_, "duplicate delivery", "duplicate deliveries"));
    if (retransmissions_ > 0) figures.add_key(counted(retransmissions_, "retransmission"));
    if (given_up_ > 0) {
      const std::uint64_t arrived = copy_counts().given_up_but_delivered;
      figures.add_key(
          fmt::format("{} given up{}", given_up_, arrived > 0 ? fmt::format(", of which {} arrived", arrived) : ""));
    }
    if (const DurationSummary latency = latency_until(end.at); latency.count > 0)
      figures.add(fmt::format("latency {} median, {} worst", rounded(latency.p50), rounded(latency.max)));
    if (restarts_.lost() + restarts_.repeated() > 0)
      figures.add_key(fmt::format("{} lost and {} repeated by restarts", restarts_.lost(), restarts_.repeated()));
    if (retransmissions_ == 0) return figures;
    figures.new_line();
    if (const AttemptCounts counts = attempt_counts(copy_counts().silent); !counts.empty())
      figures.add(fmt::format("at most {} per message", counted(counts.rbegin()->first, "attempt")));
    for (const RetrySchedule& schedule : schedules_)
      if (retrying_groups_.contains(schedule.group)) figures.add(schedule.summary());
    return figures;
  }

  /// Without any event `retransmitted`, the count is 0 only if every layer that can retransmit would have emitted one.
  bool knows_retransmissions() const {
    return retransmissions_ > 0 || !any_stack(&SenderStack::may_hide_retransmissions);
  }

  bool any_stack(bool SenderStack::*property) const {
    return std::ranges::any_of(roster_.groups(), [&](const Group& group) {
      return group.agents.count > 0 && stacks_[index(group.agents.first)].*property;
    });
  }

  void on_submitted(const Event& event, const MessageSubmitted& submitted) {
    messages_++;
    const std::uint64_t before = copies_;
    submitted.to.each(event.agent, [&](AgentId) { copies_++; });
    rates_.add(kWritten, event.time, copies_ - before);
    // Nobody waits for a best-effort copy, so it never counts as in flight.
    if (submitted.order == MessageOrder::best_effort) {
      rates_.add(kEnded, event.time, copies_ - before);
    } else {
      causes_.submitted(event.agent, copies_ - before);
    }
  }

  void on_received(const Event& event) {
    const std::optional<Copy>& copy = work_->before();
    if (!copy) return;
    rates_.add(kReceived, event.time);
    (copy->received ? duplicates_ : delivered_)++;
    if (copy->is_open() && !copy->is_best_effort) rates_.add(kEnded, event.time);
  }

  void on_settled(const Event& event, const MessageSettled& settled) {
    attempts_.add(settled.attempts);
    settled_attempts_[settled.attempts]++;
    if (settled.state == "delivered") return void(confirmed_++);
    given_up_++;
    causes_.given_up(event.agent, settled);
    rates_.add(kGivenUp, event.time);
    if (work_->before() && work_->before()->is_open()) rates_.add(kEnded, event.time);
  }

  void on_layer(const Event& event) {
    const Record& record = *event.record;
    causes_.observe(event);
    if (stacks_[index(event.agent)].silent) count_further_attempts(record);
    if (record.as<Retransmitted>()) on_retransmitted(event);
    if (const auto* asked = record.as<MessageAsked>()) asked_[asked->state]++;
    if (const auto* dead = record.as<DeadLettered>()) (dead->state == "expired" ? expired_ : dead_lettered_)++;
    if (const auto* violation = record.as<SequenceViolation>()) violations_[violation->kind]++;
    if (record.as<DeliveryRefused>()) refused_++;
    if (record.as<MessageHeld>()) held_++;
    if (const auto* drained = record.as<MessagesDrained>())
      for (std::uint64_t i = 0; i < drained->count; i++)  // a user's layer may give only the total
        held_wait_.add(i < drained->waits.size()
                           ? static_cast<std::uint64_t>(drained->waits[i].count())
                           : static_cast<std::uint64_t>(drained->waited.count()) / drained->count);
    if (const auto* gap = record.as<GapSkipped>()) skipped_ += gap->last - gap->first + 1;
    if (const auto* level = record.as<BufferLevel>()) {
      std::uint64_t& highest = buffers_[level->buffer];
      highest = std::max(highest, level->level);
    }
  }

  void on_retransmitted(const Event& event) {
    retransmissions_++;
    rates_.add(kRepeated, event.time);
    retrying_groups_.insert(roster_.group_of(event.agent).name);
  }

  /// Sums the attempts beyond the first, and their share of the squares, of copies that are not given up.
  void count_further_attempts(const Record& record) {
    if (const auto* again = record.as<Retransmitted>()) {
      further_attempts_ += 1;
      further_squares_ += 2 * std::int64_t{again->attempt} - 1;
      moved_attempts_[again->attempt - 1]--;
      moved_attempts_[again->attempt]++;
    } else if (const auto* dead = record.as<DeadLettered>(); dead && dead->attempts > 0) {
      further_attempts_ -= dead->attempts - 1;
      further_squares_ -= std::int64_t{dead->attempts} * dead->attempts - 1;
      moved_attempts_[dead->attempts]--;
    }
  }

  CopyCounts copy_counts() const {
    CopyCounts counts;
    work_->book().each([&](const MessageName& message, AgentId to, const Copy& copy) {
      if (copy.is_best_effort) return;
      const SenderStack& sender = stacks_[index(message.author)];
      counts.silent += sender.silent && !copy.given_up;
      const bool needs_confirmation = sender.confirms && to != message.author;
      counts.unsettled += !copy.given_up && !copy.confirmed && (!copy.received || needs_confirmation);
      counts.given_up_but_delivered += copy.given_up && copy.received;
    });
    return counts;
  }

  AttemptCounts attempt_counts(std::uint64_t silent) const {
    AttemptCounts counts = settled_attempts_;
    // The highest counts are assigned first, so that the total is right even if other messages were retransmitted too.
    auto left = static_cast<std::int64_t>(silent);
    for (auto moved = moved_attempts_.rbegin(); moved != moved_attempts_.rend() && moved->first > 1; ++moved) {
      const std::int64_t copies = std::clamp<std::int64_t>(moved->second, 0, left);
      if (copies > 0) counts[moved->first] += copies;
      left -= copies;
    }
    if (left > 0) counts[1] += left;
    return counts;
  }

  OrderedJson attempts_value(std::uint64_t silent) const {
    OrderedJson distribution = OrderedJson::array();
    for (const auto& [number, copies] : attempt_counts(silent))
      distribution.push_back({{"attempts", number}, {"copies", copies}});
    OrderedJson all = attempts(silent).value();
    all["distribution"] = std::move(distribution);
    return all;
  }

  OrderedJson schedules_value() const {
    OrderedJson all = OrderedJson::object();
    for (const RetrySchedule& schedule : schedules_) all[schedule.group] = schedule.value();
    return all;
  }

  OrderedJson durable_value() const {
    if (!restarts_.applies()) return {};
    return {{"accepted", restarts_.accepted()},
            {"not_accepted", restarts_.not_accepted()},
            {"lost", restarts_.lost()},
            {"repeated", restarts_.repeated()}};
  }

  /// Without `confirm` no event reports an acknowledgement, so the attempts follow from the retransmissions.
  Moments attempts(std::uint64_t silent) const {
    const auto with = [&](std::int64_t more) {
      return silent + static_cast<std::uint64_t>(std::max<std::int64_t>(more, 0));
    };
    Moments all = attempts_;
    if (silent > 0) all.add(silent, with(further_attempts_), with(further_squares_));
    return all;
  }

  /// The results and the summary both need it, and it takes several passes over all copies.
  const DurationSummary& latency_until(Time end) const {
    const std::pair state(end, delivered_);
    if (!latency_ || latency_->first != state) latency_.emplace(state, work_->account().latency(end));
    return latency_->second;
  }

  OrderedJson latency_value(Time end) const {
    Moments moments;
    work_->account().each_listed(end, [&](const WorkUnit& copy) {
      if (copy.state == WorkState::completed)
        moments.add(static_cast<std::uint64_t>((copy.ended - copy.offered).count()));
    });
    const OrderedJson latency = latency_until(end).value();
    OrderedJson figures{{"moments", moments.value()}, {"median", latency["p50"]}, {"p90", latency["p90"]},
                        {"p99", latency["p99"]},      {"worst", latency["max"]},  {"quantiles_within", "0 %"}};
    return with_histogram(std::move(figures), latency_until(end).histogram);
  }

  /// How long messages took until all their receivers had them; of those that came to all.
  Moments complete() const {
    Moments complete;
    std::pair<MessageName, std::int64_t> last{{}, -1};  // the longest of its copies; below 0 if one is missing
    const auto close = [&] {
      if (last.second >= 0) complete.add(static_cast<std::uint64_t>(last.second));
    };
    work_->book().each([&](const MessageName& message, AgentId, const Copy& copy) {
      const std::int64_t took = copy.received ? copy.took.count() : -1;
      if (message != last.first) {
        close();
        last = {message, took};
      } else {
        last.second = last.second < 0 || took < 0 ? -1 : std::max(last.second, took);
      }
    });
    close();
    return complete;
  }

  OrderedJson over_time(const RunEnd& end) const {
    OrderedJson in_flight = OrderedJson::array();
    std::uint64_t written = 0, ended = 0;
    for (std::size_t i = 0; i < rates_.size(); i++) {
      written += rates_.count(kWritten, i);
      ended += rates_.count(kEnded, i);
      in_flight.push_back(written - ended);
    }
    return {{"interval_ns", rates_.length().count()},
            {"written_per_s", rates_.per_second(kWritten, end.at)},
            {"received_per_s", rates_.per_second(kReceived, end.at)},
            {"repeated_per_s",
             knows_retransmissions() ? OrderedJson(rates_.per_second(kRepeated, end.at)) : OrderedJson::array()},
            {"given_up_per_s", rates_.per_second(kGivenUp, end.at)},
            {"in_flight", std::move(in_flight)}};
  }

  const Roster& roster_;
  WorkView<MessageWork> work_;
  DeliveryCauses causes_;
  RestartLosses restarts_;
  RuleResults rules_;
  std::vector<RetrySchedule> schedules_;
  PendingRetries retries_;
  Subscription demand_;
  std::set<std::string_view> retrying_groups_;
  AttemptCounts settled_attempts_;
  AttemptCounts moved_attempts_;     ///< the change from one attempt for each copy that no event settles
  std::vector<SenderStack> stacks_;  ///< by agent
  std::int64_t further_attempts_ = 0, further_squares_ = 0;
  Rates<kKinds> rates_;
  std::uint64_t messages_ = 0, copies_ = 0, delivered_ = 0, duplicates_ = 0;
  std::uint64_t retransmissions_ = 0, dead_lettered_ = 0, expired_ = 0, refused_ = 0;
  std::uint64_t confirmed_ = 0, given_up_ = 0;
  std::uint64_t held_ = 0, skipped_ = 0;
  mutable std::optional<std::pair<std::pair<Time, std::uint64_t>, DurationSummary>> latency_;
  Moments attempts_, held_wait_;
  std::map<std::string, std::uint64_t> violations_;
  std::map<std::string, std::uint64_t> buffers_;
  std::map<std::string, std::uint64_t> asked_;  ///< answers by state
};

const bool registered = OutcomeCatalog::add<DeliveryOutcome>(
    {.name = "delivery",
     .family = "delivery",
     .summary = "messages delivered, retransmitted, given up and buffered, with latencies",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
