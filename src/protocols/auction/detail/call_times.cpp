#include "protocols/auction/detail/call_times.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "protocols/auction/timing/shortest_promise.hpp"

namespace conclave {

CallTimes::CallTimes(const AuctioneerOptions& options, const Mechanism& mechanism, const TaskLimits& limits,
                     const Deployment& deployment)
    : options_(options),
      mechanism_(mechanism),
      limits_(limits),
      longest_bidding_(options.bidding_most()),
      thinking_(longest_thinking(options, deployment.estimate)),
      sale_times_(sale_times(options, deployment)),
      shortest_promise_(std::make_unique<ShortestPromise>(options, deployment)) {}

CallTimes::~CallTimes() = default;

void CallTimes::note_speed(AgentId bidder, Millionths declared) {
  shortest_promise_->note_speed(bidder, declared);
}

/// If an answer is missing, only a full window shows how long answers take. The window that is derived from it expires,
/// because bidders can become slower.
void CallTimes::measure_answers(Time now, const Session& session, std::uint32_t asked) {
  constexpr std::uint64_t kWindowPerAnswerTime = 4, kValidWindows = 50;
  CONCLAVE_ASSERT(session.settled);

  const bool full = session.deadline - session.opened == longest_bidding_ && now >= session.deadline;
  const bool missing = session.bids.size() + session.declined.size() + session.excluded.size() < session.field(asked);
  if ((full || !missing || session.closed_early) && session.slowest_answer > Duration())
    extra_round_trip_ = std::max(Duration(), session.slowest_answer + session.slowest_answer / 4 - sale_times_.bidding);

  if (options_.shortest_window && options_.may_adapt_window()) return;  // The adaptive window takes its place.
  if (!full || !missing || session.slowest_answer == Duration()) return;
  measured_window_ = {repeated(session.slowest_answer, kWindowPerAnswerTime) + thinking_,
                      now + repeated(longest_bidding_, kValidWindows)};
}

Duration CallTimes::usual_bidding() const {
  // The first round settles the price of a single task. Two more allow for lost bids.
  constexpr std::int64_t kRoundsOfOneTask = PriceRounds::kQuietRounds + 3;
  return mechanism_.in_rounds() ? options_.round * kRoundsOfOneTask : longest_bidding_;
}

/// One silent bidder keeps an auction from closing early, so an auctioneer that is short of time shortens the window.
Duration CallTimes::bid_window(const Session& session, bool is_short_of_time) const {
  Duration window = longest_bidding_;
  if (mechanism_.in_rounds() && session.due) {
    window = bidding_allowed(session.opened, session.tasks.front(), *session.due);
  } else if (options_.close_early.value_or(true) && session.opened < measured_window_.valid_until && is_short_of_time) {
    window = std::min(window, measured_window_.length);
  }

  for (std::size_t at = 0; at < session.tasks.size(); at++)
    if (const TaskState& state = session.states[at]; state.rushed && state.due)
      window = std::min(window, rushed_window(session.opened, session.tasks[at], *state.due));
  CONCLAVE_ASSERT(window <= longest_bidding_);
  return window;
}

Time CallTimes::last_plain_call(const AuctionTask& task, Time due) const {
  Duration promise = std::max(shortest_promise_->of(task), Duration(1));
  if (task.input_bytes > 0 && shortest_promise_->is_known() && !task.calls)  // the input can take more than the slack
    promise = std::max(promise, shortest_promise_->computing_time(promise) + limits_.transmission(task.input_bytes));
  return due - promise - options_.answer_within - least_bidding();
}

/// The time of a conversation with a model is random, so such a task has no rushed call.
Time CallTimes::last_call(const AuctionTask& task, Time due) const {
  const Time plain = last_plain_call(task, due);
  if (!shortest_promise_->is_known() || task.calls) return plain;
  const Duration computing = shortest_promise_->computing_time(shortest_promise_->of(task));
  return std::max(plain, due - computing - rushed_handover(task) - rushed_bidding());
}

Time CallTimes::next_forced_call(Time now, const AuctionTask& task, Time due) const {
  const Time plain = last_plain_call(task, due);
  return now < plain ? plain : last_call(task, due);
}

Duration CallTimes::plain_limit(Time now, const AuctionTask& task, Time due) const {
  return due - now - bidding_allowed(now, task, due) - options_.answer_within;
}

Duration CallTimes::rushed_limit(Time now, const AuctionTask& task, Time due) const {
  if (!shortest_promise_->is_known() || task.calls || now > last_call(task, due)) return {};

  const Duration computing = due - now - rushed_window(now, task, due) - rushed_handover(task);
  const Duration plain = due - now - least_bidding() - options_.answer_within;
  const Duration usual = limits_.within(options_.plan_of(task), task.operations);
  return std::min(usual, std::max(plain, shortest_promise_->promise_for(std::max(computing, Duration()))));
}

/// A bidder that has finished another auctioneer's task idles until the next call, so calls must be much more frequent
/// than the ends of its tasks.
Duration CallTimes::longest_backoff(const AuctionTask& task) const {
  constexpr std::int64_t kCallsPerPromise = 8;
  if (!shortest_promise_->is_known() || task.calls) return options_.call_again;
  return std::max(usual_bidding(), shortest_promise_->of(task) / kCallsPerPromise);
}

Duration CallTimes::shortest_promise(const AuctionTask& task) const {
  return shortest_promise_->of(task);
}

Duration CallTimes::computing_time(Duration promise) const {
  return shortest_promise_->is_known() ? shortest_promise_->computing_time(promise) : promise;
}

Time CallTimes::input_needed_by(Time due, Duration promise) const {
  return due - computing_time(promise) - sale_times_.handover - extra_round_trip_ * 3 / 2;
}

/// The window of an auction in rounds is far longer than a single task needs.
Duration CallTimes::least_bidding() const {
  return options_.lot > 1 ? longest_bidding_ : std::min(longest_bidding_, 2 * usual_bidding() + thinking_);
}

Duration CallTimes::bidding_allowed(Time now, const AuctionTask& task, Time due) const {
  return now + longest_bidding_ <= last_plain_call(task, due) + least_bidding() ? longest_bidding_ : least_bidding();
}

Duration CallTimes::rushed_handover(const AuctionTask& task) const {
  // The award, its answer and the start take one and a half round trips.
  const Duration input = limits_.transmission(task.input_bytes);
  return sale_times_.handover + extra_round_trip_ * 3 / 2 + input + input / 4;
}

Duration CallTimes::rushed_bidding() const {
  const bool may_shorten = options_.close_early.value_or(true) && !mechanism_.in_rounds();
  return may_shorten ? std::min(least_bidding(), sale_times_.bidding + extra_round_trip_) : least_bidding();
}

/// Bids can be slower than estimated, so they also get half of the time that the fastest bidder can spare.
Duration CallTimes::rushed_window(Time now, const AuctionTask& task, Time due) const {
  const Time last = last_call(task, due);
  CONCLAVE_ASSERT(now <= last);
  return std::min(least_bidding(), rushed_bidding() + (last - now) / 2);
}

}  // namespace conclave
