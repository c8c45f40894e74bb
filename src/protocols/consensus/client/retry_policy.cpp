#include "protocols/consensus/client/retry_policy.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "core/assert.hpp"
#include "words/consensus/congestion.hpp"

namespace conclave {

Duration RetrySettings::limited_poll_cost() const {
  return paced && extends && only_leader_replies && open_loop ? repeated(limited_copy, replicas) : Duration::zero();
}

Duration RetrySettings::round_cost() const {
  const auto active = static_cast<std::uint64_t>(std::ceil(arrivals_per_s));
  return paced ? std::max(usual_round_cost, repeated(limited_poll_cost(), std::min(active, clients)))
               : Duration::zero();
}

bool RetrySettings::probes() const {
  constexpr double kProbingLoadMin = 0.05;
  return paced && extends && std::max(utilisation, arrivals_per_s * seconds(limited_poll_cost())) >= kProbingLoadMin;
}

RetryPolicy::RetryPolicy(const RetrySettings& settings)
    : settings_(settings),
      backoff_(settings.retry, settings.round_cost()),
      storm_(settings.retry, settings.replicas, settings.leader_timeout) {}

void RetryPolicy::set_hinted_rate(Bandwidth rate, std::uint64_t request_bytes) {
  const Duration copy = AgentsEstimate{.bandwidth = rate}.transmission(request_bytes);
  if (settings_.paced && std::exchange(settings_.limited_copy, copy) != copy)
    backoff_.set_round_cost(settings_.round_cost());
}

RetryDecision RetryPolicy::on_timeout(Time now, const RequestAttempt& attempt, CopyPosition position,
                                      std::size_t open) {
  using Action = RetryDecision::Action;
  CONCLAVE_ASSERT(open > 0 && (probe_ || suspended_.empty()));
  if (settings_.paced && !extends(open))
    storm_.on_overdue(now, now - attempt.issued_at, std::max<std::uint64_t>(settings_.sessions, open),
                      completed_at_.has_value());

  if (const std::optional<RetryDecision> postponed = postpone(now, attempt, position, open)) return *postponed;

  const bool probes = settings_.probes() || has_backlog(open), is_first = attempt.retries == 0;
  // To broadcast all large requests that an outage has lost would congest a leader that answers again. A later retry
  // must reach the backups only where they watch the leader for holding a request back.
  const bool may_skip_backups = is_first || settings_.only_leader_replies;
  const bool leader_suffices = has_backlog(open) && settings_.ask == Asked::leader && may_skip_backups &&
                               attempt.sent_at < resumed_at_ && !is_stalled(now) && is_large(attempt);
  if ((probes && position.at_former_leader) || leader_suffices) return {Action::redirect, attempt.session};

  // If the last result needed a retry, only a later request could show that the others do not.
  const bool probably_lost = is_overtaken(attempt, open) || attempt.sent_at < untested_before_;
  if (!probes || probably_lost || (chooses_replicas() && is_first && suspects_replica(attempt, position, open)))
    return {Action::resend, attempt.session};
  return take_turn_as_probe(attempt.session);
}

/// Replicas serve requests in order. So one that nothing has overtaken is queued, as long as earlier ones complete.
/// A client with few requests cannot see the queue move, so it judges by the latency of its last result. So does any
/// client whose retries have congested the replicas.
std::optional<RetryDecision> RetryPolicy::postpone(Time now, const RequestAttempt& attempt, CopyPosition position,
                                                   std::size_t open) const {
  const bool may_be_queued = !position.at_former_leader && !is_overtaken(attempt, open);
  const Duration age = now - attempt.sent_at;
  const Duration patience = std::max(
      {extends(open) ? backoff_.patience() : Duration::zero(), storm_.patience(age), hinted_patience(age, open)});

  if (may_be_queued && patience > std::max(settings_.retry, age))
    return RetryDecision{RetryDecision::Action::wait, attempt.session, attempt.sent_at + patience};
  if (extends(open) && !is_stalled(now) && (may_be_queued || position.in_moving_queue))
    return RetryDecision{RetryDecision::Action::queue, attempt.session, *completed_at_ + settings_.retry};
  return std::nullopt;
}

/// Each request can cross the leader's link once per replica, and the retries of all clients may take half of that
/// link. The client asks again whenever the age has doubled, because the hint can end meanwhile.
Duration RetryPolicy::hinted_patience(Duration age, std::size_t open) const {
  if (settings_.limited_copy == Duration::zero()) return {};
  const auto active = std::min(static_cast<std::uint64_t>(std::ceil(settings_.arrivals_per_s)), settings_.clients);
  const std::uint64_t retrying = std::max({settings_.sessions, active, extends(open) ? std::uint64_t{2} : open});
  return std::min({repeated(settings_.limited_copy, 2 * retrying * settings_.replicas),
                   repeated(std::max(age, settings_.retry), 2), CongestionHint::kLifetime});
}

RetryDecision RetryPolicy::take_turn_as_probe(std::uint32_t session) {
  suspended_.push_back(session);
  if (probe_.value_or(session) != session) return {RetryDecision::Action::suspend, session};
  probe_ = suspended_.front();
  suspended_.pop_front();
  return {RetryDecision::Action::resend, *probe_};
}

Duration RetryPolicy::on_resent(const RequestAttempt& attempt, Duration link_time, std::size_t open) {
  constexpr std::uint64_t kPeriodsMax = 8;
  CONCLAVE_ASSERT(attempt.retries > 0);
  const bool is_probe = probe_ == attempt.session;
  const Duration for_replicas = is_probe ? backoff_.after_probe() : backoff_.after_retry(attempt.retries, open);

  // Only the probe can find a new leader, and no other session retries beside it.
  if (is_probe && settings_.ask == Asked::leader)
    return std::max(for_replicas, backoff_.on_link(attempt.retries - 1, link_time));

  // Large requests back off even on a fast link, because a reliable layer below keeps every retry during a long fault
  // and sends it afterwards. During a stall, the requests of an open loop pile up, so their retries back off faster.
  const std::uint64_t periods =
      extends(open) ? std::uint64_t{1} << std::min<std::uint64_t>(attempt.retries, 16) : attempt.retries / 2;
  const Duration for_size =
      is_large(attempt) ? repeated(settings_.retry, std::min(periods, kPeriodsMax)) : Duration::zero();
  return std::max({for_replicas, for_size, backoff_.on_link(attempt.retries, link_time)});
}

std::vector<std::uint32_t> RetryPolicy::on_result(Time now, const RequestAttempt& attempt, const VoteSet& replied,
                                                  std::uint64_t reply_bytes, std::size_t open) {
  // An open loop that extends its retries sees the queue move, and its retries must still expose a slow leader.
  if (settings_.paced && !(settings_.extends && settings_.open_loop)) {
    if (attempt.retries == 0)
      storm_.on_first_try(now, attempt.session, now - attempt.issued_at);
    else
      storm_.on_retried(now, attempt.session, {attempt.number, attempt.issued_at, attempt.sent_at, replied}, open,
                        round_bytes(attempt, 1, open) / reply_bytes);
  }

  if (is_stalled(now)) resumed_at_ = now;
  update_first_tries(now, attempt, open);
  backoff_.on_result(now - attempt.issued_at);
  completed_at_ = now;
  latest_completed_issue_ = std::max(latest_completed_issue_, attempt.issued_at);
  untested_before_ = attempt.retries > 0 ? attempt.sent_at : Time{};

  std::vector<std::uint32_t> woken(suspended_.begin(), suspended_.end());
  probe_.reset();
  suspended_.clear();
  return woken;
}

std::vector<std::uint32_t> RetryPolicy::on_refused(std::uint32_t session) {
  std::erase(suspended_, session);
  if (probe_ != session) return {};
  std::vector<std::uint32_t> woken(suspended_.begin(), suspended_.end());
  probe_.reset();
  suspended_.clear();
  return woken;
}

void RetryPolicy::on_restart() {
  probe_.reset();
  suspended_.clear();
}

bool RetryPolicy::suspects_replica(const RequestAttempt& attempt, CopyPosition position, std::size_t open) const {
  return attempt.retries > 0 || !position.has_other_queues || is_overtaken(attempt, open);
}

std::uint64_t RetryPolicy::round_bytes(const RequestAttempt& attempt, std::uint64_t receivers, std::size_t open) const {
  return std::max(receivers * open, settings_.sessions) * attempt.bytes;
}

bool RetryPolicy::is_large(const RequestAttempt& attempt) const {
  constexpr std::uint64_t kPacketBytes = 1500;
  return settings_.paced && attempt.bytes > kPacketBytes;
}

/// A leader that has missed a backlog serves newer requests first. That shows no loss while older ones still complete.
bool RetryPolicy::is_overtaken(const RequestAttempt& attempt, std::size_t open) const {
  const bool queue_moves = !first_tries_.empty() && first_tries_.front().sent_at <= attempt.sent_at;
  return latest_completed_issue_ > attempt.sent_at && !(queue_moves && has_backlog(open) && is_large(attempt));
}

void RetryPolicy::update_first_tries(Time now, const RequestAttempt& completed, std::size_t open) {
  constexpr std::uint64_t kRetriesRemembered = 2;
  while (!first_tries_.empty() &&
         now - first_tries_.front().completed_at > repeated(settings_.retry, kRetriesRemembered))
    first_tries_.pop_front();

  if (completed.retries > 0 || chooses_replicas() || !has_backlog(open)) return;
  while (!first_tries_.empty() && first_tries_.back().sent_at >= completed.sent_at) first_tries_.pop_back();
  first_tries_.push_back({completed.sent_at, now});
}

}  // namespace conclave
