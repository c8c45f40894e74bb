// When the bidding ends before its deadline: all bidders have answered, or the missing answers are overdue
// (adaptive_window.hpp).
//
// In rounds, only the first quote gets an answer from every bidder. So these rules end the first round, and the later
// ones then last as long as answers are expected to take.
//
// An early end leaves a bidder little time to withdraw, so a withdrawal also covers a bid that it has overtaken.

#include <algorithm>

#include "protocols/auction/auctioneer.hpp"
#include "protocols/auction/selling/adaptive_window.hpp"
#include "words/auction/bidding_shortened.hpp"

namespace conclave {

/// A bidder that still thinks ignores the first quote, so rounds with such bidders keep their length.
bool Auctioneer::awaits_answers(const Session& session) const {
  if (session.settled || !mechanism_->in_rounds()) return !session.settled;
  return window_ && times_.thinking() == Duration() && session.rounds.round() == 1;
}

/// Is called after each answer, and may end the session.
void Auctioneer::close_if_all_answered(const View& view, Session& session, Outbox& out) {
  if (!awaits_answers(session)) return;

  if (!mechanism_->in_rounds()) session.slowest_answer = view.now - session.opened;
  if (session.all_answered(bidders_)) {
    if (window_ || options_.close_early.value_or(queue_.is_short_of_time(view.now, session)))
      stop_waiting(view, session, out);
  } else if (window_ && window_->is_shortened() && session.bids.size() + session.declined.size() == 1) {
    // The timer starts with the first answer, so that a network which has become slower loses no bid.
    const Duration left = session.opened + window_->length() - view.now;
    out.set_timer({.name = kOverdue, .id = session.number}, std::max(left, Duration()));
  }
}

/// A longer queue can make the open auctions short of time after their last answer has arrived.
void Auctioneer::close_answered_auctions(Time now, Outbox& out) const {
  if (options_.close_early || mechanism_->in_rounds()) return;
  for (const std::uint64_t number : sessions_.reserving())
    if (const Session& open = sessions_.by_number().at(number);
        !open.settled && open.all_answered(bidders_) && queue_.is_short_of_time(now, open))
      out.set_timer({.name = kDeadline, .id = number}, Duration::zero());
}

/// Handles the timer by which the answers to the call or to an award should have arrived.
void Auctioneer::on_overdue(const View& view, Session& session, Outbox& out) {
  // The winner still has `answer_within`, and the other offers stand without their reservations.
  if (session.settled) return end_reservations(view, session, out);
  if (!awaits_answers(session)) return;

  if (const Duration left = session.opened + window_->length() - view.now; left > Duration())
    return out.set_timer({.name = kOverdue, .id = session.number}, left);
  if (!mechanism_->in_rounds()) out.emit(BiddingShortened{.auction = session.number});
  stop_waiting(view, session, out);
}

void Auctioneer::stop_waiting(const View& view, Session& session, Outbox& out) {
  session.closed_early = true;
  if (mechanism_->in_rounds()) return close_round(view, session, out);
  out.cancel_timer({.name = kDeadline, .id = session.number});
  close_bidding(view, session, out);
}

Duration Auctioneer::round_length(const Session& session) const {
  return session.closed_early ? std::min(options_.round, window_->length()) : options_.round;
}

}  // namespace conclave
