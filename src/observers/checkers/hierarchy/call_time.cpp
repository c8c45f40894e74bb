#include "observers/checkers/hierarchy/call_time.hpp"

#include <algorithm>
#include <iterator>

#include "core/dispatch_to.hpp"
#include "core/faults/agent_excuses.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {

bool CallTime::reads_record(const RecordType& kind) {
  return FaultTimeline::reads_record(kind) ||
         is_kind_among<JobSubmitted, TaskStarted, ConversationBegan, ConversationEnded, CallSent, CallEnded,
                       CallAdmitted, CallRefused>(kind);
}

void CallTime::observe(const Event& event) {
  total_ = total(event.time);
  last_ = event.time;

  const bool loses_state = loses_state_in(event, roster_, StateOwner::protocol);
  if (loses_state || event.kind == EventKind::stopped || fault_effect(event) == FaultEffect::paused) {
    if (const auto known = open_.find(event.agent); known != open_.end()) {
      mark(known->second.by_submission.begin()->first);
      if (loses_state) open_.erase(known);
    }
  }

  if (event.kind == EventKind::emitted) on_record(event);
}

Duration CallTime::total(Time now) const {
  const Time from = now > last_ ? first_live(kNever) : kNever;
  return from < now ? total_ + (now - from) : total_;
}

Duration CallTime::total_until_jobs_end(Time latest, Time now) const {
  if (first_live(latest) <= std::max(now, last_)) return total(now);
  const auto later = std::ranges::upper_bound(marks_, latest, {}, &Mark::submitted);
  return later == marks_.begin() ? Duration() : std::prev(later)->total;
}

Time CallTime::last_activity(std::uint64_t job) const {
  const auto known = jobs_.find(job);
  return known == jobs_.end() ? Time() : known->second.last_activity;
}

void CallTime::on_record(const Event& event) {
  const AgentId self = event.agent;
  dispatch_to(
      *event.record,
      [&](const JobSubmitted& job) {
        jobs_.try_emplace(job.job, JobTimes{event.time, event.time});
      },
      [&](const TaskStarted& task) { started_[self] = task.job; },
      [&](const ConversationBegan& began) {
        on_began(self, {began.session, began.conversation});
      },
      [&](const ConversationEnded& ended) {
        close(self, {ended.session, ended.conversation});
      },
      [&](const CallSent& call) {
        const ConversationKey conversation{call.id.session, call.conversation};
        if (unconfirmed_.contains({self, conversation})) unconfirmed_calls_[{self, call.id}] = conversation;
      },
      [&](const CallEnded& call) {
        unconfirmed_calls_.erase({self, call.id});
      },
      [&](const CallAdmitted& call) { on_call_received(call.caller, call.id); },
      [&](const CallRefused& call) { on_call_received(call.caller, call.id); });
}

/// A worker begins the conversation of a task in the step in which it starts the task.
void CallTime::on_began(AgentId member, ConversationKey conversation) {
  const auto task = started_.find(member);
  if (task == started_.end()) return;
  if (!AgentExcuses(roster_).for_event(member).is_permanent) return open(member, conversation, task->second);
  unconfirmed_[{member, conversation}] = task->second;
}

void CallTime::on_call_received(AgentId caller, CallId call) {
  const auto sent = unconfirmed_calls_.extract({caller, call});
  if (!sent) return;
  if (const auto job = unconfirmed_.extract({caller, sent.mapped()})) open(caller, sent.mapped(), job.mapped());
}

void CallTime::open(AgentId member, ConversationKey conversation, std::uint64_t job) {
  const Time submitted = jobs_.try_emplace(job, JobTimes{last_, last_}).first->second.submitted;
  OpenConversations& own = open_[member];
  if (own.jobs.emplace(conversation, job).second) own.by_submission.emplace(submitted, conversation);
}

void CallTime::close(AgentId member, ConversationKey conversation) {
  unconfirmed_.erase({member, conversation});
  const auto own = open_.find(member);
  if (own == open_.end()) return;
  const auto ended = own->second.jobs.extract(conversation);
  if (!ended) return;

  JobTimes& job = jobs_.at(ended.mapped());
  job.last_activity = last_;
  mark(job.submitted);
  own->second.by_submission.erase({job.submitted, conversation});
  if (own->second.jobs.empty()) open_.erase(own);
}

void CallTime::mark(Time submitted) {
  while (!marks_.empty() && marks_.back().submitted >= submitted) marks_.pop_back();
  marks_.push_back({submitted, total_});
}

/// The time from which a live member has a conversation for a job that was submitted by `latest`, or kNever. Each
/// downtime begins with an event, so the member stays live until the next one. But no event marks the end of a pause.
Time CallTime::first_live(Time latest) const {
  Time first = kNever;
  for (const auto& [member, conversations] : open_) {
    if (conversations.by_submission.begin()->first > latest) continue;
    Time up = last_;
    for (const Downtime& downtime : faults_.downtimes(member, {last_, kNever}))
      if (downtime.window.contains(up)) up = downtime.window.until;
    first = std::min(first, up);
    if (first == last_) break;
  }
  return first;
}

}  // namespace conclave
