// PBFT with a disk. The log holds the protocol's own messages, under the rules of consensus/persistence.hpp:
//
//   record                written when the replica          synced before it sends
//   pre_prepare           proposes or accepts a batch       the pre-prepare or its prepare
//   prepared              has a prepared certificate        its commit
//   view_change           gives up on a view                that VIEW-CHANGE
//   new_view              enters a view                     anything of that view
//   decided, content      learns a decision or its batch    its next checkpoint
//   state                 has a stable checkpoint           (it replaces the log below the checkpoint)
//
// A decision therefore takes three syncs in sequence. None can be left out: a primary that forgets a proposal would
// equivocate, a backup that forgets a prepare could vote twice, and a replica that forgets a certificate would conceal
// its commit in the next view change.
//
// A checkpoint promises that its sender can supply the state, so the decisions before it must be durable.
//
// After a restart the state can be older than the replies that the replica has sent. Unordered reads must not see
// that state, so it answers none until it has executed every slot that it had prepared.

#include <utility>
#include <vector>

#include "core/dispatch_to.hpp"
#include "protocols/consensus/pbft/replica.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {

// Writing. Each function requires a disk.

void Pbft::store_accepted(const View& view, const PbftProposalPtr& proposal, const BatchPtr& batch, Outbox& out) {
  const bool known = batch && slot_at(proposal->sequence)->find_batch(batch->digest());
  Disk disk(view, out);
  disk.write(PbftPrePrepare{.proposal = proposal, .batch = known ? nullptr : batch});
  disk.barrier();
}

void Pbft::store_prepared(const View& view, PbftSlot& slot, Outbox& out) const {
  slot.certificate = certificate_of(view, slot);
  Disk disk(view, out);
  disk.write(slot.certificate);
  disk.barrier();
}

void Pbft::store_view_change(const View& view, const PbftViewChangePtr& change, Outbox& out) {
  Disk disk(view, out);
  disk.write(change);
  disk.barrier();
}

/// The short form is written first, because it means nothing without the full one.
void Pbft::store_new_view(const View& view, const PbftNewViewPtr& news, const PbftShortNewViewPtr& shortened,
                          Outbox& out) {
  Disk disk(view, out);
  if (shortened) disk.write(shortened);
  disk.write(news);
  disk.barrier();
}

/// A replica's own checkpoint is incremental. Only a transferred one writes the bytes of `state`.
void Pbft::compact_log(const View& view, bool transferred, Outbox& out) {
  std::vector<RecordPtr> records;
  const auto state_bytes = static_cast<std::uint32_t>(transferred ? state_bytes_.bytes : 0);
  if (checkpoints_.stable())
    records.push_back(share(
        PbftState{.stable = checkpoints_.stable(), .state = checkpoints_.stable_state(), .content = {state_bytes}}));
  if (new_view_.shortened) records.push_back(new_view_.shortened);
  if (new_view_.full) records.push_back(new_view_.full);

  for (const auto& [sequence, slot] : log_.slots()) {
    for (const BatchPtr& batch : slot.batches)
      records.push_back(share(PbftContent{.sequence = sequence, .batch = batch}));
    if (slot.proposal) records.push_back(share(PbftPrePrepare{.proposal = slot.proposal}));
    if (slot.certificate) records.push_back(slot.certificate);
    if (slot.decided)
      records.push_back(share(Decided{.view = view_.number(), .sequence = sequence, .digest = *slot.decided}));
  }
  if (!view_.active()) records.push_back(changes_.of(view.peers.rank(view.self)));

  compacted_records_ = records.size();
  Disk disk(view, out);
  disk.compact(std::move(records));
  if (transferred) disk.barrier();
}

/// View changes without a new checkpoint would otherwise let the log grow without limit.
void Pbft::bound_log(const View& view, Outbox& out) {
  constexpr std::size_t kRecordsPerSlot = 4;
  if (view.disk->records() > 2 * compacted_records_ + kRecordsPerSlot * checkpoints_.window())
    compact_log(view, false, out);
}

/// One of this replica's votes is durable, so it counts.
void Pbft::on_synced(const View& view, const RecordPtr& vote, Outbox& out) {
  const std::uint32_t self = view.peers.rank(view.self);
  const auto slot_of = [this](const auto& own) {
    return view_.is_active_in(own.view) ? slot_at(own.sequence) : nullptr;
  };
  if (const auto* commit = vote->as<PbftCommit>()) {
    PbftSlot* slot = slot_of(*commit);
    if (slot && slot->commits.add(self, n_, *commit, vote)) try_commit(view, *slot, out);
  } else if (const auto* prepare = vote->as<PbftPrepare>()) {
    PbftSlot* slot = slot_of(*prepare);
    if (slot && slot->prepares.add(self, n_, *prepare, vote)) try_prepare(view, *slot, out);
  } else if (PbftSlot* slot = slot_of(static_cast<const PbftProposal&>(*vote))) {
    try_prepare(view, *slot, out);
  }
}

// Recovery.

