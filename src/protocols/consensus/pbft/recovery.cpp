// Recovery from loss: what was said once may have been heard by nobody. The TOCS paper, section 5.2 ("retransmission"),
// in short: a replica that makes no progress tells all others where it stands, and each of them sends again what it has
// said itself beyond that point.
//
//   stuck replica                              each other replica
//       |--- STATUS: view, executed, ... ----------->|
//       |<-- its votes for slots that lack them -----|
//       |<-- its VIEW-CHANGE, if a view is due ------|
//       |<-- DECISIONS, if it is in an earlier view -| (decisions.cpp)
//       |<-- its CHECKPOINTs not yet stable ---------|
//       |                                            | and a few of them, others each time:
//       |<-- NEW-VIEW, pre-prepares, batches --------| what anyone can pass on, as it proves itself
//       |<-- the stable checkpoint's proof ----------| then FETCH and STATE (checkpoints.cpp)
//
// Large messages are repeated sparingly (pacing.hpp). Besides the primary only one replica passes them on, and not to a
// replica that is known to hold them. A large VIEW-CHANGE is announced instead of repeated, and the replicas that lack
// it fetch it.
//
// A replica that has the votes of its next slot and lacks the proposal asks just the primary and those few.
//
// After repeated failed views the period grows with the view timeout, and a replica that lacks only the NEW-VIEW asks
// just the primary and those few. Otherwise retransmissions would be most of the messages of a long timeout.
//
// A primary that is stuck for as long as backups would wait gives up on its own view. The paper has no timer for it.
// But where up to f replicas have executed a slot and want no more, others have given up and f are silent, the primary
// can be the one that is missing to the f + 1 whom everybody follows.
//
// A replica that has lost its state asks at once, and again until the answers bring no progress. As the primary it
// proposes nothing meanwhile, and takes back its own earlier proposals from the backups instead of contradicting them.
// One that has kept its state asks at once too. Both ask again while the answers may have been cut off or lost.
//
// A replica that has nothing left to do is silent. It wakes up when it hears of a slot that it has not executed; a
// single liar cannot keep it awake, as it takes f + 1 replicas that speak of later slots to call it stuck.

#include <algorithm>
#include <utility>
#include <vector>

#include "core/quorum.hpp"
#include "protocols/consensus/pbft/replica.hpp"

