// Tasks with `due`, which are offered until their last call (detail/call_times.hpp).

#include <algorithm>

#include "protocols/auction/auctioneer.hpp"
#include "protocols/auction/input_link.hpp"

namespace conclave {

/// The bidders that are excluded, or have asked for more time than even a rushed call could allow.
std::set<AgentId> Auctioneer::too_slow_bidders(Time now, const Session& session, std::size_t at) const {
  std::set<AgentId> slow = session.excluded;
  for (const AgentId bidder : session.skipped) slow.erase(bidder);
  const TaskState& state = session.states[at];
  if (!state.due || !state.setback.missed.contains(BidLimit::due)) return slow;
  const AuctionTask& task = session.tasks[at];
  const Duration limit = std::max(task.within, times_.rushed_limit(now, task, *state.due));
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
  const auto fits = [&task, limit = times_.rushed_limit(now, task, *state.due)](const TaskOffer& offer) {
    return offer.task == task.number && offer.duration > task.within && offer.duration <= limit;
  };
  const auto has_fitting_offer = [&](const auto& bid) { return std::ranges::any_of(bid.second->offers, fits); };
  if (std::ranges::none_of(session.bids, has_fitting_offer)) return std::nullopt;
  schedule_.rush(task.number);
  return queue_.enqueue(now, task.number);
}

/// False if the task has a bid, but must wait for the inputs of other tasks.
bool Auctioneer::admit_input(Time now, Session& session, std::size_t at) {
  const AuctionTask& task = session.tasks[at];
  TaskState& state = session.states[at];
  state.link_busy =
      state.due && task.input_bytes > 0 && session.has_untried_bid(at) &&
      !input_link_->admit(now, task.input_bytes, times_.input_needed_by(*state.due, times_.shortest_promise(task)));
  return !state.link_busy;
}

std::optional<Time> Auctioneer::wait_for_link(Time now, const Session& session, std::size_t at) {
  if (!session.states[at].link_busy) return std::nullopt;
  return queue_.enqueue(now, session.tasks[at].number);
}

bool Auctioneer::cannot_meet_due(Time now, const Session& session, std::size_t at) const {
  const std::optional<Time> due = session.states[at].due;
  return due &&
         (now >= times_.last_call(session.tasks[at], *due) || too_slow_bidders(now, session, at).size() == asked());
}

/// In rounds, a cheap bidder that is too slow drives out those that would be in time. The next call leaves it out.
std::optional<Time> Auctioneer::next_call_without_slow_bidders(Time now, const Session& session, std::size_t at) {
  if (!mechanism_->in_rounds() || !session.states[at].due) return std::nullopt;
  const std::uint64_t task = session.tasks[at].number;
  const std::size_t before = schedule_.at(task).excluded.size();
  const std::size_t excluded = schedule_.exclude(task, too_slow_bidders(now, session, at));
  const bool others_idle = excluded + session.declined.size() < asked();
  return excluded > before && others_idle ? std::optional(now) : std::nullopt;
}

std::optional<Time> Auctioneer::next_call_until_due(Time now, const Session& session, std::size_t at) const {
  const Time again = now + options_.call_again;
  const Time last = times_.next_forced_call(now, session.tasks[at], session.states[at].due.value_or(now));
  return again <= last || another_call_may_help(session, at) ? std::optional(std::min(again, last)) : std::nullopt;
}

/// A longer queue can make the open auctions short of time after their last answer has arrived.
void Auctioneer::close_answered_auctions(Time now, Outbox& out) const {
  if (options_.close_early || mechanism_->in_rounds()) return;
  for (const std::uint64_t number : sessions_.reserving())
    if (const Session& open = sessions_.by_number().at(number);
        !open.settled && open.all_answered(bidders_) && queue_.is_short_of_time(now, open))
      out.set_timer({.name = kDeadline, .id = number}, Duration::zero());
}

}  // namespace conclave
