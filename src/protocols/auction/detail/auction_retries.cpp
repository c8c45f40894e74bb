#include "protocols/auction/detail/auction_retries.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "core/backoff.hpp"
#include "protocols/auction/selling/invitations.hpp"

namespace conclave {

bool AuctionRetries::has_awards_left(const Session& session, std::size_t at) const {
  return session.states[at].attempts + failures_of(session.tasks[at].number).attempts <= context_.options.reawards;
}

bool AuctionRetries::cannot_meet_due(Time now, const Session& session, std::size_t at) const {
  const std::optional<Time> due = session.states[at].due;
  return due && (now >= context_.times.last_call(session.tasks[at], *due) ||
                 too_slow_bidders(now, session, at).size() == context_.asked);
}

std::optional<AuctionRetries::NextCall> AuctionRetries::schedule_retry(const View& view, const Session& session,
                                                                       std::size_t at, Outbox& out) {
  const TaskState& state = session.states[at];
  CONCLAVE_ASSERT(!state.contract);

  if (state.due && state.attempts > 0) exclude_failed_bidders(session, at);

  std::optional<Time> again = next_call_with_longer_limit(view.now, session, at);
  if (!again) again = wait_for_link(view.now, session, at);
  if (!again) again = next_call_without_slack(view.now, session, at);
  const bool may_continue_pass = !again;
  if (!again) again = next_call_with_other_sample(view.now, session, at);
  const bool continues_pass = may_continue_pass && again;
  if (!again) again = next_call_with_all_bidders(view.now, session, at);
  if (!again) again = context_.queue.wait_for_bidders(view, session, at);

  const TaskSetback& setback = state.setback;
  const bool is_for_silent_bidders = !again && !state.due && state.attempts == 0 && setback.busy > 0 &&
                                     setback.silent > 0 && setback.busy + setback.silent == setback.asked;
  if (!again)
    again = state.due ? next_call_until_due(view.now, session, at) : next_call_after_failure(view.now, session, at);
  if (!again) return std::nullopt;

  if (context_.invitations && !continues_pass)
    context_.invitations->restart_pass_if_over(session, session.tasks[at].number);
  context_.schedule.schedule_call(view.now, session.tasks[at].number, *again, out);
  return NextCall{.latest = *again, .is_for_silent_bidders = is_for_silent_bidders};
}

/// If every bid needs longer than a default `within`, the estimate of the bidders' speed was too high. A few slow
/// bidders do not show that while more are busy.
std::optional<Time> AuctionRetries::next_call_with_longer_limit(Time now, const Session& session, std::size_t at) {
  const AuctionTask& task = session.tasks[at];
  const TaskOptions& plan = context_.options.plan_of(task);
  if (plan.given_within || session.states[at].attempts > 0 || session.busy_bidders() > session.bids.size())
    return std::nullopt;
  std::optional<Duration> shortest;
  for (const auto& [bidder, bid] : session.bids)
    if (const auto offer = std::ranges::lower_bound(bid->offers, task.number, {}, &TaskOffer::task);
        offer != bid->offers.end() && offer->task == task.number)
      shortest = std::min(shortest.value_or(offer->duration), offer->duration);
  if (!shortest || *shortest <= task.within) return std::nullopt;

  const std::optional<Time> due = session.states[at].due;
  const Time again = now + context_.options.answer_within;  // the bidders must have been released
  if (due && *shortest >= *due - again - context_.times.longest_bidding() - context_.options.answer_within)
    return std::nullopt;

  if (!context_.limits.relax(plan, task.operations, *shortest)) return std::nullopt;
  context_.schedule.keep(task);
  return again;
}

std::optional<Time> AuctionRetries::wait_for_link(Time now, const Session& session, std::size_t at) {
  if (!session.states[at].link_busy) return std::nullopt;
  return context_.queue.enqueue(now, session.tasks[at].number);
}

/// Rushes the task if one of the rejected bidders would then be in time.
std::optional<Time> AuctionRetries::next_call_without_slack(Time now, const Session& session, std::size_t at) {
  const TaskState& state = session.states[at];
  if (!state.due || state.rushed || !state.setback.missed.contains(BidLimit::due)) return std::nullopt;

  const AuctionTask& task = session.tasks[at];
  const auto fits = [&task, limit = context_.times.rushed_limit(now, task, *state.due)](const TaskOffer& offer) {
    return offer.task == task.number && offer.duration > task.within && offer.duration <= limit;
  };
  const auto has_fitting_offer = [&](const auto& bid) { return std::ranges::any_of(bid.second->offers, fits); };
  if (std::ranges::none_of(session.bids, has_fitting_offer)) return std::nullopt;

  context_.schedule.rush(task.number);
  return context_.queue.enqueue(now, task.number);
}

/// The next sample has other bidders, so it need not wait for the release of these.
std::optional<Time> AuctionRetries::next_call_with_other_sample(Time now, const Session& session, std::size_t at) {
  if (session.invited.empty() || session.states[at].attempts > 0) return std::nullopt;
  if (!context_.invitations->continue_pass(session, session.tasks[at].number)) return std::nullopt;

  context_.schedule.keep(session.tasks[at]);
  return now;
}

/// A bidder that has failed at a task would win it again with the same bid. One that was only busy has not failed.
void AuctionRetries::exclude_failed_bidders(const Session& session, std::size_t at) {
  const TaskState& state = session.states[at];
  std::set<AgentId> failed = state.tried;
  for (const AgentId bidder : state.busy) failed.erase(bidder);

  const std::uint64_t task = session.tasks[at].number;
  if (context_.schedule.exclude(task, failed) == context_.asked) context_.schedule.readmit_bidders(task);
}

/// The bidders that have failed at a task with `due` get another chance if no other bidder takes it.
std::optional<Time> AuctionRetries::next_call_with_all_bidders(Time now, const Session& session, std::size_t at) {
  const TaskState& state = session.states[at];
  const std::uint64_t task = session.tasks[at].number;
  if (!state.due || state.attempts > 0 || context_.schedule.at(task).excluded.empty()) return std::nullopt;

  context_.schedule.readmit_bidders(task);
  return now + context_.options.answer_within;  // the bidders must have been released
}

std::optional<Time> AuctionRetries::next_call_until_due(Time now, const Session& session, std::size_t at) const {
  // A bid that has had no award shows that another bidder may still take the task.
  if (session.states[at].attempts > 0 && session.has_untried_bid(at)) return now;

  const Time again = now + context_.options.call_again;
  const Time last = context_.times.next_forced_call(now, session.tasks[at], session.states[at].due.value_or(now));
  return again <= last || another_call_may_help(session, at) ? std::optional(std::min(again, last)) : std::nullopt;
}

/// If there is to be another auction, also records the failed attempts and the bidders to leave out.
std::optional<Time> AuctionRetries::next_call_after_failure(Time now, const Session& session, std::size_t at) {
  const AuctionTask& task = session.tasks[at];
  const TaskState& state = session.states[at];

  const auto [earlier_attempts, recalls] = failures_of(task.number);
  const std::uint32_t failures = state.attempts - static_cast<std::uint32_t>(state.busy.size());
  const std::uint32_t attempts = earlier_attempts + std::max(1U, failures);
  // An auction that replaces an outdated ranking inherits the awards that were left.
  const bool has_run_out = attempts > context_.options.reawards;
  const bool recall = has_run_out || (recalls > 0 && !state.next_is_distrusted);
  const bool ranking_left =
      (has_run_out || state.next_is_distrusted) && state.attempts > 0 && session.has_untried_bid(at);
  if ((recall && recalls >= context_.options.recalls.value_or(0)) ||
      !(ranking_left || another_call_may_help(session, at)))
    return std::nullopt;

  context_.schedule.keep(task);
  const Failures used{.attempts = recall ? 0 : attempts, .recalls = recalls + recall};
  CONCLAVE_ASSERT(used.attempts <= context_.options.reawards && used.recalls <= context_.options.recalls.value_or(0));
  failures_[task.number] = used;

  // Rounds leave no ranking, and a failed bidder would win again. It is asked again only if no other bidder bids.
  // A bidder that has failed by its own fault would also win again, if it is the only one with room.
  const bool exclude = ranking_left || (state.attempts > 0 && (context_.mechanism.in_rounds() || !state.maybe_lost));
  if (!exclude || context_.schedule.exclude(task.number, state.tried) == context_.asked)
    context_.schedule.readmit_bidders(task.number);
  return ranking_left ? now : next_call_after_backoff(now, task.number);
}

/// The delay doubles with each earlier call, except those after which the task only waited for busy bidders or went to
/// another sample.
Time AuctionRetries::next_call_after_backoff(Time now, std::uint64_t task) {
  constexpr std::uint32_t kDoublingsMax = 5;
  const std::uint32_t calls = context_.schedule.at(task).calls;
  const std::uint32_t samples = context_.invitations ? context_.invitations->further_samples(task) : 0;
  const std::uint32_t uncounted = context_.queue.busy_retries(task) + samples;
  CONCLAVE_ASSERT(calls > uncounted);
  const std::uint32_t doublings = std::min(calls - uncounted - 1, kDoublingsMax);

  Time& free_at = retries_free_at_[doublings];
  const Time again = std::max(now + backed_off(context_.options.call_again, doublings), free_at);
  // An award and its answer take less than the bidding. `answer_within` is only their timeout, and can be far longer.
  const Duration bidding = context_.times.usual_bidding();
  free_at = again + bidding + 2 * std::min(bidding, context_.options.answer_within);
  return again;
}

bool AuctionRetries::another_call_may_help(const Session& session, std::size_t at) const {
  if (!session.invited.empty() && context_.invitations->has_unheard_bidders(session, session.tasks[at].number))
    return true;

  const TaskState& state = session.states[at];
  const std::size_t asked = session.field(context_.asked);
  if (state.attempts > 0)
    return state.maybe_lost || context_.mechanism.in_rounds() || session.busy_bidders() > 0 ||
           session.bids.size() + session.declined.size() + session.excluded.size() < asked;

  const bool is_retry = failures_.contains(session.tasks[at].number);
  // Each bidder gets one task of a lot, so the bids that were lost may be the ones that this task needed.
  const std::size_t bids = session.bids.size();
  if (bids > 0) return bids < session.tasks.size() && bids + session.declined.size() < asked;
  // Busy bidders do not start the retries, because `busy_retries` and `busy_wait` decide how long a task waits for
  // them.
  return session.declined.size() < asked || (is_retry && session.busy_bidders() > 0);
}

/// The bidders that have asked for more time than even a rushed call could allow.
std::set<AgentId> AuctionRetries::too_slow_bidders(Time now, const Session& session, std::size_t at) const {
  std::set<AgentId> slow;
  const TaskState& state = session.states[at];
  if (!state.due || !state.setback.missed.contains(BidLimit::due)) return slow;

  const AuctionTask& task = session.tasks[at];
  const Duration limit = std::max(task.within, context_.times.rushed_limit(now, task, *state.due));
  for (const auto& [bidder, bid] : session.bids)
    for (const TaskOffer& offer : bid->offers)
      if (offer.task == task.number && offer.duration > limit) slow.insert(bidder);
  return slow;
}

AuctionRetries::Failures AuctionRetries::failures_of(std::uint64_t task) const {
  const auto known = failures_.find(task);
  return known == failures_.end() ? Failures() : known->second;
}

}  // namespace conclave
