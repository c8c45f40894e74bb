// Views: a replica that waits for a request waits for each view so long, then gives up on it (onNextSyncView). It tells
// everybody; when a quorum has given up, the certificate of that brings all into the first view of the next reign.

#include <algorithm>

#include "core/quorum.hpp"
#include "protocols/consensus/attached_request.hpp"
#include "protocols/consensus/hotstuff/replica.hpp"

namespace conclave {

void HotStuff::keep_time(Outbox& out) {
  if (service_.waiting() == timer_running_) return;
  timer_running_ = !timer_running_;
  if (!timer_running_) {
    out.cancel_timer({kResendTimer});
    return out.cancel_timer({kViewTimer});
  }
  if (!timeout_said_) out.set_timer({kResendTimer}, resend_);
  // After a timeout the timer only repeats the NEW-VIEW message.
  timeout_said_ ? pacing_.set_timer({kViewTimer}, pacemaker_.patience(), out)
                : out.set_timer({kViewTimer}, pacemaker_.patience());
}

/// A replica usually enters a view with its proposal, and waits only for the next one. In two cases it waits for both,
/// and the second would be late under a live leader if the first is slow. Its timeout then starts after the first.
void HotStuff::allow_for_slow_proposal(const View& view, Outbox& out) const {
  if (!timer_running_) return;
  const Duration patience = pacemaker_.patience();
  // After a timeout certificate, both come from one leader and take about equally long.
  if (pacemaker_.after() && view.now - entered_at_ > patience / 2) out.set_timer({kViewTimer}, patience);
  // In the last view of its own reign, the second is its successor's. A full block takes 3/4 of a derived timeout.
  if (proposed_ != pacemaker_.view() || leader(view, proposed_ + 1) == view.self) return;
  const Duration sending = sent_proposal_.in_flight_until - round_trip_ - view.now;
  if (sending > patience / 4) out.set_timer({kViewTimer}, sending + patience);
}

void HotStuff::enter(const View& view, std::uint64_t number, const HotStuffTimeoutCertificatePtr& after, Outbox& out) {
  if (!pacemaker_.enter(number, after)) return;
  timeout_said_.reset();
  entered_at_ = view.now;
  if (timer_running_) {
    out.set_timer({kResendTimer}, resend_);
    out.set_timer({kViewTimer}, pacemaker_.patience());
  }
  announce_view(view, out);
}

void HotStuff::announce_view(const View& view, Outbox& out) const {
  const std::uint64_t number = pacemaker_.view();
  const AgentId who = leader(view, number);
  if (number == high_->view + 1) return out.put(Emit{high_->next_view(who)});
  out.emit(ViewEntered{.view = number, .leader = who});
}

void HotStuff::enter_after(const View& view, AgentId from, const HotStuffTimeoutCertificatePtr& after, Outbox& out) {
  if (!after || after->view == 0 || pacemaker_.after_timeout(after->view) <= pacemaker_.view()) return;
  if (stake_.weight_of(after->proof.voters) < quorum_) return;
  if (!view.crypto.verify(*after, HotStuffTimeout{.view = after->view}, view.peers, after->proof))
    return accusations_.report_invalid_signature(from, after, out);
  enter(view, pacemaker_.after_timeout(after->view), after, out);
}

/// The leader of the current view or, after a vote in it, the next leader, who collects the votes.
AgentId HotStuff::awaited_leader(const View& view) const {
  const std::uint64_t number = pacemaker_.view();
  return leader(view, own_votes_.latest_is_in(number) ? number + 1 : number);
}

bool HotStuff::skip_absent_leader(const View& view, Outbox& out) {
  if (!service_.waiting() || timeout_said_ || !absent_.contains(awaited_leader(view))) return false;
  timer_running_ = false;  // as after an expiry
  give_up(view, out);
  return true;
}

/// Tells all, again each time the timer fires: messages may have been lost.
void HotStuff::give_up(const View& view, Outbox& out) {
  const std::uint64_t number = pacemaker_.view();
  const bool again = timeout_said_ != nullptr;
  if (!again) {
    const AgentId awaited = awaited_leader(view);
    if (absent_.contains(awaited)) {
      out.emit(LeaderSkipped{.view = number, .sequence = tree_.root().height + 1, .leader = awaited});
      pacemaker_.skip();
    } else {
      out.emit(PhaseTimedOut{.phase = "view", .view = number, .sequence = tree_.root().height + 1});
    }
    absent_.on_timeout(awaited);
    timeout_said_ = view.crypto.sign(HotStuffTimeout{.view = number});
    timeouts_sent_ = 0;
    own_votes_.close(number);  // the certificate that it tells of is the highest it will have voted on
  }
  timeouts_sent_++;
  const ClientRequestPtr request = request_to_attach(view, timeouts_sent_, service_, pacing_, out);
  const RecordPtr news = share(HotStuffNewView{
      .view = number, .high = high_, .after = pacemaker_.after(), .timeout = timeout_said_, .request = request});
  again ? pacing_.broadcast_again(view, view.peers, news, stated_at_, out) : out.broadcast(view.peers, news);
  stated_at_ = view.now;
  count_timeout(view, view.self, timeout_said_, out);
}

void HotStuff::on_new_view(const View& view, AgentId from, const HotStuffNewView& news, Outbox& out) {
  // Each replica that is behind makes all others answer the client again, which only a small group can afford.
  if (news.request && (!service_.executed(*news.request) || pacing_.small(n_ * kRequestOverheadBytes)))
    on_request(view, from, news.request, out);
  if (!news.high || !learn(view, news.high, from, out)) return;
  enter_after(view, from, news.after, out);
  if (!news.timeout) return;
  if (news.high->view < high_->view || is_from_lagging_replica(view, *news.timeout))
    out.send(from, share(HotStuffNewView{.view = pacemaker_.view(), .high = high_, .after = pacemaker_.after()}));
  if (news.timeout->view == pacemaker_.view() && accusations_.verify(view, from, news.timeout, from, out))
    count_timeout(view, from, news.timeout, out);
}

/// A replica leaves a view after a quorum of timeouts, so up to f more are still on their way. Their senders have the
/// same certificate by then, and need no answer. One that has missed it repeats its timeout later, and is answered
/// then.
bool HotStuff::is_from_lagging_replica(const View& view, const HotStuffTimeout& timeout) const {
  if (timeout.view >= pacemaker_.view()) return false;

  const bool is_certified = pacemaker_.after() && pacemaker_.after()->view == timeout.view;
  return !is_certified || view.now - entered_at_ >= std::min(resend_, pacemaker_.patience());
}

void HotStuff::count_timeout(const View& view, AgentId from, const std::shared_ptr<const HotStuffTimeout>& timeout,
                             Outbox& out) {
  if (!pacemaker_.add(view.peers.rank(from), timeout)) return;
  const auto& timeouts = pacemaker_.timeouts();
  const std::uint64_t weight = pacemaker_.timeouts_weight();
  if (weight >= stake_.witness(f_) && !timeout_said_) return give_up(view, out);  // counts itself
  if (weight < quorum_) return;
  const std::uint64_t number = pacemaker_.view();
  enter(view, pacemaker_.after_timeout(number),
        share(HotStuffTimeoutCertificate{.view = number, .proof = view.crypto.prove(view.peers, timeouts, form_)}),
        out);
}

}  // namespace conclave
