#include "observers/outcomes/delivery/delivery_causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/component.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/groups/group_stack.hpp"
#include "core/quorum.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "words/consensus/events.hpp"
#include "words/delivery/configured_order.hpp"
#include "words/delivery/events.hpp"
#include "words/delivery/policy_events.hpp"

namespace conclave {
namespace {

/// Retransmissions are a cause from this share of all transmissions, and from this number.
constexpr double kRetransmittedShare = 0.5;
constexpr std::uint64_t kRetransmissionsLeast = 10;

constexpr std::string_view kUnansweredReason = "no answer to any attempt";

/// Returns the explanation of a reason in an event, with the options concerned.
RunCause explained(std::string_view reason) {
  const auto because = [](const char* text, CauseOptions options) {
    return RunCause{text, RunCause::reason, std::move(options)};
  };
  static const std::map<std::string_view, RunCause> kExplanations{
      {kUnansweredReason, because("no attempt was acknowledged", {"attempts"})},
      {"its deadline has passed", because("they expired", {"deadline"})},
      {"the retry budget is used up", because("the retry budget was used up", {"budget"})},
      {"the buffer is full", because("the sender's buffer was full", {"buffer"})},
      {kFollowsDeadLetter, because("they are ordered after a dead letter", {"after_dead_letter"})},
      {"its sender has given it up",
       because("their sender had given them up or no longer had them", {"attempts", "history"})},
      {"nobody answers", because("no NAK was answered", {"naks"})},
      {"no member has them any more", because("no member of the group had them any more", {"history"})},
      {"not in an envelope: its sender has no such layer",
       because("sender and receiver have different layers", {"stack"})}};

  const auto known = kExplanations.find(reason);
  return known == kExplanations.end() ? RunCause{std::string(reason)} : known->second;
}

void add_by_reason(const std::map<std::string, std::uint64_t>& counts, std::string_view verb, RunCauses& clauses) {
  for (const auto& [reason, count] : counts)
    clauses.push_back(explained(reason).completing(
        fmt::format("{} {} {} because ", counted(count, "transmission"), count == 1 ? "was" : "were", verb)));
}

}  // namespace

/// The copies that were never received. Each is counted once.
struct DeliveryCauses::MissingCopies {
  std::uint64_t receiver_down = 0;
  std::uint64_t cut_off = 0;
  std::uint64_t sender_failed = 0;  ///< The sender is down, or has lost its state.
  std::uint64_t offered_while_down = 0;
  std::uint64_t not_submitted = 0;                ///< The sender was busy or paused.
  std::map<std::string, std::uint64_t> given_up;  ///< The key is the reason.
  std::uint64_t others = 0;

