// Offering a task again, in an auction of its own, after an auction has ended without the task being done.
//
// A task with `due` is offered every `call_again` while there is time. Any other task is offered again only if a lost
// message or a failed bidder can explain the failure, with exponential backoff, and within the same budget as the
// awards of one auction: `reawards` further attempts. Retries with the same delay run one after the other, because a
// bidder keeps room for each auction in which it bids.
//
// When that budget is used up, the task gets `recalls` further auctions. If the ranking still had bidders, the next
// auction starts at once and leaves out those that have failed.

#include <algorithm>

#include "protocols/auction/auctioneer.hpp"
#include "words/auction/missed.hpp"

namespace conclave {

/// Schedules another auction for the task. False if there is to be none.
bool Auctioneer::put_off(const View& view, Session& session, std::size_t at, const std::string& reason, Outbox& out) {
  const std::uint64_t task = session.tasks[at].number;
  std::optional<Time> again = session.due ? next_call_until_due(view.now, task) : wait_for_bidders(view, session, at);
  if (!again && !session.due) again = next_call_after_failure(view.now, session, at);
  if (!again) return false;
  errands_.at(task).call_at = *again;
  out.set_timer({.name = kCall, .id = task}, *again - view.now);
  session.states[at].closed = true;
  auctions_.erase(task);
  TaskPutOff event;
  event.auction = session.number;
  event.task = task;
  event.reason = reason;
  event.again = std::max(true_time_at(view, *again), true_time(view));
  out.emit(std::move(event));
  return true;
}

std::optional<Time> Auctioneer::next_call_until_due(Time now, std::uint64_t task) const {
  const Time again = now + options_.call_again;
  const bool in_time = again + options_.bidding_most() + options_.answer_within < errands_.at(task).due;
  return in_time ? std::optional(again) : std::nullopt;
}

/// If there is to be another auction, also records the failed attempts and the bidders to leave out.
std::optional<Time> Auctioneer::next_call_after_failure(Time now, const Session& session, std::size_t at) {
  constexpr std::uint32_t kDoublingsMax = 5;
  const AuctionTask& task = session.tasks[at];
  const TaskState& state = session.states[at];
  const auto known = errands_.find(task.number);
  const std::uint32_t recalls = known == errands_.end() ? 0 : known->second.recalls;
  const std::uint32_t attempts = earlier_attempts(task.number) + std::max(1U, state.attempts);
  const bool recall = recalls > 0 || attempts > options_.reawards;
  const bool ranking_left = attempts > options_.reawards && state.attempts > 0 && session.has_untried_bid(at);
  if ((recall && recalls >= options_.recalls.value_or(0)) || !(ranking_left || another_call_may_help(session, at)))
    return std::nullopt;
  Errand& errand = errand_of(task);
  errand.attempts = recall ? 0 : attempts;
  errand.recalls += recall;
  // Rounds leave no ranking, and a failed bidder would win again. It is asked again only if no other bidder bids.
  const bool exclude = ranking_left || (mechanism_->in_rounds() && state.attempts > 0);
  if (exclude) errand.excluded.insert(state.tried.begin(), state.tried.end());
  if (!exclude || errand.excluded.size() == asked()) errand.excluded.clear();
  if (ranking_left) return now;
  const std::uint32_t doublings = std::min(errand.calls - errand.busy_retries - 1, kDoublingsMax);
  Time& free_at = retries_free_at_[doublings];
  const Time again = std::max(now + repeated(options_.call_again, std::uint64_t{1} << doublings), free_at);
  free_at = again + usual_bidding() + options_.answer_within * 2;
  return again;
}

bool Auctioneer::another_call_may_help(const Session& session, std::size_t at) const {
  const TaskState& state = session.states[at];
  if (state.attempts > 0) return state.maybe_lost || mechanism_->in_rounds();
  const auto errand = errands_.find(session.tasks[at].number);
  const bool is_retry = errand != errands_.end() && errand->second.attempts + errand->second.recalls > 0;
  // Each bidder gets one task of a lot, so the bids that were lost may be the ones that this task needed.
  const std::size_t bids = session.bids.size();
  if (bids > 0) return bids < session.tasks.size() && bids + session.declined.size() < asked();
  return is_retry || session.declined.size() < asked();
}

/// The time that bidding for one task usually takes.
Duration Auctioneer::usual_bidding() const {
  // The first round settles the price of a single task. Two more allow for lost bids.
  constexpr std::int64_t kRoundsOfOneTask = PriceRounds::kQuietRounds + 3;
  return mechanism_->in_rounds() ? options_.round * kRoundsOfOneTask : options_.bidding_most();
}

Auctioneer::Errand& Auctioneer::errand_of(const AuctionTask& task) {
  return errands_.try_emplace(task.number, Errand{.task = task, .due = {}, .call_at = {}, .calls = 1}).first->second;
}

std::uint32_t Auctioneer::earlier_attempts(std::uint64_t task) const {
  const auto errand = errands_.find(task);
  return errand == errands_.end() ? 0 : errand->second.attempts;
}

}  // namespace conclave
