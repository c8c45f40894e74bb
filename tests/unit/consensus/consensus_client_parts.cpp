// The parts of the consensus client that own their state.

#include <doctest/doctest.h>

#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "protocols/consensus/client/retry_policy.hpp"
#include "protocols/consensus/client/routing.hpp"
#include "protocols/consensus/client/sessions.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

using RetryAction = RetryDecision::Action;

constexpr std::size_t kOpenAtClient = 10;
constexpr RetrySettings kPlainClient{.retry = 100ms, .replicas = 4, .leader_timeout = 1s};
constexpr RetrySettings kProbingClient{
    .retry = 100ms, .extends = true, .replicas = 4, .open_loop = true, .utilisation = 0.5};

RequestAttempt attempt_from(Duration issued, std::uint32_t session = 0, std::uint64_t bytes = 200) {
  return {.session = session, .number = 1, .bytes = bytes, .issued_at = Time(issued), .sent_at = Time(issued)};
}

std::vector<std::uint32_t> complete_attempt(RetryPolicy& policy, const RequestAttempt& attempt, Duration now) {
  return policy.on_result(Time(now), attempt, {}, 100, kOpenAtClient);
}

/// A request from 1 s times out at 1.1 s.
struct RetryRow {
  std::string rule;
  RetrySettings settings;
  std::function<void(RetryPolicy&)> history;
  RetryAction action;
  Duration until{};
  CopyPosition position{};
  std::uint64_t bytes = 200;
};

std::vector<RetryRow> retry_rows() {
  const auto nothing = [](RetryPolicy&) {};
  const auto result = [](Duration issued, Duration now) {
    return [=](RetryPolicy& policy) { complete_attempt(policy, attempt_from(issued, 1), now); };
  };
  const auto probe = [](RetryPolicy& policy) {
    policy.on_timeout(Time(1100ms), attempt_from(1s, 2), {.has_other_queues = true}, kOpenAtClient);
  };
  const auto earlier_and_later_results = [=](RetryPolicy& policy) {
    result(990ms, 1040ms)(policy);
    result(1010ms, 1050ms)(policy);
  };
  RetrySettings costly = kProbingClient, backlog = kPlainClient, choosing = kProbingClient;
  costly.usual_round_cost = 1s;
  backlog.usual_open = kOpenAtClient - 1;
  choosing.ask = Asked::spread;
  return {
      {"1: twice the last latency", costly, result(0ms, 300ms), RetryAction::wait, 1600ms},
      {"1: not if retries are cheap", kProbingClient, result(0ms, 300ms), RetryAction::resend},
      {"2: earlier requests complete", kProbingClient, result(990ms, 1050ms), RetryAction::queue, 1150ms},
      {"2: any client with a backlog", backlog, result(990ms, 1050ms), RetryAction::queue, 1150ms},
      {"2: its own queue moves",
       choosing,
       result(1010ms, 1050ms),
       RetryAction::queue,
       1150ms,
       {.in_moving_queue = true}},
      {"2: a large request, while an older one completes",
       backlog,
       earlier_and_later_results,
       RetryAction::queue,
       1150ms,
       {},
       5000},
      {"2: not without extend_retry", kPlainClient, result(990ms, 1050ms), RetryAction::resend},
      {"3: a former leader", kProbingClient, nothing, RetryAction::redirect, {}, {.at_former_leader = true}},
      {"3: not without probing", kPlainClient, nothing, RetryAction::resend, {}, {.at_former_leader = true}},
      {"4: a large request after an outage", backlog, result(1010ms, 1050ms), RetryAction::redirect, {}, {}, 5000},
      {"4: not a small one", backlog, result(1010ms, 1050ms), RetryAction::resend},
      {"5: no probing", kPlainClient, probe, RetryAction::resend},
      {"5: overtaken", kProbingClient, result(1010ms, 1050ms), RetryAction::resend},
      {"5: a suspect replica", choosing, probe, RetryAction::resend},
      {"6: all queues have stalled", choosing, probe, RetryAction::suspend, {}, {.has_other_queues = true}},
      {"6: another session probes", kProbingClient, probe, RetryAction::suspend},
      {"7: the first overdue session", kProbingClient, nothing, RetryAction::resend},
  };
}

