// View changes: section 4.4 of the paper.
//
//   replica i                    primary of v + 1                      backups
//      |                               |                                  |
//      | gives up on v                 |                                  |
//      |--- VIEW-CHANGE, to all ------>|                                  |
//      |     C: its stable checkpoint  | has a quorum V of them           |
//      |     P: certificates of slots  |                                  |
//      |        prepared above it      |--- NEW-VIEW: V, O -------------->| recompute O from V
//      |                               |                                  | prepare every proposal of O
//
// O proposes anew, in view v + 1, each slot from the latest stable checkpoint in V to the last prepared one in V: the
// digest that was prepared in the highest view, or the null batch where V knows of none.
//
// Why nothing decided is lost. A decision needs f + 1 honest replicas that are prepared. V is a quorum, so one of them
// is in it, and brings the certificate, unless the slot lies below a stable checkpoint. A certificate of a higher view
// cannot name another digest: its view began with an O that held the decided one. And nobody needs to trust the new
// primary, as V proves O.
//
// Why it comes to an end. A replica waits for NEW-VIEW only once a quorum has given up as well, and each view gets
// twice the time of the one before; f + 1 replicas in higher views, one of which is honest, pull the others along. A
// replica that has given up votes no more in the old view: with its VIEW-CHANGE it has said all that it did there.
//
// With many replicas and a long log these messages take far longer than a request does. A replica estimates that time
// from their sizes (view_change_cost.hpp). Meanwhile it asks for no retransmission, and it extends its view timeout.

#include <algorithm>

#include "core/quorum.hpp"
#include "protocols/consensus/pbft/accusations.hpp"

