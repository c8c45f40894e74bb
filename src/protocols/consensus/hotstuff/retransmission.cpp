// Retransmission within a view. The paper assumes reliable links. With f replicas down, a commit needs every proposal
// and every vote of several consecutive views, so view changes alone do not overcome even moderate message loss.
//
// A replica that has waited for `resend` repeats its vote and asks for the proposal that it expects next.
// Only messages that were already signed are sent again, so safety is not affected.

#include <algorithm>

#include "protocols/consensus/hotstuff/replica.hpp"

namespace conclave {

void HotStuff::broadcast_proposal(const View& view, const HotStuffBlockPtr& block, Outbox& out) {
  const std::uint64_t bytes = proposals_short_ ? block->batch->requests.size() * sizeof(Digest) : block->batch->bytes();
  // One more copy allows for the other traffic on the last receiver's link.
  const Duration sending = view.backlog() + repeated(pacing_.transmission(bytes), n_);
  sent_proposal_ = {.message = proposals_short_ ? RecordPtr(shortened(*block, pacemaker_.after()))
                                                : share(HotStuffProposal{.block = block, .after = pacemaker_.after()}),
                    .bytes = bytes,
                    .in_flight_until = view.now + sending + round_trip_,
                    .sent_at = view.now};
  out.broadcast(view.peers, sent_proposal_.message);
}

/// True if the proposal of this view has arrived, whether or not the replica could vote for it.
bool HotStuff::has_proposal(std::uint64_t number) const {
  return (awaited_ && awaited_->proposal().view == number) ||
         std::any_of(proposals_.rbegin(), proposals_.rend(),
                     [&](const HotStuffBlockPtr& block) { return block->view == number; });
}

void HotStuff::resend(const View& view, Outbox& out) {
  if (timeout_said_) return;  // the view timer repeats the NEW-VIEW message instead

  const std::uint64_t number = pacemaker_.view();
  const bool voted = own_votes_.latest_is_in(number);
  const std::uint64_t wanted = voted ? number + 1 : number;
  const AgentId proposer = leader(view, wanted);
  if (proposer != view.self && !has_proposal(wanted) && !pacing_.congested_to(view, proposer) &&
      !pacing_.queued(view, proposer, stated_at_)) {
    stated_at_ = view.now;
    if (voted) out.send(proposer, own_votes_.latest());
    out.send(proposer, share(HotStuffStatus{.view = wanted, .after = voted ? nullptr : pacemaker_.after()}));
  }

  // The interval grows with the timeout, which limits a view to 8 attempts.
  pacing_.set_timer({kResendTimer}, std::max({resend_ / 2, pacemaker_.patience() / 8, Duration(1)}), out);
}

void HotStuff::on_status(const View& view, AgentId from, const HotStuffStatus& status, Outbox& out) {
  enter_after(view, from, status.after, out);
  if (!sent_proposal_.message || proposed_ < status.view) return;
  if (pacing_.paced() && view.now < sent_proposal_.in_flight_until) return;
  if (pacing_.queued(view, from, sent_proposal_.sent_at)) return;
  if (recent_answers_.withholds(view, from, proposed_, pacing_)) return;

  out.send(from, sent_proposal_.message);
  recent_answers_.note(view, from, proposed_, sent_proposal_.bytes, pacing_);
}

// A replica that has been down or cut off may have missed the last votes before the group became idle. If it leads
// next, the next request would wait for `resend`.

void HotStuff::rejoin(const View& view, Outbox& out) const {
  out.broadcast(view.peers, share(HotStuffRejoin{.view = pacemaker_.view()}));
}

void HotStuff::on_reconnection_timer(const View& view, Outbox& out) {
  if (!reconnection_.on_timer(tree_.root().height, !service_.waiting(), out)) return;

  // Only a leader needs an answer from everyone, because it collects their votes.
  const std::uint64_t number = pacemaker_.view();
  const AgentId current = leader(view, number), next = leader(view, number + 1);
  if (current == view.self || next == view.self) return rejoin(view, out);
  reconnection_.ask(view, share(HotStuffRejoin{.view = number}), {current, next}, out);
}

void HotStuff::on_rejoin(const View& view, AgentId from, const HotStuffRejoin& rejoin, Outbox& out) {
  if (rejoin.view < pacemaker_.view())
    out.send(from, share(HotStuffNewView{.view = pacemaker_.view(), .high = high_, .after = pacemaker_.after()}));
  // A proposal that the peer has missed may still lack its quorum, for which the next request would wait.
  if (proposed_ > high_->view) on_status(view, from, {.view = rejoin.view + 1}, out);
  // The peer is ahead, and may have been down when this replica asked.
  if (rejoin.view > pacemaker_.view()) out.send(from, share(HotStuffRejoin{.view = pacemaker_.view()}));

  const auto& vote = own_votes_.latest();
  if (vote && vote->view > high_->view && leader(view, vote->view + 1) == from) out.send(from, vote);
}

}  // namespace conclave