/// A guard whose session 0 has had its result from replica 0 at 150 ms, after a retry at 100 ms.
RetryStormGuard guard_after_retry() {
  RetryStormGuard guard(100ms, 4, 1s);
  VoteSet replied;
  replied.add(0, 4);
  guard.on_retried(Time(150ms), 0, {7, Time(0ms), Time(100ms), replied}, 1, 1);
  return guard;
}

/// Ranks 0 to 3 of eight are the members until ranks 4 to 7 replace them at 10 s.
std::shared_ptr<const MemberPlan> plan_that_replaces_all() {
  const Stake first(std::vector<std::uint64_t>{1, 1, 1, 1, 0, 0, 0, 0});
  const Stake second(std::vector<std::uint64_t>{0, 0, 0, 0, 1, 1, 1, 1});
  return std::make_shared<const MemberPlan>(std::vector<PlannedConfiguration>{{Time(0s), first}, {Time(10s), second}},
                                            false);
}

}  // namespace

TEST_CASE("the retry policy applies the first rule that fits") {
  for (const RetryRow& row : retry_rows()) {
    CAPTURE(row.rule);
    RetryPolicy policy(row.settings);
    row.history(policy);
    const RetryDecision decision =
        policy.on_timeout(Time(1100ms), attempt_from(1s, 0, row.bytes), row.position, kOpenAtClient);
    CHECK((decision.action == row.action));
    CHECK((decision.until == Time(row.until)));
    CHECK(decision.session == 0);
  }
}

TEST_CASE("only the oldest queued request of each line has a timer") {
  QueuedRequests queued;
  CHECK(!queued.join({}, Time(2s), 0));
  CHECK(queued.join({}, Time(3s), 1) == 1U);
  CHECK(queued.join({}, Time(1s), 2) == 0U);
  CHECK(!queued.join({.replica = 1}, Time(4s), 3));
  CHECK_THROWS_AS(queued.join({}, Time(5s), 3), std::logic_error);

  CHECK(!queued.leave(0));
  CHECK(!queued.is_oldest(1));
  CHECK(queued.leave(2) == 1U);
  CHECK(queued.is_oldest(1));
  CHECK(!queued.leave(2));
  CHECK(!queued.leave(1));
}

TEST_CASE("suspended sessions take turns as the probe, until a result, a refusal or a restart") {
  RetryPolicy policy(kProbingClient);
  const auto expire = [&](std::uint32_t session) {
    return policy.on_timeout(Time(1s), attempt_from(0s, session), {}, kOpenAtClient);
  };
  for (const std::uint32_t session : {0U, 1U, 2U}) expire(session);
  CHECK(expire(0).session == 1);
  SUBCASE("a result") {
    CHECK(complete_attempt(policy, attempt_from(0s, 1), 1s) == std::vector<std::uint32_t>{2, 0});

    const RetryDecision next = policy.on_timeout(Time(2s), attempt_from(0s, 3), {}, kOpenAtClient);
    CHECK((next.action == RetryAction::resend));
    CHECK(next.session == 3);
  }
  SUBCASE("a refusal") {
    CHECK(policy.on_refused(2).empty());
    CHECK(policy.on_refused(1) == std::vector<std::uint32_t>{0});

    const RetryDecision next = expire(3);
    CHECK((next.action == RetryAction::resend));
    CHECK(next.session == 3);
  }
  SUBCASE("a restart") {
    policy.on_restart();
    CHECK((expire(2).action == RetryAction::resend));
    CHECK(complete_attempt(policy, attempt_from(0s, 2), 1s).empty());
  }
}

TEST_CASE("after a result that needed a retry, older requests are resent until a new one tests the replicas") {
  RetryPolicy policy(kProbingClient);
  RequestAttempt retried = attempt_from(0s, 1);
  retried.note_retry(Time(900ms));
  complete_attempt(policy, retried, 950ms);

  const auto action = [&](Duration sent, std::uint32_t session) {
    return policy.on_timeout(Time(1100ms), attempt_from(sent, session), {}, kOpenAtClient).action;
  };
  REQUIRE((action(1s, 2) == RetryAction::resend));  // This session becomes the probe.
  CHECK((action(800ms, 0) == RetryAction::resend));

  policy.on_new_request();
  CHECK((action(800ms, 0) == RetryAction::suspend));
}

TEST_CASE("the retry policy waits longer after a long stall before its first result") {
  RetryPolicy policy(kPlainClient);
  RequestAttempt attempt = attempt_from(0s);
  attempt.note_retry(Time(2900ms));
  CHECK((policy.on_timeout(Time(3s), attempt, {}, kOpenAtClient).until == Time(3100ms)));
}

