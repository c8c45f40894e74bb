#include "protocols/auction/detail/call_queue.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "core/backoff.hpp"
#include "core/clock.hpp"
#include "core/distribution.hpp"
#include "core/estimate.hpp"
#include "protocols/auction/selling/adaptive_window.hpp"
#include "protocols/auction/selling/input_link.hpp"
#include "protocols/auction/selling/waiting_tasks.hpp"
#include "words/auction/task_queued.hpp"

namespace conclave {

namespace {

constexpr std::uint32_t kBlockedDoublingsMax = 5;
constexpr std::uint32_t kBlockedCallsMax = 12;

/// Returns the bidders that have answered and have room, as far as the auctioneer knows.
std::set<AgentId> idle_bidders(const Session& session) {
  std::set<AgentId> idle;
  for (const auto& [bidder, bid] : session.bids) idle.insert(idle.end(), bidder);
  for (const auto& [bidder, reason] : session.declined)
    if (reason != kBusyReason) idle.insert(bidder);
  for (const TaskState& state : session.states)
    for (const AgentId bidder : state.tried) idle.erase(bidder);
  return idle;
}

/// Returns the idle bidders. If the awards have run out, it leaves out those with a considered bid for the task at this
/// position.
std::set<AgentId> unsuitable_bidders(const Session& session, std::size_t at, bool awards_ran_out) {
  std::set<AgentId> idle = idle_bidders(session);
  for (const Evaluated& each : session.evaluated)
    if (awards_ran_out && each.offer.task == session.tasks[at].number) idle.erase(each.bidder);
  return idle;
}

}  // namespace

CallQueue::CallQueue(const Context& context) : context_(context), waiting_(std::make_unique<WaitingTasks>()) {}

CallQueue::~CallQueue() = default;

bool CallQueue::in_use() const {
  return waiting_->in_use();
}

bool CallQueue::contains(std::uint64_t task) const {
  return waiting_->contains(task);
}

bool CallQueue::waits_for_workers(const TaskState& state) const {
  return state.due || context_.options.busy_wait > Duration();
}

std::uint32_t CallQueue::busy_retries(std::uint64_t task) const {
  const auto wait = waits_.find(task);
  return wait == waits_.end() ? 0 : wait->second.busy_retries;
}

/// True if a task is rushed, or if full bid windows for this auction and all waiting tasks would take more than 10% of
/// the time until its last plain call. Bidders idle during those windows, so tasks would miss their `due`.
bool CallQueue::is_short_of_time(Time now, const Session& session) const {
  constexpr std::uint64_t kTimeLeftPerBiddingTime = 10;
  if (std::ranges::any_of(session.states, &TaskState::rushed)) return true;

  const bool will_wait =
      session.bids.empty() && session.declined.size() == session.field(context_.asked) && session.busy_bidders() > 0;
  return session.due && (waiting_->in_use() || will_wait) &&
         repeated(context_.times.longest_bidding(), kTimeLeftPerBiddingTime * (waiting_->size() + 1)) >
             context_.times.last_plain_call(session.tasks.front(), *session.due) - now;
}

bool CallQueue::queue_behind_others(const View& view, const std::vector<AuctionTask>& tasks, Outbox& out) {
  const auto can_queue = [&](const AuctionTask& task) {
    const ScheduledTask& listed = context_.schedule.at(task.number);
    return listed.calls == 0 && (!listed.due || view.now < end_of_wait(task, listed.due, view.now));
  };
  if (!waiting_->in_use() || !std::ranges::all_of(tasks, can_queue)) return false;

  for (const AuctionTask& task : tasks) {
    const Time latest = enqueue(view.now, task.number, {});
    context_.schedule.schedule_call(view.now, task.number, latest, out);
    out.emit(TaskQueued{.task = task.number, .called_by = true_time_at(view, latest)});
  }
  return true;
}

void CallQueue::schedule_turn_if_first(const View& view, std::uint64_t task, Outbox& out) {
  if (turn_is_over() && waiting_->next().task == task) schedule_turn(view, view.peers.count > 1, out);
}

std::optional<Time> CallQueue::wait_for_bidders(const View& view, const Session& session, std::size_t at) {
  if (!lacks_bidder(session, at)) return std::nullopt;

  const TaskState& state = session.states[at];
  const std::uint64_t task = session.tasks[at].number;
  const auto known = waits_.find(task);
  const Time since = known == waits_.end() ? view.now : std::min(view.now, known->second.since);
  if (view.now >= end_of_wait(session.tasks[at], state.due, since) &&
      (state.due || busy_retries(task) >= context_.options.busy_retries || !bidders_were_reserved(view, session)))
    return std::nullopt;

  context_.schedule.keep(session.tasks[at]);
  Wait& wait = waits_[task];
  wait.busy_retries++;

  const bool awards_ran_out = state.attempts > 0 && session.has_untried_bid(at);
  // Bidders that claim to have room and then decline must not use up the awards of every call.
  if (awards_ran_out && session.needs_room) {
    wait.skipped = session.skipped;
    wait.skipped.insert(state.busy.begin(), state.busy.end());
  }
  return enqueue(view.now, task, unsuitable_bidders(session, at, awards_ran_out));
}

/// A task with `due` is called out of turn if only `call_again` is left for its work, at its last plain call, and at
/// its last call.
Time CallQueue::enqueue(Time now, std::uint64_t task, std::set<AgentId> unsuitable) {
  CONCLAVE_ASSERT(!contains(task));
  const ScheduledTask& listed = context_.schedule.at(task);
  Wait& wait = waits_[task];
  wait.since = std::min(now, wait.since);

  const bool rushed = context_.schedule.is_rushed(now, task);
  waiting_->add({listed.task.needed().priority, rushed, (task - 1) / context_.options.lot, task}, std::move(unsuitable),
                context_.sessions.latest());

  if (listed.due && !rushed) {
    const Time urgent =
        *listed.due - context_.options.answer_within - context_.times.longest_bidding() - context_.options.call_again;
    if (now < urgent) return urgent;
  }
  const Time end = end_of_wait(listed.task, listed.due, wait.since);
  return now < end ? end : now + repeated(longest_turn(), waiting_->size() + context_.sessions.reserving().size());
}

/// The timer fires when the task's turn has come, or when its wait is over.
void CallQueue::call(std::uint64_t task, const OpenAuction& open, Outbox& out) {
  if (!turn_is_over()) return open(take_from_queue(task, out));

  const std::vector<std::uint64_t> others = waiting_->begin_turn(task);
  open(take_from_queue(task, out));
  for (const std::uint64_t other : others) {
    if (!waiting_->contains(other)) continue;
    context_.schedule.cancel_call(other, out);
    open(take_from_queue(other, out));
  }
  waiting_->end_calls(context_.sessions.latest());
}

void CallQueue::prepare(Session& session) {
  session.ends_before = contracts_ended_;
  const auto wait = waits_.find(session.tasks.front().number);
  if (wait == waits_.end()) return;

  session.skipped = std::exchange(wait->second.skipped, {});
  session.excluded.insert(session.skipped.begin(), session.skipped.end());
  session.needs_room = context_.mechanism.confirms() && waits_for_workers(session.states.front());
}

void CallQueue::withdraw(const View& view, std::uint64_t task, Outbox& out) {
  if (!contains(task)) return;
  waiting_->remove(task);
  schedule_turn(view, false, out);  // The next turn may have been its own.
}

void CallQueue::forget(std::uint64_t task) {
  CONCLAVE_ASSERT(!contains(task));
  waits_.erase(task);
}

void CallQueue::note_call_result(const View& view, const Session& ended, Outbox& out) {
  const bool had_bids = !ended.bids.empty();
  if (had_bids) blocked_calls_ = 0;
  if (!waiting_->in_use()) return;

  const auto has_contract = [](const TaskState& state) { return state.contract.has_value(); };
  WaitingTasks::CallResult result{.awarded = std::ranges::any_of(ended.states, has_contract),
                                  .outdated = ended.overlapped || !ended.skipped.empty(),
                                  .idle = idle_bidders(ended)};
  result.spare = !result.idle.empty() || (result.awarded && (context_.asked == 1 || !ended.invited.empty()));
  result.only_own = !result.awarded && waits_for_workers(ended.states.front()) && lacks_bidder(ended, 0) &&
                    !bidders_were_reserved(view, ended);
  waiting_->note(result);

  if (ended.ends_before != contracts_ended_)
    waiting_->note_free_capacity();
  else if (!had_bids && !result.outdated && !result.only_own && waiting_->size() > 0)
    blocked_calls_ = std::min(blocked_calls_ + 1, kBlockedCallsMax);
  schedule_turn(view, view.peers.count > 1, out);
}

void CallQueue::note_free_capacity(const View& view, Outbox& out) {
  contracts_ended_++;
  blocked_calls_ = 0;
  waiting_->note_free_capacity();
  schedule_turn(view, false, out);
}

/// True if a bidder may have been busy for another reason than a contract of this auctioneer.
bool CallQueue::bidders_were_reserved(const View& view, const Session& session) const {
  const bool has_rivals = session.overlapped || view.peers.count > 1;
  if (has_rivals && session.busy_bidders() > 0) return true;

  std::set<AgentId> busy;
  for (const auto& [bidder, reason] : session.declined)
    if (reason == kBusyReason) busy.insert(bidder);
  for (const TaskState& state : session.states) busy.insert(state.busy.begin(), state.busy.end());
  if (busy.empty()) return false;
  if (has_rivals) return true;

  for (const auto& [number, other] : context_.sessions.by_number())
    for (const TaskState& state : other.states)
      if (state.contract) busy.erase(state.contract->bidder);
  return !busy.empty();
}

/// True if no contract of the task has failed, and a busy bidder might take it later.
bool CallQueue::lacks_bidder(const Session& session, std::size_t at) const {
  const TaskState& state = session.states[at];
  if (state.attempts > state.busy.size()) return false;
  if (session.busy_bidders() > 0 || !state.busy.empty()) return true;
  if (!waits_for_workers(state)) return false;
  // Rounds leave only the winning bid of each task.
  return std::ranges::any_of(session.evaluated, [&](const Evaluated& each) {
    return (context_.mechanism.in_rounds() || each.offer.task == session.tasks[at].number) &&
           session.holds_contract(each.bidder);
  });
}

/// The time of the last call of a task that has waited since `since`.
Time CallQueue::end_of_wait(const AuctionTask& task, std::optional<Time> due, Time since) const {
  return due ? context_.times.last_call(task, *due) : since + context_.options.busy_wait;
}

/// The longest time from one turn to the next, if bidders are only reserved.
Duration CallQueue::longest_turn() const {
  return backed_off(context_.times.usual_bidding(), kBlockedDoublingsMax + 1) + context_.times.longest_bidding() +
         repeated(context_.options.answer_within, std::uint64_t{context_.options.reawards} + 1);
}

/// The random delay of a call is below this. It starts at the time for which another auction holds the bidders. If that
/// is short, it grows faster, so that `busy_retries` still outlast bidders that are working.
Duration CallQueue::backoff_range() const {
  const Duration plain = backed_off(context_.times.usual_bidding(), blocked_calls_, kBlockedDoublingsMax);
  return context_.window
             ? std::min(plain, repeated(context_.window->length(), std::uint64_t{2} << (2 * blocked_calls_)))
             : plain;
}

bool CallQueue::turn_is_over() const {
  return waiting_->turn_is_over(context_.sessions.reserving());
}

/// Removes the task from the queue, and with it the following tasks of its lot.
std::vector<AuctionTask> CallQueue::take_from_queue(std::uint64_t first, Outbox& out) {
  const auto joins = [&](std::uint64_t task) {
    return (task - 1) % context_.options.lot != 0 && waiting_->contains(task) &&
           context_.schedule.at(task).excluded == context_.schedule.at(first).excluded;
  };
  CONCLAVE_ASSERT(contains(first));

  std::vector<AuctionTask> tasks;
  for (std::uint64_t task = first; task == first || joins(task); task++) {
    tasks.push_back(context_.schedule.at(task).task);
    waiting_->remove(task);
    if (task != first) context_.schedule.cancel_call(task, out);
  }
  return tasks;
}

/// With `jitter`, even a call that may succeed at once is delayed, so that competing auctioneers do not collide.
void CallQueue::schedule_turn(const View& view, bool jitter, Outbox& out) {
  if (!turn_is_over()) return;
  const WaitingTasks::Next next = waiting_->next();
  if (next.task == 0) return;

  const ScheduledTask& listed = context_.schedule.at(next.task);
  const Duration longest = listed.due ? context_.options.call_again : longest_turn();
  Duration delay{};
  if (next.delay == WaitingTasks::Delay::poll) {
    delay = longest;  // a bidder may also come back after a failure
  } else if (next.delay == WaitingTasks::Delay::backoff || jitter) {
    Duration window = std::min(backoff_range(), longest);
    if (listed.due) window = std::min(window, context_.times.longest_backoff(listed.task));
    delay =
        Duration(static_cast<std::int64_t>(draw_below(view.random.next(), static_cast<std::uint64_t>(window.count()))));
  }

  if (listed.due && listed.task.input_bytes > 0) delay = std::max(delay, context_.input_link.busy_until() - view.now);
  context_.schedule.advance_call(view.now, next.task, delay, out);
}

}  // namespace conclave