namespace conclave {

/// A replica that is behind cannot tell whether its request has been executed, so it does not blame the primary.
void Pbft::on_view_timer(const View& view, Outbox& out) {
  if (view_timer_.postpone(view.now, out)) return;
  const bool lacks_state = checkpoints_.target() && checkpoints_.target()->sequence > log_.executed();
  if (view_.active() && (lacks_state || lacks_next_batch() || (catch_up_.running() && caught_up_recently(view))))
    return view_timer_.await_request(view.now, view_timer_.awaited(), out);
  give_up(view, out);
}

/// A request has waited too long, or NEW-VIEW has not come.
void Pbft::give_up(const View& view, Outbox& out) {
  const PbftSlot* slot = log_.find(log_.executed() + 1);
  const bool proposed = slot && slot->proposal;
  const char* phase = !view_.active() ? "new_view" : !proposed ? "pre_prepare" : slot->prepared ? "commit" : "prepare";
  out.emit(PhaseTimedOut{.phase = phase, .view = view_.number(), .sequence = log_.executed() + 1});
  change_view(view, view_.number() + 1, out);
}

/// Gives up on all views before `next`, and says what it did in them.
void Pbft::change_view(const View& view, std::uint64_t next, Outbox& out) {
  leave_view(view);
  view_timer_.leave_views(next - view_.number(), out);
  proposer_.end_batch_delay(out);
  view_.await(next);
  executed_at_view_change_ = log_.executed();
  PbftViewChange change{.view = next, .stable = checkpoints_.stable()};
  for (const auto& [sequence, slot] : log_.slots())
    if (slot.certificate) change.prepared.push_back(slot.certificate);
  const PbftViewChangePtr signed_change = view.crypto.sign(std::move(change));
  changes_.put(view.peers.rank(view.self), signed_change);
  resend_timer_.end_transfer();
  expect_transfer(view, PbftViewChangeCost::of(*signed_change).exchange(path_));
  out.emit(ViewEntered{.view = next, .leader = kNobody});
  if (view.disk) store_view_change(view, signed_change, out);
  out.broadcast(view.peers, signed_change);
  stated_at_ = view_stated_at_ = view.now;
  count_view_changes(view, out);
}

/// Turns the votes of the view into certificates, which is all that later views need to know of it.
void Pbft::leave_view(const View& view) {
  for (auto& [sequence, slot] : log_.all())
    if (slot.prepared && !view.disk) slot.certificate = certificate_of(view, slot);  // or else it has been stored
  log_.leave_view();
}

/// Requires that the slot is prepared.
PbftPreparedPtr Pbft::certificate_of(const View& view, const PbftSlot& slot) const {
  PbftPrepared certificate{.proposal = slot.proposal};
  const auto prepares = slot.prepares.votes(slot.proposal->digest);  // none in a group of one
  if (!prepares.empty()) certificate.prepares = view.crypto.prove(view.peers, prepares, form_);
  return share(std::move(certificate));
}

void Pbft::on_view_change(const View& view, AgentId from, const RecordPtr& body, Outbox& out) {
  const auto change = std::static_pointer_cast<const PbftViewChange>(body);
  if (!view_.is_ahead(change->view)) {
    // The sender may have missed the NEW-VIEW. More often its copy is on the way, so a large one waits for a STATUS.
    if (leads(view) && new_view_.full && pacing_.small(new_view_.bytes())) out.send(from, new_view_.message());
    return;
  }
  if (!authentic(view, from, *change, body, out)) return;
  const PbftViewChangePtr& latest = changes_.of(view.peers.rank(from));
  if (latest && latest->view >= change->view) {
    if (latest->view == change->view && latest != change && latest->digest() != change->digest())
      accuse_of_two(from, latest, change, out);
    return;
  }
  if (!valid(*change, group_, view.crypto))
    return accuse(Offence::invalid_certificate, from, change->pledge(), {body}, true, out);
  changes_.put(view.peers.rank(from), change);
  assemble(view, change, out);
  join_others(view, out);
  count_view_changes(view, out);
}

/// One honest replica has given up on this view when f + 1 have: enough to follow, to the lowest of their views.
void Pbft::join_others(const View& view, Outbox& out) {
  if (changes_.count_above(view_.number()) >= honest_witness(f_))
    change_view(view, changes_.lowest_above(view_.number()), out);
}

/// A quorum for the view that this replica waits for: its primary begins it, the others start to wait. Who wants a
/// later view has given up on this one as well, and counts for the waiting: its message for this one may have been
/// lost, and it says no more than its latest. Were it not counted, nobody here would ever time out and follow.
void Pbft::count_view_changes(const View& view, Outbox& out) {
  if (view_.active()) return;
  const std::uint32_t for_this = changes_.count_for(view_.number());
  if (primary() == view.self && for_this >= group_.quorum)
    return make_new_view(view, changes_.first_for(view_.number(), group_.quorum), out);
  if (view_timer_.awaits_new_view() || for_this + changes_.count_above(view_.number()) < group_.quorum) return;
  const auto cost = PbftViewChangeCost::of(changes_.first_for(view_.number(), n_));
  const Duration transfer = cost.exchange(path_) + cost.new_view(path_, group_.quorum, short_new_views_);
  expect_transfer(view, transfer);
  view_timer_.await_new_view(view.now, transfer, out);
}

void Pbft::make_new_view(const View& view, std::vector<PbftViewChangePtr> changes, Outbox& out) {
  const PbftObligation obliged = obligation(changes);
  PbftNewView news{.view = view_.number(), .view_changes = std::move(changes)};
  for (const Digest& digest : obliged.digests) {
    const std::uint64_t sequence = obliged.first() + news.proposals.size();
    news.proposals.push_back(
        view.crypto.sign(PbftProposal{.view = view_.number(), .sequence = sequence, .digest = digest}));
    news.proposals.back()->prepares.open(digest, n_);
    news.proposals.back()->commits.open(digest, n_);
  }
  if (short_new_views_) {
    const PbftShortNewViewPtr shortened = view.crypto.sign(shorten(news));
    const PbftNewViewPtr whole = share(std::move(news));
    if (view.disk) store_new_view(view, whole, shortened, out);
    out.broadcast(view.peers, shortened);
    return enter_view(view, whole, shortened, out);
  }
  const PbftNewViewPtr signed_news = view.crypto.sign(std::move(news));
  if (view.disk) store_new_view(view, signed_news, nullptr, out);
  out.broadcast(view.peers, signed_news);
  enter_view(view, signed_news, nullptr, out);
}

void Pbft::on_new_view(const View& view, AgentId from, const RecordPtr& body, Outbox& out) {
  const auto news = std::static_pointer_cast<const PbftNewView>(body);
  if (short_new_views_) return;
  if (!view_.is_ahead(news->view)) {
    if (news->view == view_.number() && new_view_.full && news != new_view_.full &&
        news->signature.signer == primary() && news->pledge().content != new_view_.full->pledge().content &&
        view.crypto.verify(*news, primary()))
      accuse_of_two(primary(), new_view_.full, news, out);
    return;
  }
  const AgentId leader = group_.primary(news->view);
  if (!view.crypto.verify(*news, leader))
    return accuse_sender(Offence::invalid_signature, from, {"", news->view, 0, {}}, body, out);
  if (!valid(*news, group_, view.crypto))
    return accuse(Offence::invalid_certificate, leader, news->pledge(), {body}, true, out);
  leave_view(view);
  if (view.disk) store_new_view(view, news, nullptr, out);
  enter_view(view, news, nullptr, out);
}

/// Requires a valid NEW-VIEW and that the view before has been left. `shortened` is null if it came in full.
void Pbft::enter_view(const View& view, const PbftNewViewPtr& news, const PbftShortNewViewPtr& shortened, Outbox& out) {
  view_.enter(news->view);
  view_stated_at_ = view.now;
  new_view_ = {news, shortened};
  assemblies_.erase(assemblies_.begin(), assemblies_.upper_bound(view_.number()));
  // The first replica to enter waits for the last one, and then all vote again on the slots of O.
  const auto cost = PbftViewChangeCost::of(news->view_changes);
  const Duration transfer = cost.new_view(path_, group_.quorum, short_new_views_) + cost.repeated_votes(path_);
  resend_timer_.end_transfer();
  expect_transfer(view, transfer);
  view_timer_.enter_view(view.now, transfer, out);
  if (view_timer_.has_failed_repeatedly() && resend_timer_.attempt() > 0) watch(true, view, out);
  out.emit(ViewEntered{.view = view_.number(), .leader = primary()});
  const PbftObligation obliged = obligation(news->view_changes);
  adopt_checkpoint(view, *news, obliged, out);
  proposer_.enter_view(std::max(low(), obliged.first() - 1 + obliged.digests.size()));
  for (const PbftProposalPtr& proposal : news->proposals) {
    if (leads(view)) say_proposed(view, *proposal, out);
    PbftSlot* slot = slot_at(proposal->sequence);
    if (!slot) continue;  // beyond the window of a replica that has fallen behind, or stable since
    const bool nothing = proposal->digest == null_batch()->digest();
    const BatchPtr batch = nothing ? null_batch() : slot->find_batch(proposal->digest);
    if (batch) proposer_.note_under_way(*batch);
    accept(view, proposal, batch, out);
  }
  release(view, out);
}

/// Moves on to the stable checkpoint that a view starts from, or asks for its state.
void Pbft::adopt_checkpoint(const View& view, const PbftNewView& news, const PbftObligation& obliged, Outbox& out) {
  for (const PbftViewChangePtr& change : news.view_changes)
    if (obliged.stable && change->stable == obliged.stable && obliged.stable->sequence > low())
      on_stable(view, change->signature.signer, obliged.stable, out);
}

// Messages of a view that this replica has not entered are held until it has.

void Pbft::hold(AgentId from, const RecordPtr& body, std::uint64_t view_wanted) {
  if (!held_.add({from, view_wanted, body})) return;
  note_heard(group_.replicas.rank(from), log_.executed() + 1);  // there is something to catch up with
}

void Pbft::release(const View& view, Outbox& out) {
  for (const PbftHeldMessages::Held& message : held_.take_all())
    if (message.view >= view_.number()) hear_replica(view, Message{message.from, message.body}, out);
}

}  // namespace conclave