TEST_CASE("the retry policy waits longer after a late answer to a retry, until results are fast again") {
  RetryPolicy policy(kPlainClient);
  RequestAttempt retried = attempt_from(0s);
  retried.note_retry(Time(100ms));
  VoteSet replied;
  replied.add(0, 4);
  policy.on_result(Time(150ms), retried, replied, 100, 1);
  policy.on_stale_reply(Time(350ms), 0, retried.number, 0);
  CHECK((policy.on_timeout(Time(1100ms), attempt_from(1s), {}, 1).until == Time(1200ms)));

  for (const Duration issued : {2s, 3s, 4s}) complete_attempt(policy, attempt_from(issued), issued + 10ms);
  CHECK((policy.on_timeout(Time(5100ms), attempt_from(5s), {}, 1).action == RetryAction::resend));
}

TEST_CASE("retries back off only if they are large or load a link") {
  RetryPolicy policy(kPlainClient);
  CHECK((policy.on_resent({.bytes = 200, .retries = 30}, 1ms, 1) == 100ms));
  CHECK((policy.on_resent({.bytes = 200, .retries = 1}, 50ms, 1) == 200ms));
  CHECK((policy.on_resent({.bytes = 200, .retries = 30}, 50ms, 1) == 500ms));
  CHECK((policy.on_resent({.bytes = 5000, .retries = 30}, 1ms, 1) == 800ms));
  CHECK_THROWS_AS(policy.on_resent({}, 1ms, 1), std::logic_error);
}

TEST_CASE("only a late second answer to a retried request shows a retry storm") {
  RetryStormGuard guard = guard_after_retry();
  guard.on_stale_reply(Time(180ms), 0, 7, 0);  // It is not late.
  guard.on_stale_reply(Time(350ms), 0, 7, 1);  // It is this replica's first answer.
  guard.on_stale_reply(Time(350ms), 0, 6, 0);  // It answers another request.
  CHECK((guard.patience(1h) == 0ms));
  guard.on_stale_reply(Time(350ms), 0, 7, 0);
  CHECK((guard.patience(1h) == 500ms));
  CHECK((guard.patience(120ms) == 240ms));
}

TEST_CASE("a Byzantine replica cannot choose the patience of a client, and fast results end it") {
  RetryStormGuard guard = guard_after_retry();
  guard.on_stale_reply(Time(1h), 0, 7, 0);
  for (const Duration expected : {600ms, 300ms, 150ms, 0ms}) {
    CHECK((guard.patience(1h) == expected));
    guard.on_first_try(Time(1h), 0, 10ms);
  }
}

TEST_CASE("two rounds of retried requests show a retry storm, and one does not") {
  RetryStormGuard guard(100ms, 4, 1s);
  for (std::uint32_t session = 0; session < 16; session++)
    guard.on_retried(Time(1s + session * 1ms), session, {1, Time(0s), Time(900ms), {}}, 16, 50);
  CHECK((guard.patience(1h) == 0ms));
  guard.on_retried(Time(2s), 0, {2, Time(1s), Time(1900ms), {}}, 16, 50);
  CHECK((guard.patience(1h) == 500ms));
}

TEST_CASE("a long stall shows a retry storm only before the first result") {
  const auto patience = [](Duration age, std::uint64_t sessions, bool has_had_result) {
    RetryStormGuard guard(100ms, 4, 1s);
    guard.on_overdue(Time(age), age, sessions, has_had_result);
    return guard.patience(1h);
  };
  CHECK((patience(2s, 10, false) == 0s));
  CHECK((patience(3s, 10, false) == 1s));
  CHECK((patience(3s, 1, false) == 0s));
  CHECK((patience(1h, 10, true) == 0s));
}

TEST_CASE("a client opens its sessions up to the limit, and reuses idle ones") {
  ClientSessions sessions(2);
  CHECK(sessions.ask_for_requests() == 2);
  CHECK(sessions.ask_for_requests() == 0);
  for (const std::uint64_t number : {1U, 2U, 3U}) sessions.offer({number, 0});
  CHECK(sessions.open_next()->attempt.session == 0);
  CHECK(sessions.open_next()->attempt.session == 1);
  CHECK_FALSE(sessions.open_next());
  sessions.close(0);
  CHECK_FALSE(sessions.find(0));
  CHECK_THROWS_AS(sessions.close(0), std::logic_error);
  CHECK(sessions.open_next()->wanted.number == 3);
  CHECK(sessions.used() == 2);
}

