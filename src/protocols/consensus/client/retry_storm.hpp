// Ends a retry storm that a fault has caused by lowering the replicas' capacity. RetryBackoff cannot do that, because
// it knows only the cost of a retry without faults.
//
// A slow result alone shows no storm: after a loss or a failover, the next retry must come as soon as before. So the
// guard waits for one of two signs that the retries themselves are queued:
//
//   - A replica has answered a retry late, and that retry or the next request took much longer than earlier ones.
//   - Two rounds of many requests were retried, and their results came as far apart as a slow link spaces them.
//
// From then on, a request is retried only after twice the recent latency. That wait shrinks again with the latency.
//
// Both signs need a result, and a storm can prevent the first one. So the guard also suspects a storm if several
// requests are open and the first result is later than a failover can explain. A storm on links that a permanent fault
// limits can stop all results at any time, so the same holds for every result of such a run.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "core/assert.hpp"
#include "core/estimate.hpp"
#include "core/quorum.hpp"
#include "core/time.hpp"

namespace conclave {

class RetryStormGuard {
 public:
  /// A request that has completed after at least one retry.
  struct Retried {
    std::uint64_t number = 0;
    Time issued_at{};
    /// The time at which the last copy was sent.
    Time sent_at{};
    /// The ranks of the replicas that have answered it.
    VoteSet replied;
  };

  /// `leader_timeout` is the time after which the replicas replace a silent leader, or zero if it is unknown.
  RetryStormGuard(Duration retry, std::uint32_t replicas, Duration leader_timeout)
      : retry_(retry),
        longest_start_(std::max(repeated(retry, kRetriesPerStart), repeated(leader_timeout, kTimeoutsPerStart))),
        replicas_(replicas) {}

  /// The age until which a copy that now has this `age` is taken to be queued. It is zero unless there has been a storm
  /// lately. The client must ask again whenever the age has doubled, because the storm can end meanwhile.
  Duration patience(Duration age) const { return std::min(patience_, repeated(std::max(age, retry_), 2)); }

  /// A request of this age is due for a retry. All clients together have `sessions` requests open, and the leader can
  /// receive each retry from every replica. Before the first result, each such copy adds one `retry` to the wait.
  void on_overdue(Time now, Duration age, std::uint64_t sessions, bool has_had_result) {
    if (sessions <= 1) return;
    const std::uint64_t copies = sessions * replicas_;
    if (!has_had_result && age > longest_start_)
      raise_patience(now, std::min(repeated(retry_, copies), kLongestWaitWithoutResult));
  }

  /// A replica has answered a request that its session no longer awaits. A second answer is the answer to a retry.
  void on_stale_reply(Time now, std::uint32_t session, std::uint64_t number, std::uint32_t replica) {
    const auto found = last_retried_.find(session);
    if (found == last_retried_.end() || found->second.request.number != number) return;
    LastRetried& last = found->second;
    if (last.request.replied.add(replica, replicas_)) return;

    last.retry_delay = now - last.request.sent_at;
    // A Byzantine replica chooses this delay, so the latency of a result limits the patience.
    if (last.retry_delay > retry_ && last.is_exceeded_by(last.retry_delay))
      raise_patience(now, std::min(repeated(last.retry_delay, 2), repeated(last.shortest_latency, kDelaysPerWait)));
  }

  /// A request has completed without a retry, so its latency contains no wait for one.
  void on_first_try(Time now, std::uint32_t session, Duration latency) {
    last_retried_.erase(session);
    if (streak_ && (streak_->results /= 2) == 0) streak_.reset();
    if (patience_ == Duration::zero()) return;

    // The latencies of one round can differ widely. So the patience falls only after a whole wait without a slow
    // result, or after a result that has met no queue.
    const Duration wanted = repeated(latency, 2);
    if (wanted >= patience_ || now - confirmed_at_ > patience_ || wanted <= retry_)
      set_patience(now, std::max(wanted, patience_ / 2));
  }

