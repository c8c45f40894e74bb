// The two timers with which a PBFT replica reacts to a lack of progress. The resend timer makes it ask for lost
// messages (recovery.cpp), and the view timer makes it replace the primary (view_change.cpp).
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include "core/backoff.hpp"
#include "core/outbox.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/pacing.hpp"

namespace conclave {

enum PbftTimer : std::uint32_t {
  kPbftViewTimer,
  kPbftResendTimer,
  kPbftBatchTimer,
  kPbftLinkTimer,
  kPbftAssemblyTimer,
  kPbftCatchUpTimer,
  kPbftTransferTimer,
  kPbftRestartTimer,
  kPbftReconnectionTimer
};

/// This timer runs while a request waits for its execution, or while a quorum waits for a NEW-VIEW.
///
/// A primary with a backlog executes other requests first, because they have reached it earlier. A session has one
/// request at a time, so a primary that serves a session twice before the awaited request is not working in order.
class PbftViewTimer {
 public:
  /// If `extends`, the timer allows for the estimated duration of a view change, and for a backlog.
  PbftViewTimer(Duration timeout, bool extends, Factor backoff = Factor::of(2))
      : timeout_(timeout), backoff_(backoff), extends_(extends) {}

  /// The arrival number of the request for which the timer runs.
  std::optional<std::uint64_t> awaited() const { return awaited_; }
  bool awaits_new_view() const { return new_view_due_; }
  /// True if the timeout has been lengthened more than once.
  bool has_failed_repeatedly() const { return given_up_ > 1; }
  /// The current timeout, including the allowance for a view change that is under way.
  Duration timeout(Time now) const { return now < extended_until_ ? std::max(patience(), extension_) : patience(); }
  /// True if a timer that was set at `since` would have expired.
  bool overdue(Time now, Time since) const { return now - since >= patience() && now >= extended_until_; }

  /// Restarts the timer for the request with this arrival number, or stops it.
  void await_request(Time now, std::optional<std::uint64_t> arrival, Outbox& out) {
    awaited_ = arrival;
    overtaking_ = {};
    if (arrival) {
      set(now, out);
    } else {
      out.cancel_timer({kPbftViewTimer});
    }
  }
  /// The rest of the view change is estimated to take `transfer`.
  void await_new_view(Time now, Duration transfer, Outbox& out) {
    new_view_due_ = true;
    extend(now, transfer);
    set(now, out);
  }
  /// Each abandoned view lengthens the timeout by one step.
  void leave_views(std::uint64_t views, Outbox& out) {
    given_up_ += static_cast<std::uint32_t>(std::min<std::uint64_t>(views, kDoublingsMax));
    extended_until_ = {};
    stop(out);
  }
  /// The other replicas are estimated to need `transfer` until they have entered too and voted again.
  void enter_view(Time now, Duration transfer, Outbox& out) {
    extend(now, transfer);
    stop(out);
  }
  /// Takes back one step of the backoff. A replica that returned to the plain timeout at once would leave the view
  /// alone, and with f replicas down the others would then wait out their long timeouts without a quorum.
  void on_execution() { given_up_ = std::clamp(given_up_, 1u, kDoublingsMax) - 1; }
  /// This batch has been executed, and the awaited request still waits.
  void on_overtaken(Time now, const Batch& batch) {
    if (!extends_ || overtaking_.unfair) return;
    for (const ClientRequestPtr& request : batch.requests) {
      overtaking_.last = now;
      if (!overtaking_.sessions.insert(request->session()).second) overtaking_.unfair = true;
    }
  }
  /// Call it when the timer expires. If the primary is still working off a backlog, it sets the timer again and returns
  /// true.
  bool postpone(Time now, Outbox& out) const {
    if (!awaited_ || !overtaking_.last || overtaking_.unfair || now - *overtaking_.last >= patience() / 2) return false;
    out.set_timer({kPbftViewTimer}, *overtaking_.last + patience() - now);
    return true;
  }
  void on_restart(Time now, Outbox& out) {
    awaited_.reset();
    if (new_view_due_) set(now, out);
  }

 private:
  static constexpr std::uint32_t kDoublingsMax = 6;

  /// The requests that were executed since the timer started for the awaited one.
  struct Overtaking {
    std::set<ClientSession> sessions;
    std::optional<Time> last;
    /// True if a session has been served twice.
    bool unfair = false;
  };