TEST_CASE("a session awaits one number, and only a query can be issued again") {
  ClientSessions sessions(1);
  sessions.offer({1, 0});
  OpenRequest& request = *sessions.open_next();
  sessions.issue(0, share(ClientQuery{}), 9, true, Time(1s));
  request.replies.replied.add(0, Stake(4));
  sessions.issue(0, share(ClientRequest{}), 1, false, Time(2s));
  CHECK(request.attempt.number == 1);
  CHECK(request.replies.replied.weight() == 0);
  CHECK_THROWS_AS(sessions.issue(0, share(ClientRequest{}), 2, false, Time(3s)), std::logic_error);
}

TEST_CASE("a result needs enough weight of equal replies from different replicas") {
  using Tally = ReplyQuorum::Tally;
  // Each reply is the rank of its replica and a letter for its result.
  const auto tally = [](const Stake& stake, bool needs_quorum, const std::vector<std::string>& replies) {
    const ReplyQuorum quorum(stake, nullptr, {.f = 1, .needs_quorum = needs_quorum});
    ReplyVotes votes;
    Tally last = Tally::pending;
    for (const std::string& reply : replies)
      last = quorum.add(votes, static_cast<std::uint32_t>(reply[0] - '0'), Digest::of(reply.substr(1)));
    return last;
  };
  const Stake equal(4), uneven(std::vector<std::uint64_t>{1, 1, 1, 7});
  CHECK((tally(equal, false, {"0a", "1b", "2a"}) == Tally::accepted));
  CHECK((tally(equal, false, {"0a", "1b", "1a", "0a"}) == Tally::pending));
  CHECK((tally(equal, true, {"0a", "1b", "2a"}) == Tally::pending));
  CHECK((tally(equal, true, {"0a", "1b", "2c"}) == Tally::split));
  CHECK((tally(uneven, false, {"0a", "1a", "2a"}) == Tally::pending));
  CHECK((tally(uneven, false, {"3a"}) == Tally::accepted));
}

TEST_CASE("with planned members, a result needs its share of one configuration") {
  const auto is_accepted = [](ReplyQuorum::Rules rules, const std::vector<std::uint32_t>& replicas) {
    const ReplyQuorum quorum(Stake(8), plan_that_replaces_all(), rules);
    ReplyVotes votes;
    ReplyQuorum::Tally last = ReplyQuorum::Tally::pending;
    for (const std::uint32_t replica : replicas) last = quorum.add(votes, replica, Digest::of(std::string("equal")));
    return last == ReplyQuorum::Tally::accepted;
  };

  CHECK(is_accepted({.f = 1}, {4, 5}));
  CHECK_FALSE(is_accepted({.f = 1}, {0, 4}));
  CHECK(is_accepted({.f = 1, .trusts_replicas = true}, {0}));
  CHECK(is_accepted({.f = 1, .needs_quorum = true}, {0, 1, 2}));
  CHECK(is_accepted({.f = 1, .needs_quorum = true}, {4, 5, 6}));
  CHECK_FALSE(is_accepted({.f = 1, .needs_quorum = true}, {0, 1, 4, 5}));
}

TEST_CASE("a client sends to the leader of the latest result, and retries to all") {
  RequestRouting routing({.replicas = {agent(0), 4}, .first_leader = 1});
  RequestAttempt first, second;
  CHECK(index(routing.first_copy(first, {}, false).only()) == 1);
  routing.on_result({}, 3, {});
  CHECK(index(routing.first_copy(second, {}, false).only()) == 0);
  CHECK(routing.position(first, {}).at_former_leader);
  CHECK_FALSE(routing.position(second, {}).at_former_leader);
  CHECK_FALSE(routing.retry(first, {}));
}