  /// The client has `sessions` requests open. One retry of every client's requests brings a replica as many bytes as
  /// `replies_per_round` replies have.
  void on_retried(Time now, std::uint32_t session, Retried request, std::uint64_t sessions,
                  std::uint64_t replies_per_round) {
    CONCLAVE_ASSERT(request.issued_at <= request.sent_at && request.sent_at <= now);
    const Duration latency = now - request.issued_at;
    const Duration round_cost = extend_streak(now, request.issued_at, sessions, replies_per_round);

    LastRetried& last = last_retried_.try_emplace(session, LastRetried{.shortest_latency = latency}).first->second;
    const bool has_grown = last.retry_delay > std::max(retry_, patience_) && last.is_exceeded_by(latency);
    const Duration ceiling = std::max(repeated(round_cost, kRoundCostsPerWait),
                                      has_grown ? repeated(last.retry_delay, kDelaysPerWait) : Duration::zero());
    raise_patience(now, std::min(repeated(latency, 2), ceiling));

    last = {.request = std::move(request), .shortest_latency = std::min(last.shortest_latency, latency)};
  }

 private:
  /// As in RetryBackoff, the retries of all clients may take a tenth of a replica's time.
  static constexpr std::uint64_t kRoundCostsPerWait = 10;
  /// A latency can include waits for lost messages, so the delay of an answered retry limits the patience too.
  static constexpr std::uint64_t kDelaysPerWait = 4;
  /// A Byzantine leader could otherwise lengthen the wait with each request that it holds back.
  static constexpr std::uint64_t kRetriesPerWaitMost = 64;
  /// With fewer requests, no two results need follow each other directly, and loss can hit all of them by chance.
  static constexpr std::uint64_t kStreakLeast = 16;
  /// The first result may need several retries, or two changes of the leader.
  static constexpr std::uint64_t kRetriesPerStart = 16;
  static constexpr std::uint64_t kTimeoutsPerStart = 2;
  /// An outage from the start looks like a storm, so this wait can delay the recovery from it.
  static constexpr Duration kLongestWaitWithoutResult = std::chrono::seconds(1);

  /// The last request of a session, if it was retried.
  struct LastRetried {
    Retried request{};
    /// The shortest latency since the session's last result without a retry.
    Duration shortest_latency{};
    /// The time from the request's last copy to the latest answer to a retry.
    Duration retry_delay{};

    /// True if this time shows that the queue has grown.
    bool is_exceeded_by(Duration time) const { return time > shortest_latency + shortest_latency / 2; }
  };
  /// A period in which nearly all results have needed a retry.
  struct Streak {
    Time began_at{};
    Time last_result_at{};
    /// Each result without a retry halves this number.
    std::uint64_t results = 1;
    /// Replies that leave a replica together arrive this far apart, so it is the time that the link takes for one.
    Duration shortest_gap = kLongestDuration;
  };

  /// Returns the observed time for one retry of every request, or zero while one outage can explain the streak.
  Duration extend_streak(Time now, Time issued_at, std::uint64_t sessions, std::uint64_t replies_per_round) {
    if (!streak_) {
      streak_ = Streak{.began_at = now, .last_result_at = now};
      return Duration::zero();
    }

    streak_->results++;
    streak_->shortest_gap = std::min(streak_->shortest_gap, now - std::exchange(streak_->last_result_at, now));
    const bool lasts = issued_at >= streak_->began_at && std::min(streak_->results, sessions) >= kStreakLeast;
    return lasts ? repeated(streak_->shortest_gap, replies_per_round) : Duration::zero();
  }

  void raise_patience(Time now, Duration patience) {
    if (patience > patience_) set_patience(now, patience);
  }
  void set_patience(Time now, Duration patience) {
    patience_ = patience > retry_ ? std::min(patience, repeated(retry_, kRetriesPerWaitMost)) : Duration::zero();
    confirmed_at_ = now;
  }

  Duration retry_;
  /// The longest wait for the first result that is no sign of a storm.
  Duration longest_start_;
  std::uint32_t replicas_;
  /// The wait before a retry during a storm. It is zero, or else above `retry_`.
  Duration patience_{};
  Time confirmed_at_{};
  std::optional<Streak> streak_;
  /// The keys are the ranks of the sessions.
  std::map<std::uint32_t, LastRetried> last_retried_;
};

}  // namespace conclave
