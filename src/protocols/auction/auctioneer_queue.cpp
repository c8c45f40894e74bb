// Tasks that wait for bidders. A bid reserves capacity until its auction is awarded, so idle bidders decline a call
// that overlaps another. Such a task joins a queue. Whenever an auction of this auctioneer releases its bidders, the
// first task of the queue is offered again. Auctions of other auctioneers are not visible, so there is randomised
// exponential backoff between calls that they may have blocked.
//
// A task does not wait if the auctioneer knows that the busy bidders are working: it has `due` for that.

#include <algorithm>

#include "core/distribution.hpp"
#include "core/estimate.hpp"
#include "protocols/auction/auctioneer.hpp"

namespace conclave {

namespace {
constexpr std::uint32_t kBlockedDoublingsMax = 5;
}  // namespace

/// True if a bidder may have declined only because it had reserved its capacity for another auction.
bool Auctioneer::bidders_were_reserved(const View& view, const Session& session) const {
  std::set<AgentId> busy;
  for (const auto& [bidder, reason] : session.declined)
    if (reason == "busy") busy.insert(bidder);
  if (busy.empty()) return false;
  if (session.overlapped || view.peers.count > 1) return true;
  for (const auto& [number, other] : sessions_)
    for (const TaskState& state : other.states)
      if (state.contract) busy.erase(state.contract->bidder);
  return !busy.empty();
}

/// Queues the task if it may wait, and returns the latest time of its next call.
std::optional<Time> Auctioneer::wait_for_bidders(const View& view, const Session& session, std::size_t at) {
  const AuctionTask& task = session.tasks[at];
  const auto known = errands_.find(task.number);
  const std::uint32_t retries = known == errands_.end() ? 0 : known->second.busy_retries;
  if (session.states[at].attempts > 0 || retries >= options_.busy_retries || !bidders_were_reserved(view, session))
    return std::nullopt;
  Errand& errand = errand_of(task);
  errand.busy_retries++;
  errand.queued_from = session.number;
  queue_.push_back(task.number);
  const Duration turn = repeated(usual_bidding(), std::uint64_t{2} << kBlockedDoublingsMax) + options_.bidding_most() +
                        repeated(options_.answer_within, std::uint64_t{options_.reawards} + 1);
  return view.now + repeated(turn, queue_.size() + reserving_.size());
}

/// Schedules the first task of the queue after `ended` has released its bidders.
void Auctioneer::call_next_waiting(const View& view, const Session& ended, Outbox& out) {
  const bool had_bids = !ended.bids.empty();
  if (had_bids) blocked_calls_ = 0;
  if (queue_.empty() || (!had_bids && !reserving_.empty())) return;
  const bool blocked = !had_bids && !ended.overlapped;
  if (blocked) blocked_calls_ = std::min(blocked_calls_ + 1, kBlockedDoublingsMax);
  Duration delay{};
  if (blocked || view.peers.count > 1) {
    const Duration window = repeated(usual_bidding(), std::uint64_t{1} << blocked_calls_);
    delay =
        Duration(static_cast<std::int64_t>(draw_below(view.random.next(), static_cast<std::uint64_t>(window.count()))));
  }
  const std::uint64_t task = queue_.front();
  queue_.pop_front();
  Errand& errand = errands_.at(task);
  errand.call_at = std::min(errand.call_at, view.now + delay);
  out.set_timer({.name = kCall, .id = task}, std::max(Duration::zero(), errand.call_at - view.now));
}

/// Removes the task of `tasks` from the queue, and appends the tasks that were declined in one lot with it.
void Auctioneer::take_from_queue(std::vector<AuctionTask>& tasks, Outbox& out) {
  const std::uint64_t lot = std::exchange(errands_.at(tasks.front().number).queued_from, 0);
  if (lot == 0) return;
  std::erase(queue_, tasks.front().number);
  while (!queue_.empty() && queue_.front() == tasks.back().number + 1) {
    Errand& next = errands_.at(queue_.front());
    if (next.queued_from != lot) return;
    next.queued_from = 0;
    next.calls++;
    tasks.push_back(next.task);
    out.cancel_timer({.name = kCall, .id = queue_.front()});
    queue_.pop_front();
  }
}

}  // namespace conclave