  bool all_due_to_downtime() const {
    return receiver_down + sender_failed + offered_while_down > 0 && given_up.empty() && cut_off + others == 0;
  }
};

DeliveryCauses::DeliveryCauses(const RunFacts& facts, const MessageWork& work)
    : roster_(&facts.roster),
      estimate_(&facts.estimate),
      work_(&work),
      connectivity_(connectivity_of(facts)),
      agents_(facts.roster.size()) {}

bool DeliveryCauses::is_cut_off(AgentId sender, AgentId receiver, Time at) const {
  return connectivity_ && connectivity_->separates(sender, receiver, instant_before(at));
}

bool DeliveryCauses::is_unreachable(AgentId sender, AgentId receiver, Time at) const {
  return work_->timeline().down(receiver, at) || is_cut_off(sender, receiver, at);
}

void DeliveryCauses::given_up(AgentId author, const MessageSettled& settled) {
  if (AgentExcuses(*roster_, Standing::withholding).for_event(author)) return;
  if (dependants_.erase({author, settled.token}) > 0)
    given_up_.try_emplace({author, settled.life, settled.number, settled.to}, kFollowsDeadLetter);
  const auto reason = reasons_.find({author, settled.to, settled.state});
  given_up_.try_emplace({author, settled.life, settled.number, settled.to},
                        reason == reasons_.end() ? "an ordering layer could not deliver them" : reason->second);
}

/// A receiver without state starts at the first number again, and so skips what it had received before.
void DeliveryCauses::on_gap(AgentId receiver, const GapSkipped& gap) {
  const bool starts_again = gap.first <= 1 && work_->timeline().lost_state(receiver, {});
  skipped_.emplace(starts_again ? RunCause{"their receiver had restarted without state", RunCause::reason, {"state"}}
                                : explained(gap.reason));
}

bool DeliveryCauses::reads_record(const RecordType& kind) {
  return is_kind_among<Retransmitted, MessageHeld, MessagesDrained, MessagesDiscarded, SequenceViolation, DeadLettered,
                       GapSkipped, ViewEntered, DeliveryRefused>(kind);
}

void DeliveryCauses::observe(const Event& event) {
  const AgentExcuses attacks(*roster_, Standing::withholding);
  if (attacks.for_event(event.agent).is_permanent) return;

  const Record& record = *event.record;
  if (const auto* again = record.as<Retransmitted>()) {
    if (attacks.for_event(event.agent) || attacks.for_event(again->to) ||
        is_unreachable(event.agent, again->to, event.time))
      return;
    Agent& sender = agents_[index(event.agent)];
    sender.retransmissions++;
    sender.highest_token = std::max(sender.highest_token, again->token);
  } else if (record.as<MessageHeld>()) {
    held_++;
    agents_[index(event.agent)].buffered++;
  } else if (const auto* drained = record.as<MessagesDrained>()) {
    drained_ += drained->count;
    agents_[index(event.agent)].buffered -= static_cast<std::int64_t>(drained->count);
  } else if (const auto* discarded = record.as<MessagesDiscarded>()) {
    drained_ += discarded->count;
  } else if (const auto* violation = record.as<SequenceViolation>()) {
    too_old_ += violation->kind == "regression";
    no_room_ += violation->kind == "beyond_window";
  } else if (const auto* dead = record.as<DeadLettered>()) {
    if (dead->reason == kFollowsDeadLetter)
      dependants_.emplace(event.agent, dead->token);
    else
      reasons_[{event.agent, dead->to, dead->state}] = dead->reason;
    if (agents_[index(event.agent)].copies == 0) dead_letters_[dead->reason]++;
  } else if (const auto* gap = record.as<GapSkipped>()) {
    on_gap(event.agent, *gap);
  } else if (record.as<ViewEntered>()) {
    agents_[index(event.agent)].elects = true;
  } else if (const auto* refused = record.as<DeliveryRefused>();
             refused && roster_->truthful(refused->from) && !attacks.for_event(refused->from)) {
    refused_[refused->reason]++;
  }
}

void DeliveryCauses::add_retransmissions(RunCauses& clauses) const {
  std::uint64_t repeated = 0, all = 0;
  for (const Agent& sender : agents_) {
    repeated += sender.retransmissions;
    all += sender.retransmissions + std::max(sender.copies, sender.highest_token);
  }

  if (repeated < kRetransmissionsLeast) return;
  if (const double share = static_cast<double>(repeated) / static_cast<double>(all); share >= kRetransmittedShare)
    clauses.push_back({fmt::format("{:.0f}% of the {} transmissions were retransmissions", share * 100, all),
                       RunCause::symptom,
                       {"timeout", "congestion_control"}});
}

DeliveryCauses::MissingCopies DeliveryCauses::missing_copies(Time end) const {
  MissingCopies missing;
  const FaultTimeline& timeline = work_->timeline();
  work_->account().each_listed(end, [&](const WorkUnit& copy) {
    if (copy.state == WorkState::failed)
      if (const auto reason = given_up_.find({copy.owner, copy.part, copy.number, copy.peer});
          reason != given_up_.end())
        missing.given_up[reason->second == kUnansweredReason && is_unreachable(copy.owner, copy.peer, copy.ended) &&
                                 is_unreachable(copy.owner, copy.peer, end)
                             ? "no attempt was acknowledged by a receiver that stayed down or cut off"
                             : reason->second]++;

    if (copy.state != WorkState::open) return;
    const bool lost = lost_by_owner(copy, timeline, end).has_value();
    if (copy.started == kNever) {
      std::uint64_t& unsubmitted = lost ? missing.offered_while_down : missing.not_submitted;
      unsubmitted += copy.count;
    } else if (timeline.down(copy.peer, end)) {
      missing.receiver_down++;
    } else if (lost || timeline.down(copy.owner, end)) {
      missing.sender_failed++;
    } else if (is_cut_off(copy.owner, copy.peer, end)) {
      missing.cut_off++;
    } else {
      missing.others++;
    }
  });
  return missing;
}

/// A group that orders by consensus survives losses of state that are far enough apart. So this is a cause only if it
/// has delivered nothing that was submitted after the last of them.
void DeliveryCauses::add_lost_majority(const Group& group, Time end, RunCauses& clauses) const {
  const FaultTimeline& timeline = work_->timeline();
  std::vector<AgentId> restarted;
  bool elects = false, open = false;
  for (const AgentId id : group.agents) {
    if (timeline.lost_state(id, {})) restarted.push_back(id);
    elects = elects || agents_[index(id)].elects;
  }
  if (!elects || group.agents.count - restarted.size() >= crash_quorum(group.agents.count)) return;

  TimeWindow stopped{kStartOfRun, kNever};
  work_->account().each(end, [&](const WorkUnit& copy) {
    if (!group.agents.contains(copy.owner) || !group.agents.contains(copy.peer)) return;
    open = open || copy.state == WorkState::open;
    if (copy.state == WorkState::completed) stopped.from = std::max(stopped.from, copy.started);
  });
  if (!open || std::ranges::none_of(restarted, [&](AgentId id) { return timeline.lost_state(id, stopped); })) return;

  for (const ComponentInfo* layer : stack_layers(*estimate_, group))
    if (layer->traits.stack.role == StackRole::total_order)
      clauses.push_back(
          {fmt::format("{} of {} `{}` restarted without state, and no later message was delivered: {} needs a majority "
                       "that has kept or regained its state",
                       restarted.size(), group.agents.count, group.name, layer->name),
           RunCause::assumption,
           {"state"}});
}

/// Causal order blocks if a sender stays down when only some receivers have its messages. This names the first receiver
/// that lacks such a message, still buffers others, and lacks later messages of live senders too.
void DeliveryCauses::add_missing_predecessor(Time end, RunCauses& clauses) const {
  const FaultTimeline& timeline = work_->timeline();
  const auto is_blocked = [&](AgentId id) {
    return agents_[index(id)].buffered > 0 && !timeline.down(id, end) && !timeline.lost_state(id, {}) &&
           waits_for_other_senders(*estimate_, roster_->group_of(id));
  };

  std::map<AgentId, WorkUnit> lost;  // The first missing copy of a sender that is down, by receiver.
  std::map<AgentId, std::uint64_t> waiting;
  work_->account().each_listed(end, [&](const WorkUnit& copy) {
    if (copy.state != WorkState::open || copy.started == kNever || !is_blocked(copy.peer)) return;
    if (timeline.down(copy.owner, end))
      lost.try_emplace(copy.peer, copy);
    else
      waiting[copy.peer]++;
  });

  const auto first = std::ranges::find_if(lost, [&](const auto& entry) { return waiting.contains(entry.first); });
  if (first == lost.end()) return;
  const auto& [receiver, copy] = *first;
  clauses.push_back(
      {fmt::format(
           "{} lacks message {} of {}, which is down, and {} of live senders: `causal` buffers those that depend on a "
           "missing one, and no agent relays it",
           roster_->name(receiver), copy.number, roster_->name(copy.owner), counted(waiting[receiver], "message")),
       RunCause::assumption});
}

RunCauses DeliveryCauses::clauses(Time end) const {
  const MissingCopies missing = missing_copies(end);
  RunCauses clauses;
  for (const Group& group : roster_->groups()) add_lost_majority(group, end, clauses);
  const bool gaps_matter = clauses.empty() && !missing.all_due_to_downtime();
  if (held_ > drained_ && missing.sender_failed > 0) add_missing_predecessor(end, clauses);

  const auto add = [&](std::uint64_t count, const RunCause& rest, std::string_view unit = "message") {
    if (count > 0) clauses.push_back(rest.completing(counted(count, unit) + " "));
  };
  const auto agreeing = [](std::uint64_t count, const char* singular, const char* plural) {
    return std::pair(count, RunCause{count == 1 ? singular : plural});
  };
  std::multimap<std::uint64_t, RunCause, std::greater<>> by_count{
      agreeing(missing.receiver_down, "is addressed to an agent that was down at the end",
               "are addressed to agents that were down at the end"),
      agreeing(missing.cut_off, "is addressed to an agent that was cut off from its sender at the end",
               "are addressed to agents that were cut off from their sender at the end"),
      agreeing(missing.sender_failed, "was still undelivered when its sender went down or lost its state",
               "were still undelivered when their sender went down or lost its state"),
      agreeing(missing.offered_while_down, "was lost because the workload offered it while its sender was down",
               "were lost because the workload offered them while their sender was down"),
      agreeing(missing.not_submitted, "was offered by the workload, but its sender never submitted it",
               "were offered by the workload, but their sender never submitted them")};
  for (const auto& [reason, count] : missing.given_up)
    by_count.emplace(count, explained(reason).completing("never arrived: "));
  for (const auto& [count, rest] : by_count) add(count, rest);

  // The events of a layer also count its control messages and repeated copies, so these are not called messages.
  add_by_reason(dead_letters_, "given up", clauses);
  if (gaps_matter)
    for (const RunCause& reason : skipped_)
      clauses.push_back(reason.completing("an ordering layer skipped sequence numbers because "));
  add_by_reason(refused_, "rejected", clauses);

  add(too_old_,
      {too_old_ == 1 ? "was discarded because it arrived after its number had been skipped"
                     : "were discarded because they arrived after their number had been skipped",
       RunCause::reason,
       {"window", "naks"}},
      "transmission");
  add(no_room_, {"found no room at their receiver", RunCause::reason, {"buffer", "window"}}, "transmission");
  add(held_ - std::min(held_, drained_), {"arrived, but an ordering layer buffered them and never released them"},
      "transmission");
  add_retransmissions(clauses);
  return clauses;
}

}  // namespace conclave