  Duration patience() const { return grown_timeout(timeout_, backoff_, std::min(given_up_, kDoublingsMax)); }
  /// Returns twice the transfer in the first view change, and `backoff_` times as much in each further one.
  Duration extended(Duration transfer) const {
    if (!extends_) return Duration::zero();
    return grown_timeout(backed_off(transfer, 1), backoff_, std::clamp(given_up_, 1u, kDoublingsMax) - 1);
  }
  void extend(Time now, Duration transfer) {
    extension_ = extended(transfer);
    extended_until_ = now + extension_;
  }
  void set(Time now, Outbox& out) const {
    out.set_timer({kPbftViewTimer}, std::max(patience(), extended_until_ - now));
  }
  void stop(Outbox& out) {
    new_view_due_ = false;
    awaited_.reset();
    out.cancel_timer({kPbftViewTimer});
  }

  std::optional<std::uint64_t> awaited_;
  Overtaking overtaking_;
  Duration timeout_;
  Factor backoff_;
  /// The timer does not expire before this time, because the view change is still under way.
  Time extended_until_{};
  /// The length of the wait that ends at `extended_until_`.
  Duration extension_{};
  /// The steps of the backoff.
  std::uint32_t given_up_ = 0;
  bool new_view_due_ = false;
  bool extends_;
};

/// This timer runs while a replica has anything left to do, and backs off while it makes no progress.
class PbftResendTimer {
 public:
  /// A view and the last executed slot.
  using Position = std::pair<std::uint64_t, std::uint64_t>;

  explicit PbftResendTimer(Duration period) : period_(period) {}

  Duration period() const { return period_; }
  bool running() const { return running_; }
  /// The number of resends in a row without progress.
  std::uint64_t attempt() const { return attempt_; }
  bool moved_to(Position position) const { return position != position_; }
  /// The time since which the position has been the same.
  Time progressed_at() const { return progressed_at_; }
  /// True while a large transfer is under way, so that the absence of messages is no sign of loss.
  bool quiet(Time now) const { return now < quiet_until_; }

  /// Sets the timer, with the backoff of the attempts so far if it `backs_off`.
  void set(const RetransmitPacing& pacing, Outbox& out, bool backs_off = true) {
    running_ = true;
    follows_timeout_ = false;
    pacing.set_timer({kPbftResendTimer}, backed_off(period_, backs_off ? attempt_ : 0, kDoublingsMax), out);
  }
  /// Sets the timer during a view timeout that has grown. The period doubles `doublings` times, up to a fixed share of
  /// `timeout`.
  void set_within(Duration timeout, std::uint64_t doublings, const RetransmitPacing& pacing, Outbox& out) {
    const Duration wait = std::min(backed_off(period_, doublings), std::max(timeout / kPeriodsPerTimeout, period_));
    running_ = true;
    follows_timeout_ = wait > period_;
    pacing.set_timer({kPbftResendTimer}, wait, out);
  }
  /// True if set_within() has lengthened the running timer. Progress shortens the timeout, so it must restart the
  /// timer.
  bool follows_timeout() const { return follows_timeout_ && running_; }
  void cancel(Outbox& out) {
    running_ = false;
    out.cancel_timer({kPbftResendTimer});
  }
  void on_expiry() { running_ = false; }
  void on_attempt() { attempt_++; }
  void on_progress(Time now, Position position) {
    attempt_ = 0;
    position_ = position;
    progressed_at_ = now;
  }
  void expect_transfer(Time now, Duration transfer, const RetransmitPacing& pacing) {
    if (pacing.paced() && transfer > period_) quiet_until_ = std::max(quiet_until_, now + transfer);
  }
  void end_transfer() { quiet_until_ = {}; }
  void on_restart() {
    running_ = false;
    end_transfer();
  }

 private:
  static constexpr std::uint64_t kDoublingsMax = 4;
  static constexpr std::int64_t kPeriodsPerTimeout = 8;

  bool running_ = false;
  bool follows_timeout_ = false;
  Duration period_;
  Position position_;
  Time progressed_at_{};
  Time quiet_until_{};
  std::uint64_t attempt_ = 0;
};

}  // namespace conclave