TEST_CASE("a client that chooses its replicas retries to 1, 4 and all, and avoids the suspect ones") {
  RequestRouting routing({.replicas = {agent(0), 7}, .ask = Asked::nearest},
                         ReplicaChoice({1ms, 2ms, 3ms, 4ms, 5ms, 6ms, 7ms}, 0, 1s));
  RequestAttempt attempt;
  CHECK(index(routing.first_copy(attempt, {}, false).only()) == 0);
  CHECK_THROWS_AS(routing.retry(attempt, {}), std::logic_error);
  for (const std::vector<std::uint32_t>& expected : std::vector<std::vector<std::uint32_t>>{{1}, {2, 3, 4, 5}, {}}) {
    routing.leave_replica(attempt, {}, true);
    std::vector<std::uint32_t> receivers;
    if (const std::optional<Recipients> chosen = routing.retry(attempt, {}))
      chosen->each(kNobody, [&](AgentId to, std::uint32_t) { receivers.push_back(index(to)); });
    CHECK(receivers == expected);
    attempt.note_retry({});
  }
}

TEST_CASE("a client that asks all replicas sends each its first copy") {
  RequestRouting routing({.replicas = {agent(0), 4}, .ask = Asked::all});
  RequestAttempt attempt;
  CHECK(routing.first_copy(attempt, {}, false).count(kNobody) == 4);
}

TEST_CASE("a stalled client leaves a leader that the plan has removed") {
  RequestRouting routing({.replicas = {agent(0), 8}, .first_leader = 1, .plan = plan_that_replaces_all()});
  RequestAttempt attempt;
  CHECK(index(routing.first_copy(attempt, Time(9s), true).only()) == 1);
  CHECK(index(routing.first_copy(attempt, Time(11s), false).only()) == 1);
  CHECK(index(routing.first_copy(attempt, Time(11s), true).only()) == 4);
}

TEST_CASE("a client chooses the nearest of the planned members") {
  RequestRouting routing({.replicas = {agent(0), 8}, .ask = Asked::nearest, .plan = plan_that_replaces_all()},
                         ReplicaChoice({1ms, 2ms, 3ms, 4ms, 5ms, 6ms, 7ms, 8ms}, 0, 1s));
  RequestAttempt before, after;
  CHECK(index(routing.first_copy(before, Time(9s), false).only()) == 0);
  CHECK(index(routing.first_copy(after, Time(11s), false).only()) == 4);
}

TEST_CASE("a client uses an avoided replica again once that has replied") {
  RequestRouting routing({.replicas = {agent(0), 2}, .ask = Asked::nearest}, ReplicaChoice({1ms, 2ms}, 0, 1s));
  RequestAttempt lost, avoiding, returning;
  routing.first_copy(lost, {}, false);
  routing.leave_replica(lost, Time(1s), true);
  CHECK(index(routing.first_copy(avoiding, {}, false).only()) == 1);

  routing.on_reply(0, Time(1h));
  CHECK(index(routing.first_copy(returning, {}, false).only()) == 0);
}

TEST_CASE("after a timeout, a client sends to the replica with the fewest of its requests") {
  RequestRouting routing({.replicas = {agent(0), 2}, .ask = Asked::spread}, ReplicaChoice({1ms, 1ms}, 0, 1s),
                         ReplicaQueues(2, 1s));
  std::vector<RequestAttempt> attempts(6);
  for (RequestAttempt& attempt : attempts) routing.first_copy(attempt, {}, false);
  REQUIRE(attempts[1].chosen == 1);

  // Replica 1 loses two of its three requests, and replica 0 keeps all.
  routing.leave_replica(attempts[1], Time(1s), false);
  routing.on_result(attempts[3], 0, Time(1s));
  CHECK(routing.position(attempts[5], Time(2s)).in_moving_queue);
  CHECK_FALSE(routing.position(attempts[4], Time(2s)).in_moving_queue);

  RequestAttempt first, second;
  CHECK(index(routing.first_copy(first, {}, false).only()) == 1);
  CHECK(index(routing.first_copy(second, {}, false).only()) == 1);
}

TEST_CASE("a leader's reply ends the avoidance of a follower only if followers send no replies") {
  for (const bool only_leader_replies : {false, true}) {
    RequestRouting routing(
        {.replicas = {agent(0), 3}, .ask = Asked::nearest, .only_leader_replies = only_leader_replies},
        ReplicaChoice({1ms, 2ms, 3ms}, 0, 1s));
    const auto chosen_after_reply = [&](Duration now) {
      routing.on_reply(2, Time(now));
      RequestAttempt attempt;
      return index(routing.first_copy(attempt, {}, false).only());
    };
    RequestAttempt overdue{.chosen = 0};
    routing.leave_replica(overdue, {}, true);
    CHECK(chosen_after_reply(7s) == 1);
    CHECK(chosen_after_reply(8s) == (only_leader_replies ? 0 : 1));
  }
}
