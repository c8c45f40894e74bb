// Tasks with `due`. Such a task is offered until its last call, which leaves just the time for the bidding, the award
// and the fastest bidder's promise. Later calls could only delay the tasks that can still be done.

#include <algorithm>

#include "protocols/auction/auctioneer.hpp"
#include "protocols/auction/shortest_promise.hpp"
#include "protocols/auction/waiting_tasks.hpp"

namespace conclave {

namespace {

/// The bidders that are excluded, or have asked for more time than remains until the task is due.
std::set<AgentId> too_slow_bidders(const Session& session, std::size_t at) {
  std::set<AgentId> slow = session.excluded;
  for (const AgentId bidder : session.skipped) slow.erase(bidder);
  if (!session.states[at].setback.missed.contains(BidLimit::due)) return slow;
  const AuctionTask& task = session.tasks[at];
  for (const auto& [bidder, bid] : session.bids)
    for (const TaskOffer& offer : bid->offers)
      if (offer.task == task.number && offer.duration > task.within) slow.insert(bidder);
  return slow;
}

}  // namespace

/// The window of an auction in rounds is far longer than a single task needs.
Duration Auctioneer::least_bidding() const {
  return options_.lot > 1 ? bidding_most_ : std::min(bidding_most_, 2 * usual_bidding() + thinking_);
}

Duration Auctioneer::bidding_allowed(Time now, const AuctionTask& task, Time due) const {
  return now + bidding_most_ <= last_call(task, due) + least_bidding() ? bidding_most_ : least_bidding();
}

Time Auctioneer::last_call(const AuctionTask& task, Time due) const {
  return due - std::max(shortest_promise_->of(task), Duration(1)) - options_.answer_within - least_bidding();
}

bool Auctioneer::cannot_meet_due(Time now, const Session& session, std::size_t at) const {
  const std::optional<Time> due = session.states[at].due;
  return due && (now >= last_call(session.tasks[at], *due) || too_slow_bidders(session, at).size() == asked());
}

/// In rounds, a cheap bidder that is too slow drives out those that would be in time. The next call leaves it out.
std::optional<Time> Auctioneer::next_call_without_slow_bidders(Time now, const Session& session, std::size_t at) {
  if (!mechanism_->in_rounds() || !session.states[at].due) return std::nullopt;
  std::set<AgentId>& excluded = errands_.at(session.tasks[at].number).excluded;
  const std::size_t before = excluded.size();
  excluded.merge(too_slow_bidders(session, at));
  const bool others_idle = excluded.size() + session.declined.size() < asked();
  return excluded.size() > before && others_idle ? std::optional(now) : std::nullopt;
}

std::optional<Time> Auctioneer::next_call_until_due(Time now, const Session& session, std::size_t at) const {
  const Time again = now + options_.call_again;
  const Time last = last_call(session.tasks[at], session.states[at].due.value_or(now));
  return again <= last || another_call_may_help(session, at) ? std::optional(std::min(again, last)) : std::nullopt;
}

/// True if full bid windows for this auction and all waiting tasks would take more than 10% of the time until its last
/// call. Bidders idle during those windows, so tasks would miss their `due`.
bool Auctioneer::is_short_of_time(Time now, const Session& session) const {
  constexpr std::uint64_t kTimeLeftPerBiddingTime = 10;
  return session.due && waiting_->in_use() &&
         repeated(bidding_most_, kTimeLeftPerBiddingTime * (waiting_->size() + 1)) >
             last_call(session.tasks.front(), *session.due) - now;
}

/// One silent bidder keeps an auction from closing early, so an auctioneer that is short of time shortens the window.
Duration Auctioneer::bid_window(const Session& session) const {
  if (mechanism_->in_rounds() && session.due)
    return bidding_allowed(session.opened, session.tasks.front(), *session.due);
  const bool shorten = options_.close_early.value_or(true) && session.opened < measured_window_.valid_until &&
                       is_short_of_time(session.opened, session);
  return shorten ? std::min(measured_window_.length, bidding_most_) : bidding_most_;
}

/// Only a full window shows how long answers take. The measurement expires, because bidders can become slower.
void Auctioneer::measure_answers(Time now, const Session& session) {
  constexpr std::uint64_t kWindowPerAnswerTime = 4, kValidWindows = 50;
  const bool full = session.deadline - session.opened == bidding_most_ && now >= session.deadline;
  const bool missing = session.bids.size() + session.declined.size() + session.excluded.size() < asked();
  if (!full || !missing || session.slowest_answer == Duration()) return;
  measured_window_ = {repeated(session.slowest_answer, kWindowPerAnswerTime) + thinking_,
                      now + repeated(bidding_most_, kValidWindows)};
}

}  // namespace conclave
