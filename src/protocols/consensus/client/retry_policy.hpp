// Decides every retry of a consensus client. When the timer of a request expires, the first rule that fits applies:
//
//   1. Wait while the copy may be queued, as judged by the last latency (RetryBackoff), by the signs of a storm
//      (RetryStormGuard), or by the rate that congested replicas have reported.
//   2. Queue while earlier requests complete and no later one has, if the client extends its retries (QueuedRequests).
//   3. Redirect a request that only a former leader has to the new leader, if the client probes.
//   4. Redirect a large request of a backlog that an outage has lost, if the leader answers again.
//   5. Resend if the client does not probe, if the request is probably lost, or if its replica is suspect.
//   6. Suspend the request until the next result, if another session is the probe.
//   7. Resend as the probe. The suspended sessions take turns, because replicas may refuse one request.
//
// A client probes if it is an open loop under load or with a backlog, whose retries would multiply during a stall.
//
// A timeout cannot tell a queued request from a lost one, because no timer covers a backlog. Nor is an idle link a sign
// of loss, because TCP may still be delivering the message. So a request counts as queued until a later one completes
// before it. These longer waits are the option `extend_retry`, which is off if the user sets `retry`. It has to be an
// option, because a run's recorded scenario sets all timers and must still reproduce the run.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "core/quorum.hpp"
#include "core/time.hpp"
#include "protocols/consensus/client/options.hpp"
#include "protocols/consensus/client/queued_requests.hpp"
#include "protocols/consensus/client/request_attempt.hpp"
#include "protocols/consensus/client/retry_backoff.hpp"
#include "protocols/consensus/client/retry_storm.hpp"
#include "protocols/consensus/client_session.hpp"

namespace conclave {

struct RetrySettings {
  /// A derived `retry` is at least this many times the expected latency.
  static constexpr std::uint64_t kLatenciesPerRetry = 3;

  Duration retry{};
  bool paced = true;
  bool extends = false;
  Asked ask = Asked::leader;
  /// The client has a backlog if more of its requests are open.
  std::uint32_t usual_open = kSessionsMax;

  std::uint32_t replicas = 1;
  bool only_leader_replies = false;
  Duration leader_timeout{};

  // The following members describe all clients of the replicas together, as in ClientLoad.
  std::uint64_t clients = 1;
  std::uint64_t sessions = 1;
  bool open_loop = false;
  double utilisation = 0;
  double arrivals_per_s = 0;

  /// The time that the busiest replica spends on unlimited links if every client retries one request.
  Duration usual_round_cost{};
  /// The time that a request occupies a replica's limited link, or zero if no replica has reported a limit.
  Duration limited_copy{};

  /// The time that one request or retry occupies the leader's limited link. It is zero unless an open loop polls for
  /// an elected leader: such a client has a short `retry`, and does not watch for retry storms.
  Duration limited_poll_cost() const;
  /// The time that the busiest replica spends on a round of retries. On a limited link, only the clients that issue a
  /// request within one second count. Many idle clients would otherwise let a lost request wait for many seconds.
  Duration round_cost() const;
  /// True if the load is so high that the sessions cannot all afford to retry.
  bool probes() const;
};

struct RetryDecision {
  enum class Action : std::uint8_t { wait, queue, redirect, resend, suspend };
  Action action;
  /// The session that acts. It differs from the overdue one if that has passed on the role of the probe.
  std::uint32_t session = 0;
  /// The end of a wait, or the time at which the oldest queued request must be examined again.
  Time until{};
};

/// In all functions, `open` is the number of the client's open requests, including the given one.
class RetryPolicy {
 public:
  explicit RetryPolicy(const RetrySettings& settings);

  /// Congested replicas have reported this rate, or zero if they have not. It enters the costs of a request with so
  /// many bytes.
  void set_hinted_rate(Bandwidth rate, std::uint64_t request_bytes);
  RetryDecision on_timeout(Time now, const RequestAttempt& attempt, CopyPosition position, std::size_t open);
  /// Returns the wait after a retry that the attempt already counts. `link_time` is the time for round_bytes().
  Duration on_resent(const RequestAttempt& attempt, Duration link_time, std::size_t open);
  /// Returns the suspended sessions, whose timers must expire now. `reply_bytes` matters only after a retry.
  std::vector<std::uint32_t> on_result(Time now, const RequestAttempt& attempt, const VoteSet& replied,
                                       std::uint64_t reply_bytes, std::size_t open);
  /// A replica has answered a request that its session no longer awaits.
  void on_stale_reply(Time now, std::uint32_t session, std::uint64_t number, std::uint32_t replica) {
    storm_.on_stale_reply(now, session, number, replica);
  }
  /// The session has ended with a refusal, which says nothing about the replicas' queue. Returns the sessions to wake.
  std::vector<std::uint32_t> on_refused(std::uint32_t session);
  void on_new_request() { untested_before_ = {}; }
  /// The caller sets the timers of all open sessions again.
  void on_restart();

  /// Returns the line in which a request waits after the decision `queue`.
  RequestLine line_of(const RequestAttempt& attempt) const {
    return {.replica = attempt.chosen, .is_first_try = attempt.retries == 0, .is_large = is_large(attempt)};
  }
  /// True if no request has completed within `retry`.
  bool is_stalled(Time now) const { return !completed_at_ || now - *completed_at_ >= settings_.retry; }
  /// False if the requests at other replicas have fared no better than this overdue one. To avoid a replica for a
  /// stall of its whole group would leave its link unused while the backlog drains.
  bool suspects_replica(const RequestAttempt& attempt, CopyPosition position, std::size_t open) const;
  /// The bytes on the busiest link if all sessions retry: a client sends a copy per receiver and session, and a replica
  /// receives one per session.
  std::uint64_t round_bytes(const RequestAttempt& attempt, std::uint64_t receivers, std::size_t open) const;

 private:
  /// A request of a backlog that has completed without a retry.
  struct FirstTry {
    Time sent_at;
    Time completed_at;
  };

  /// With a backlog, an open loop must pace its retries at any load and with any `retry`.
  bool has_backlog(std::size_t open) const { return open > settings_.usual_open; }
  bool extends(std::size_t open) const { return settings_.extends || has_backlog(open); }
  bool chooses_replicas() const { return settings_.ask == Asked::nearest || settings_.ask == Asked::spread; }
  bool is_large(const RequestAttempt& attempt) const;
  bool is_overtaken(const RequestAttempt& attempt, std::size_t open) const;
  std::optional<RetryDecision> postpone(Time now, const RequestAttempt& attempt, CopyPosition position,
                                        std::size_t open) const;
  Duration hinted_patience(Duration age, std::size_t open) const;
  RetryDecision take_turn_as_probe(std::uint32_t session);
  void update_first_tries(Time now, const RequestAttempt& completed, std::size_t open);

  RetrySettings settings_;
  RetryBackoff backoff_;
  RetryStormGuard storm_;
  /// The time of the last result.
  std::optional<Time> completed_at_;
  /// The time at which a result last ended a stall.
  Time resumed_at_{};
  /// The time at which the youngest of the completed requests was issued.
  Time latest_completed_issue_{};
  /// The sending time of the retry that brought the last result, if no request has been issued since.
  Time untested_before_{};
  /// The session that retries during a stall.
  std::optional<std::uint32_t> probe_;
  /// The overdue sessions without a timer. There are none without a probe.
  std::deque<std::uint32_t> suspended_;
  /// The recent first tries, ascending in both times.
  std::deque<FirstTry> first_tries_;
};

}  // namespace conclave
