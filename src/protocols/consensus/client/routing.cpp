#include "protocols/consensus/client/routing.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/assert.hpp"

namespace conclave {

RequestRouting::RequestRouting(Rules rules, std::optional<ReplicaChoice> choice, std::optional<ReplicaQueues> queues)
    : rules_(std::move(rules)), choice_(std::move(choice)), queues_(std::move(queues)) {
  CONCLAVE_ASSERT(choice_.has_value() == (rules_.ask == Asked::nearest || rules_.ask == Asked::spread));
  CONCLAVE_ASSERT(choice_ || !queues_);
}

Recipients RequestRouting::first_copy(RequestAttempt& attempt, Time plan_time, bool is_stalled) {
  attempt.view = view_;
  if (choice_) return choose_replica(attempt, plan_time);
  if (rules_.ask == Asked::all) return Recipients::range(rules_.replicas);

  auto leader = static_cast<std::uint32_t>((rules_.first_leader + view_) % rules_.replicas.count);
  if (rules_.plan && is_stalled) {
    const PlanStage stage = rules_.plan->due_at(plan_time);
    if (!rules_.plan->is_member(leader, stage)) leader = rules_.plan->first_member(stage);
  }
  return Recipients::one(rules_.replicas[leader]);
}

Recipients RequestRouting::choose_replica(RequestAttempt& attempt, Time plan_time) {
  CONCLAVE_ASSERT(!attempt.chosen);  // A request counts in one queue at most.
  if (rules_.plan) choice_->prefer_members(rules_.plan->stake(rules_.plan->due_at(plan_time)));
  attempt.chosen = queues_ && queues_->disturbed() ? choice_->least_loaded(queues_->lengths()) : choice_->next();
  if (queues_) queues_->sent(*attempt.chosen);
  return Recipients::one(rules_.replicas[*attempt.chosen]);
}

void RequestRouting::leave_replica(RequestAttempt& attempt, Time now, bool suspects) {
  const std::optional<std::uint32_t> replica = std::exchange(attempt.chosen, std::nullopt);
  if (replica && queues_) queues_->timed_out(*replica);
  if (replica && suspects) choice_->avoid(*replica, now);
}

std::uint64_t RequestRouting::fan_out(const RequestAttempt& attempt) const {
  const std::uint64_t count = std::uint64_t{1} << 2 * std::min<std::uint64_t>(attempt.retries, 16);
  return choice_ ? std::min<std::uint64_t>(count, rules_.replicas.count) : rules_.replicas.count;
}

std::optional<Recipients> RequestRouting::retry(RequestAttempt& attempt, Time plan_time) {
  const std::uint64_t count = fan_out(attempt);
  if (count == rules_.replicas.count) return std::nullopt;
  if (count == 1) return choose_replica(attempt, plan_time);

  std::vector<AgentId> receivers;
  for (const std::uint32_t replica : choice_->several(count)) receivers.push_back(rules_.replicas[replica]);
  return Recipients::list(std::move(receivers));
}

void RequestRouting::on_reply(std::uint32_t replica, Time now) {
  if (!choice_) return;

  if (rules_.only_leader_replies) {
    choice_->heard_from_all(now);
  } else {
    choice_->heard(replica, now);
  }
}

void RequestRouting::on_result(const RequestAttempt& attempt, std::uint64_t view, Time now) {
  view_ = view;
  if (queues_ && attempt.chosen) queues_->completed(*attempt.chosen, attempt.sent_at, now);
}

CopyPosition RequestRouting::position(const RequestAttempt& attempt, Time now) const {
  return {.at_former_leader = rules_.ask == Asked::leader && attempt.retries == 0 && attempt.view != view_,
          .in_moving_queue = queues_ && attempt.chosen && queues_->holds(*attempt.chosen, attempt.sent_at, now),
          .has_other_queues = queues_ && choice_->takes_turns()};
}

}  // namespace conclave