void Pbft::recover(const View& view, Outbox& out) {
  restart_query_.end_recovery();
  replay_without_output(view, out, [&](const View& diskless, Outbox& effects) {
    PbftShortNewViewPtr shortened;
    for (const RecordPtr& record : view.disk->recovered()) restore(diskless, record, shortened, effects);
    execute_in_order(diskless, effects);
  });

  out.emit(LogRecovered{.sequence = log_.slots().empty() ? low() : log_.slots().rbegin()->first});
  Disk(view, out).barrier();

  proposer_.skip_to(low());
  for (auto& [sequence, slot] : log_.all()) {
    if (slot.certificate || slot.decided) reads_from_ = sequence;
    for (const BatchPtr& batch : slot.batches)
      for (const ClientRequestPtr& request : batch->requests) service_.keep(request);
    if (slot.proposal) vote_again(view, slot, out);
  }

  out.emit(ViewEntered{.view = view_.number(), .leader = view_.active() ? primary() : kNobody});
  if (new_view_.full) adopt_checkpoint(view, *new_view_.full, obligation(new_view_.full->view_changes), out);
  count_view_changes(view, out);

  restart_query_.on_restart();
  tell_status(view, out);
}

/// `shortened` is the short form of the NEW-VIEW that follows, if it has one.
void Pbft::restore(const View& view, const RecordPtr& record, PbftShortNewViewPtr& shortened, Outbox& out) {
  dispatch_to(
      *record, [&](const PbftPrePrepare& accepted) { restore_accepted(accepted.proposal, accepted.batch); },
      [&](const PbftPrepared& prepared) {
        log_.find_or_add(prepared.proposal->sequence).certificate =
            std::static_pointer_cast<const PbftPrepared>(record);
      },
      [&](const Decided& decided) {
        PbftSlot& slot = log_.find_or_add(decided.sequence);
        slot.decided = decided.digest;
        if (decided.digest == null_batch()->digest()) slot.keep(null_batch());
        out.put(Emit{record});
      },
      [&](const PbftContent& content) { log_.find_or_add(content.sequence).keep(content.batch); },
      [&](const PbftState& stored) {
        service_.restore(*stored.state);
        log_.restore_executed(stored.stable->sequence);
        keep_state(stored.state);
        stabilise(view, stored.stable, false, out);
      },
      [&](const PbftViewChange& change) {
        restore_view(change.view, false);
        changes_.put(view.peers.rank(view.self), std::static_pointer_cast<const PbftViewChange>(record));
      },
      [&](const PbftShortNewView&) { shortened = std::static_pointer_cast<const PbftShortNewView>(record); },
      [&](const PbftNewView& news) {
        restore_view(news.view, true);
        new_view_ = {std::static_pointer_cast<const PbftNewView>(record), std::exchange(shortened, nullptr)};
        proposer_.enter_view(obligation(news.view_changes).first() - 1 + news.proposals.size());
        for (const PbftProposalPtr& proposal : news.proposals)
          if (slot_at(proposal->sequence)) restore_accepted(proposal, nullptr);
      });
}

void Pbft::restore_view(std::uint64_t number, bool active) {
  log_.leave_view();
  view_.restore(number, active);
}

void Pbft::restore_accepted(const PbftProposalPtr& proposal, const BatchPtr& batch) {
  PbftSlot& slot = log_.restore_accepted(proposal, batch);
  if (proposal->digest == null_batch()->digest()) slot.keep(null_batch());
  proposer_.skip_to(proposal->sequence);
}

/// Signs the replica's votes of this view again, and sends them if the slot is not executed yet. A peer that lacks the
/// others gets them in answer to its STATUS.
void Pbft::vote_again(const View& view, PbftSlot& slot, Outbox& out) {
  const PbftProposal& proposal = *slot.proposal;
  const bool open = proposal.sequence > log_.executed();
  const auto voted = [&](const char* phase) {
    emit_when_durable(
        view, Voted{.phase = phase, .view = view_.number(), .sequence = proposal.sequence, .digest = proposal.digest},
        out);
  };

  slot.prepared = slot.certificate && slot.certificate->proposal->view == view_.number();
  voted("prepare");
  if (!leads(view)) {
    const auto prepare =
        view.crypto.sign(PbftPrepare{.view = view_.number(), .sequence = proposal.sequence, .digest = proposal.digest});
    if (open) out.broadcast(view.peers, prepare);
    unsynced_.add(view, prepare, out);
  } else if (const BatchPtr batch = open ? slot.find_batch(proposal.digest) : nullptr) {
    proposer_.note_under_way(*batch);
    if (!slot.prepared) out.broadcast(view.peers, share(PbftPrePrepare{.proposal = slot.proposal, .batch = batch}));
    unsynced_.add(view, slot.proposal, out);
  }

  if (!slot.prepared) return;
  voted("commit");
  PbftCommit statement{.view = view_.number(), .sequence = proposal.sequence, .digest = proposal.digest};
  slot.own_commit = macs_ ? share(std::move(statement)) : view.crypto.sign(std::move(statement));
  if (open) out.broadcast(view.peers, on_the_wire(slot.own_commit, n_ - 1, out));
  unsynced_.add(view, slot.own_commit, out);
}

}  // namespace conclave