namespace conclave {

namespace {

/// Replicas that pass on small messages in answer to one STATUS, if f + 1 is more.
constexpr std::uint64_t kHelpersMax = 3;
/// After so many attempts to get a proposal from a few replicas, it asks all.
constexpr std::uint64_t kAttemptsWithFewMax = 2;

}  // namespace

void Pbft::note_heard(std::uint32_t rank, std::uint64_t sequence) {
  heard_.note(rank, n_, sequence);
  heard_most_ = std::max(heard_most_, sequence);
}

/// The resend timer has fired. If nothing has moved since it was set, asks for what is missing.
void Pbft::resend(const View& view, Outbox& out) {
  resend_timer_.on_expiry();
  const bool moved = resend_timer_.moved_to({view_.number(), log_.executed()});
  if (restart_query_.on_resend(moved)) tell_status(view, out);
  if (!stuck()) {
    heard_most_ = 0;  // lies, or all done
    return;
  }
  const bool quiet = resend_timer_.quiet(view.now);
  if (!quiet) checkpoints_.end_fetch();
  // A replica that moves is late only if it is still far from where the others were a period ago.
  const std::uint64_t earlier = std::exchange(heard_before_, heard_.reached());
  const bool unanswered = resend_timer_.attempt() > 0 && lacks_next_batch();
  if (!quiet && (moved ? lags_behind(earlier) : lags_behind(heard_.reached()) || unanswered)) start_catch_up(view, out);
  if (moved) {
    progressed(view);
  } else if (leads(view) && service_.waiting() && view_timer_.overdue(view.now, resend_timer_.progressed_at())) {
    give_up(view, out);
    progressed(view);
  } else if (!quiet) {
    ask_again(view, out);
    const bool has_asked = resend_timer_.attempt() > 0 && view_.active() && pacing_.paced();
    has_asked ? shared_stall_.on_attempt() : shared_stall_.on_progress();
    resend_timer_.on_attempt();
  }
  if (!view_.active() || !view_timer_.has_failed_repeatedly()) return resend_timer_.set(pacing_, out);
  // A quorum has just formed this view, so it is reachable. If both timers doubled, each longer timeout would add only
  // one attempt, and under heavy loss one view after another would fail. So it backs off only if the links work.
  const std::uint64_t doublings = resend_timer_.attempt() > 0 ? shared_stall_.futile_attempts() : 0;
  resend_timer_.set_within(view_timer_.timeout(view.now), doublings, pacing_, out);
}

/// Sends a STATUS, and repeats its VIEW-CHANGE if it waits for a view.
void Pbft::ask_again(const View& view, Outbox& out) {
  const std::uint64_t attempt = resend_timer_.attempt();
  // While the others go on without it, its first STATUS is only a query for their decisions.
  const bool repeats = !view_.active() && (log_.executed() <= executed_at_view_change_ + kSlotsAgainMax || attempt > 0);
  // With a quorum of view changes it lacks only the NEW-VIEW. A replica that lacks the quorum still asks all others.
  const bool lacks_new_view = view_timer_.awaits_new_view() && view_timer_.has_failed_repeatedly();
  const bool asks_few = (lacks_new_view || (attempt < kAttemptsWithFewMax && lacks_only_proposal())) &&
                        pacing_.paced() && honest_witness(f_) > kHelpersMax && primary() != view.self &&
                        !restart_query_.open();
  if (!asks_few) {
    if (repeats) pacing_.broadcast_again(view, view.peers, view_change_again(view, attempt), stated_at_, out);
    return tell_status(view, out);
  }
  std::vector<AgentId> sources = helpers_of_attempt(view);
  std::erase_if(sources, [&](AgentId peer) { return pacing_.queued(view, peer, stated_at_); });
  if (sources.empty()) return;
  stated_at_ = view.now;
  if (repeats) out.multicast(sources, view_change_again(view, attempt));
  out.multicast(std::move(sources), current_status());
}

bool Pbft::lacks_only_proposal() const {
  const PbftSlot* next = log_.find(log_.executed() + 1);
  return view_.active() && !checkpoints_.target() && next && !next->proposal && next->has_prepares(group_.quorum) &&
         next->has_commits(group_.quorum);
}

/// Returns the primary and the replicas whose turn it is to pass on messages in answer to this attempt, in ascending
/// order. It inverts turn_of(), and requires paced retransmissions and more than kHelpersMax witnesses.
std::vector<AgentId> Pbft::helpers_of_attempt(const View& view) const {
  const std::uint64_t attempt = resend_timer_.attempt();
  const auto helper_at = [&](std::uint64_t position) {
    return view.peers[(view.peers.rank(view.self) + 1 + rotation_.at(position)) % n_];
  };
  std::vector<AgentId> sources{primary(), helper_at(attempt)};
  for (std::uint64_t i = 0; i < kHelpersMax; i++) sources.push_back(helper_at(attempt * kHelpersMax + i));

  std::erase(sources, view.self);
  std::ranges::sort(sources);
  sources.erase(std::unique(sources.begin(), sources.end()), sources.end());
  return sources;
}

/// Its own VIEW-CHANGE, or a notice of it. Requires that it has one.
RecordPtr Pbft::view_change_again(const View& view, std::uint64_t attempt) const {
  const PbftViewChangePtr& own = changes_.of(view.peers.rank(view.self));
  // Each execution starts the attempts again, so they would never thin out the copies.
  const bool followed =
      log_.executed() > executed_at_view_change_ + (pacing_.fits_packet(own->bytes()) ? kSlotsAgainMax : 0);
  const bool whole = !followed && pacing_.small(own->bytes()) && pacing_.repeats(attempt + 1, own->bytes());
  return whole ? RecordPtr(own) : share(PbftViewChangeNotice{.view = own->view});
}

void Pbft::on_view_change_notice(AgentId from, const PbftViewChangeNotice& notice, Outbox& out) const {
  const PbftViewChangePtr& known = changes_.of(group_.replicas.rank(from));
  if (view_.is_ahead(notice.view) && (!known || known->view < notice.view))
    out.send(from, share(PbftViewChangeFetch{}));
}

bool Pbft::stuck() const {
  if (!view_.active() || restart_query_.recovering() || checkpoints_.target() || service_.waiting() ||
      log_.accepted() > log_.executed())
    return true;
  return heard_.reached() > log_.executed();
}

/// Requires a complete pre-prepare of this view, which this replica leads.
void Pbft::relearn_proposal(const View& view, AgentId from, const RecordPtr& body, Outbox& out) {
  const auto& message = static_cast<const PbftPrePrepare&>(*body);
  const PbftSlot* slot = slot_at(message.proposal->sequence);
  if (!slot || slot->proposal || !is_sound(view, from, body, out)) return;
  proposer_.skip_to(message.proposal->sequence);
  if (view.disk) store_accepted(view, message.proposal, message.batch, out);
  accept(view, message.proposal, message.batch, out);
}

std::vector<PbftStatus::Missing> Pbft::missing_batches(std::size_t most) const {
  std::vector<PbftStatus::Missing> missing;
  for (const auto& [sequence, slot] : log_.unexecuted()) {
    if (missing.size() >= most) break;
    if (!slot.decided && !slot.proposal) continue;
    const Digest& digest = slot.decided ? *slot.decided : slot.proposal->digest;
    if (!slot.find_batch(digest)) missing.push_back({sequence, digest});
  }
  return missing;
}

/// Returns a STATUS that asks for the messages which the slots after `executed` lack.
PbftStatus Pbft::status_after(std::uint64_t executed) const {
  PbftStatus status{
      .view = view_.number(), .active = view_.active(), .stable = low(), .executed = executed, .highest = executed};
  for (std::uint64_t offset = 0; offset < kSlotsAgainMax; offset++) {
    const PbftSlot* slot = log_.find(executed + 1 + offset);
    if (!slot) continue;

    const std::uint32_t bit = 1U << offset;
    if (slot->has_prepares(group_.quorum)) status.prepared |= bit;
    if (slot->has_commits(group_.quorum)) status.committed |= bit;
    // Before the decision, a peer's copy of the proposal can still show that the primary has equivocated.
    if (slot->committed && slot->decided_batch()) status.complete |= bit;
  }
  return status;
}

RecordPtr Pbft::current_status() const {
  PbftStatus status = status_after(log_.executed());
  status.highest = std::max(log_.accepted(), log_.executed());
  status.attempt = resend_timer_.attempt();
  if (!catch_up_.awaits_batches()) status.missing = missing_batches(kSlotsAgainMax);
  return share(std::move(status));
}

void Pbft::tell_status(const View& view, Outbox& out) {
  pacing_.broadcast_again(view, view.peers, current_status(), std::exchange(stated_at_, view.now), out);
  restart_query_.on_status(view.now, {view_.number(), log_.executed()});
}

void Pbft::follow_restart_query(const View& view, bool idle, Outbox& out) {
  switch (restart_query_.after_step(view.now, {view_.number(), log_.executed()}, heard_most_, idle)) {
    case PbftRestartQuery::Action::none: return;
    case PbftRestartQuery::Action::ask_and_set_timer: tell_status(view, out); [[fallthrough]];
    case PbftRestartQuery::Action::set_timer: return out.set_timer({kPbftRestartTimer}, resend_timer_.period());
    case PbftRestartQuery::Action::cancel_timer: return out.cancel_timer({kPbftRestartTimer});
  }
}

/// What everyone has need not come from everyone. The replicas take turns, so an honest one is soon among them.
Pbft::Turn Pbft::turn_of(AgentId helper, AgentId requester, std::uint64_t attempt) const {
  const std::uint64_t distance = (group_.replicas.rank(helper) + n_ - group_.replicas.rank(requester) - 1) % n_;
  const std::uint64_t witnesses = honest_witness(f_);
  Turn turn{.large = rotation_.at(attempt) == distance};
  if (!pacing_.paced() || witnesses <= kHelpersMax) {
    turn.small = (distance + n_ - attempt * witnesses % n_) % n_ < witnesses;
  } else {
    for (std::uint64_t i = 0; i < kHelpersMax; i++) turn.small |= rotation_.at(attempt * kHelpersMax + i) == distance;
  }
  return turn;
}

void Pbft::on_status(const View& view, AgentId from, const PbftStatus& status, Outbox& out) {
  note_heard(view.peers.rank(from), status.highest);
  shared_stall_.on_status(view.peers.rank(from));
  if (transfer_) reserve_slots(view, from, status.executed);
  if (answers_.withholds(view, from, status.executed, pacing_)) return;
  const Turn turn = turn_of(view.self, from, status.attempt);
  ByteBudget budget(pacing_.answer_bytes());

  if (status.view < view_.number() || (status.view == view_.number() && !status.active))
    send_view_again(view, from, status.attempt, turn, budget, out);
  if (status.executed < low() && transfer_)  // a large state is its last resort
    return on_decision_fetch(view, from, {.stable = status.stable, .executed = status.executed}, out);
  if (status.executed < low() && turn.small) out.send(from, checkpoints_.stable());
  for (const auto& [sequence, votes] : checkpoints_.votes())
    if (const auto& own = votes.of(view.peers.rank(view.self)); own && sequence > status.stable) out.send(from, own);
  if (view_.is_active_in(status.view) && status.active) {
    send_slots_again(view, from, status, turn, budget, out);
    ask_for_laggard(view, status, out);
  }
  const bool knows_next_digest = !status.missing.empty() && status.missing.front().sequence == status.executed + 1;
  if (status.view > view_.number() && view_.active() && !status.active && !knows_next_digest)
    send_decisions(view, from, status.executed, kSlotsAgainMax, out);
  std::uint64_t sent = 0;
  for (const PbftStatus::Missing& missing : status.missing) {
    const PbftSlot* slot = log_.find(missing.sequence);
    if (!slot || sent++ >= kSlotsAgainMax) continue;
    const BatchPtr batch = slot->find_batch(missing.digest);
    if (batch && passes_on(turn, batch->bytes()) && budget.take(batch->bytes()))
      out.send(from, share(PbftContent{.sequence = missing.sequence, .batch = batch}));
  }
  answers_.note(view, from, status.executed, budget.taken(), pacing_);
}

/// To a replica that waits for this view, or has not heard of it.
void Pbft::send_view_again(const View& view, AgentId to, std::uint64_t attempt, Turn turn, ByteBudget& budget,
                           Outbox& out) const {
  if (pacing_.queued(view, to, view_stated_at_)) return;
  if (!view_.active()) {
    out.send(to, view_change_again(view, attempt));
  } else if (new_view_.full && (passes_on(turn, new_view_.bytes()) || primary() == view.self)) {
    if (budget.take(new_view_.bytes())) out.send(to, new_view_.message());
  }
}

void Pbft::send_slots_again(const View& view, AgentId to, const PbftStatus& status, Turn turn, ByteBudget& budget,
                            Outbox& out) {
  const std::uint32_t self = view.peers.rank(view.self);
  const std::uint64_t first = std::max(status.executed, low()) + 1;
  // An earlier vote alone proves nothing, because the peer may have lost its state since.
  const auto holds_proposal = [&](std::uint64_t sequence, const PbftSlot& slot) {
    return sequence == status.highest && status.missing.empty() &&
           (to == primary() || slot.prepares.voters(slot.proposal->digest).contains(view.peers.rank(to)));
  };

  for (auto& [sequence, slot] : log_.from(first)) {
    if (sequence >= first + kSlotsAgainMax) break;
    if (status.lists(status.complete, sequence) || pacing_.queued(view, to, slot.stated_at)) continue;
    const BatchPtr batch = slot.proposal ? slot.find_batch(slot.proposal->digest) : nullptr;
    const bool needed = batch && (pacing_.small(batch->bytes()) || !holds_proposal(sequence, slot));
    if (needed && (passes_on(turn, batch->bytes()) || leads(view)) && budget.take(batch->bytes())) {
      if (!slot.told_again) slot.told_again = share(PbftPrePrepare{.proposal = slot.proposal, .batch = batch});
      out.send(to, slot.told_again);
    }
    if (const auto& prepare = slot.prepares.of(self); prepare && !status.lists(status.prepared, sequence))
      out.send(to, prepare);
    if (slot.own_commit && !status.lists(status.committed, sequence))
      out.send(to, on_the_wire(slot.own_commit, 1, out));
  }
}

/// A laggard can need the COMMIT of every live replica in this view, also for a slot that some have executed in an
/// earlier one. If such a replica has lost a PREPARE, it is not stuck itself, so it asks on behalf of the laggard.
///
/// Safety: a STATUS only makes others repeat their messages, and the COMMIT still needs a prepared certificate of this
/// view. Without one, this replica's next VIEW-CHANGE would deny its COMMIT, which proves an offence (forensics.cpp).
/// The STATUS claims no accepted slot, so it causes no further one. A Byzantine laggard gets two per slot and period.
void Pbft::ask_for_laggard(const View& view, const PbftStatus& status, Outbox& out) {
  if (status.executed < low() || resend_timer_.quiet(view.now)) return;
  const std::uint64_t last = std::min({log_.executed(), status.highest, status.executed + kSlotsAgainMax});
  for (auto& [sequence, slot] : log_.after(status.executed)) {
    if (sequence > last) break;
    if (slot.prepared || (slot.proposal && slot.decided != slot.proposal->digest)) continue;
    if (status.lists(status.committed, sequence)) continue;
    if (view.now - slot.stated_at < pacing_.period() / 2) return;
    const RecordPtr query = share(status_after(sequence - 1));
    return pacing_.broadcast_again(view, view.peers, query, std::exchange(slot.stated_at, view.now), out);
  }
}

/// A batch that was asked for by its digest, so it needs no signature.
void Pbft::on_content(const View& view, const PbftContent& content, Outbox& out) {
  PbftSlot* const found = log_.find(content.sequence);
  if (!found || !content.batch || !content.batch->complete()) return;
  PbftSlot& slot = *found;
  const Digest digest = content.batch->digest();
  const bool wanted = slot.decided ? *slot.decided == digest : slot.proposal && slot.proposal->digest == digest;
  if (!wanted || slot.find_batch(digest)) return;
  slot.keep(content.batch);
  Disk(view, out).write(content);
  execute_in_order(view, out);
}

}  // namespace conclave
