// Tasks with `due`. Such a task is offered until its last call, because later calls could only delay the tasks that can
// still be done.
//
// A plain call leaves time for the full timers of the bidding and the award, and for the winner's promise with its
// `slack` and `margin`. If that is too much, the call is rushed: it leaves only the estimated time of the messages and
// of the computation, and its contract ends at `due`. Those estimates can be wrong, so rushed tasks wait behind the
// others and get only the bidders that would otherwise idle.

#include <algorithm>

#include "protocols/auction/auctioneer.hpp"
#include "protocols/auction/input_link.hpp"
#include "protocols/auction/shortest_promise.hpp"
#include "protocols/auction/waiting_tasks.hpp"

namespace conclave {

/// The window of an auction in rounds is far longer than a single task needs.
Duration Auctioneer::least_bidding() const {
  return options_.lot > 1 ? bidding_most_ : std::min(bidding_most_, 2 * usual_bidding() + thinking_);
}

Duration Auctioneer::bidding_allowed(Time now, const AuctionTask& task, Time due) const {
  return now + bidding_most_ <= last_plain_call(task, due) + least_bidding() ? bidding_most_ : least_bidding();
}

Time Auctioneer::last_plain_call(const AuctionTask& task, Time due) const {
  Duration promise = std::max(shortest_promise_->of(task), Duration(1));
  if (task.input_bytes > 0 && shortest_promise_->is_known() && !task.calls)  // the input can take more than the slack
    promise = std::max(promise, shortest_promise_->computing_time(promise) + limits_.transmission(task.input_bytes));
  return due - promise - options_.answer_within - least_bidding();
}

/// The time of a conversation with a model is random, so such a task has no rushed call.
Time Auctioneer::last_call(const AuctionTask& task, Time due) const {
  const Time plain = last_plain_call(task, due);
  if (!shortest_promise_->is_known() || task.calls) return plain;
  const Duration computing = shortest_promise_->computing_time(shortest_promise_->of(task));
  return std::max(plain, due - computing - rushed_handover(task) - rushed_bidding());
}

Time Auctioneer::next_forced_call(Time now, const AuctionTask& task, Time due) const {
  const Time plain = last_plain_call(task, due);
  return now < plain ? plain : last_call(task, due);
}

bool Auctioneer::is_rushed(Time now, const Errand& errand) const {
  return errand.due && (errand.rushed || now > last_plain_call(errand.task, *errand.due)) &&
         now <= last_call(errand.task, *errand.due);
}

Duration Auctioneer::rushed_handover(const AuctionTask& task) const {
  // The award, its answer and the start take one and a half round trips.
  const Duration input = limits_.transmission(task.input_bytes);
  return sale_times_.handover + extra_round_trip_ * 3 / 2 + input + input / 4;
}

Duration Auctioneer::rushed_bidding() const {
  const bool may_shorten = options_.close_early.value_or(true) && !mechanism_->in_rounds();
  return may_shorten ? std::min(least_bidding(), sale_times_.bidding + extra_round_trip_) : least_bidding();
}

/// Bids can be slower than estimated, so they also get half of the time that the fastest bidder can spare.
Duration Auctioneer::rushed_window(Time now, const AuctionTask& task, Time due) const {
  return std::min(least_bidding(), rushed_bidding() + (last_call(task, due) - now) / 2);
}

Duration Auctioneer::rushed_limit(Time now, const AuctionTask& task, Time due) const {
  if (!shortest_promise_->is_known() || task.calls || now > last_call(task, due)) return {};
  const Duration computing = due - now - rushed_window(now, task, due) - rushed_handover(task);
  const Duration plain = due - now - least_bidding() - options_.answer_within;
  return std::min(time_limit(task), std::max(plain, shortest_promise_->promise_for(std::max(computing, Duration()))));
}

/// The bidders that are excluded, or have asked for more time than even a rushed call could allow.
std::set<AgentId> Auctioneer::too_slow_bidders(Time now, const Session& session, std::size_t at) const {
  std::set<AgentId> slow = session.excluded;
  for (const AgentId bidder : session.skipped) slow.erase(bidder);
  const TaskState& state = session.states[at];
  if (!state.due || !state.setback.missed.contains(BidLimit::due)) return slow;
  const AuctionTask& task = session.tasks[at];
  const Duration limit = std::max(task.within, rushed_limit(now, task, *state.due));
  for (const auto& [bidder, bid] : session.bids)
    for (const TaskOffer& offer : bid->offers)
      if (offer.task == task.number && offer.duration > limit) slow.insert(bidder);
  return slow;
}

/// Rushes the task if one of the rejected bidders would then be in time.
std::optional<Time> Auctioneer::next_call_without_slack(Time now, const Session& session, std::size_t at) {
  const TaskState& state = session.states[at];
  if (!state.due || state.rushed || !state.setback.missed.contains(BidLimit::due)) return std::nullopt;
  const AuctionTask& task = session.tasks[at];
  const auto fits = [&task, limit = rushed_limit(now, task, *state.due)](const TaskOffer& offer) {
    return offer.task == task.number && offer.duration > task.within && offer.duration <= limit;
  };
  const auto has_fitting_offer = [&](const auto& bid) { return std::ranges::any_of(bid.second->offers, fits); };
  if (std::ranges::none_of(session.bids, has_fitting_offer)) return std::nullopt;
  Errand& errand = errands_.at(task.number);
  errand.rushed = true;
  return enqueue(now, errand, {});
}

Time Auctioneer::input_needed_by(Time due, Duration promise) const {
  const Duration computing = shortest_promise_->is_known() ? shortest_promise_->computing_time(promise) : promise;
  return due - computing - sale_times_.handover - extra_round_trip_ * 3 / 2;
}

/// False if the task has a bid, but must wait for the inputs of other tasks.
bool Auctioneer::admit_input(Time now, Session& session, std::size_t at) {
  const AuctionTask& task = session.tasks[at];
  TaskState& state = session.states[at];
  state.link_busy =
      state.due && task.input_bytes > 0 && session.has_untried_bid(at) &&
      !input_link_->admit(now, task.input_bytes, input_needed_by(*state.due, shortest_promise_->of(task)));
  return !state.link_busy;
}

std::optional<Time> Auctioneer::wait_for_link(Time now, const Session& session, std::size_t at) {
  if (!session.states[at].link_busy) return std::nullopt;
  return enqueue(now, errands_.at(session.tasks[at].number), {});
}

bool Auctioneer::cannot_meet_due(Time now, const Session& session, std::size_t at) const {
  const std::optional<Time> due = session.states[at].due;
  return due && (now >= last_call(session.tasks[at], *due) || too_slow_bidders(now, session, at).size() == asked());
}

/// In rounds, a cheap bidder that is too slow drives out those that would be in time. The next call leaves it out.
std::optional<Time> Auctioneer::next_call_without_slow_bidders(Time now, const Session& session, std::size_t at) {
  if (!mechanism_->in_rounds() || !session.states[at].due) return std::nullopt;
  std::set<AgentId>& excluded = errands_.at(session.tasks[at].number).excluded;
  const std::size_t before = excluded.size();
  excluded.merge(too_slow_bidders(now, session, at));
  const bool others_idle = excluded.size() + session.declined.size() < asked();
  return excluded.size() > before && others_idle ? std::optional(now) : std::nullopt;
}

std::optional<Time> Auctioneer::next_call_until_due(Time now, const Session& session, std::size_t at) const {
  const Time again = now + options_.call_again;
  const Time last = next_forced_call(now, session.tasks[at], session.states[at].due.value_or(now));
  return again <= last || another_call_may_help(session, at) ? std::optional(std::min(again, last)) : std::nullopt;
}

/// True if a task is rushed, or if full bid windows for this auction and all waiting tasks would take more than 10% of
/// the time until its last plain call. Bidders idle during those windows, so tasks would miss their `due`.
bool Auctioneer::is_short_of_time(Time now, const Session& session) const {
  constexpr std::uint64_t kTimeLeftPerBiddingTime = 10;
  if (std::ranges::any_of(session.states, &TaskState::rushed)) return true;
  const bool will_wait = session.bids.empty() && session.declined.size() == asked() && session.busy_bidders() > 0;
  return session.due && (waiting_->in_use() || will_wait) &&
         repeated(bidding_most_, kTimeLeftPerBiddingTime * (waiting_->size() + 1)) >
             last_plain_call(session.tasks.front(), *session.due) - now;
}

/// A longer queue can make the open auctions short of time after their last answer has arrived.
void Auctioneer::close_answered_auctions(Time now, Outbox& out) const {
  if (options_.close_early || mechanism_->in_rounds()) return;
  for (const std::uint64_t number : reserving_)
    if (const Session& open = sessions_.at(number);
        !open.settled && open.all_answered(bidders_) && is_short_of_time(now, open))
      out.set_timer({.name = kDeadline, .id = number}, Duration::zero());
}

/// A bidder that has finished another auctioneer's task idles until the next call, so calls must be much more frequent
/// than the ends of its tasks.
Duration Auctioneer::longest_backoff(const AuctionTask& task) const {
  constexpr std::int64_t kCallsPerPromise = 8;
  if (!shortest_promise_->is_known() || task.calls) return options_.call_again;
  return std::max(usual_bidding(), shortest_promise_->of(task) / kCallsPerPromise);
}

/// One silent bidder keeps an auction from closing early, so an auctioneer that is short of time shortens the window.
Duration Auctioneer::bid_window(const Session& session) const {
  Duration window = bidding_most_;
  if (mechanism_->in_rounds() && session.due) {
    window = bidding_allowed(session.opened, session.tasks.front(), *session.due);
  } else if (options_.close_early.value_or(true) && session.opened < measured_window_.valid_until &&
             is_short_of_time(session.opened, session)) {
    window = std::min(window, measured_window_.length);
  }
  for (std::size_t at = 0; at < session.tasks.size(); at++)
    if (const TaskState& state = session.states[at]; state.rushed && state.due)
      window = std::min(window, rushed_window(session.opened, session.tasks[at], *state.due));
  return window;
}

/// If an answer is missing, only a full window shows how long answers take. The window that is derived from it expires,
/// because bidders can become slower.
void Auctioneer::measure_answers(Time now, const Session& session) {
  constexpr std::uint64_t kWindowPerAnswerTime = 4, kValidWindows = 50;
  const bool full = session.deadline - session.opened == bidding_most_ && now >= session.deadline;
  const bool missing = session.bids.size() + session.declined.size() + session.excluded.size() < asked();
  if ((full || !missing || session.closed_early) && session.slowest_answer > Duration())
    extra_round_trip_ = std::max(Duration(), session.slowest_answer + session.slowest_answer / 4 - sale_times_.bidding);
  if (window_ || !full || !missing || session.slowest_answer == Duration()) return;
  measured_window_ = {repeated(session.slowest_answer, kWindowPerAnswerTime) + thinking_,
                      now + repeated(bidding_most_, kValidWindows)};
}

}  // namespace conclave
