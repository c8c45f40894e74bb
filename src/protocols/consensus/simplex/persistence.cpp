// Simplex with a disk, under the rules of consensus/persistence.hpp. The log holds messages, in the order in which
// the replica has accepted or signed them:
//
//   record                     synced before the replica sends
//   proposal                   that proposal, or its vote for it
//   own vote                   that vote
//   certificate                its next vote, so that it never returns to a view that it has finalized
//   fetched block              nothing
//   snapshot (state_content)   nothing; with the later records, it replaces the log
//
// A request takes three syncs in sequence: the proposal, notarize and finalize. Under load, the next leader's proposal
// shares the last one.

#include <algorithm>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/dispatch_to.hpp"
#include "protocols/consensus/simplex/replica.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {

/// Requires a disk and a snapshot. A replica that got its snapshot from a peer may never have held a finalization.
void Simplex::compact_log(const View& view, bool transferred, Outbox& out) const {
  CONCLAVE_ASSERT(view.disk);
  std::vector<RecordPtr> records{transfer_.stored_snapshot(transferred)};
  for (const SimplexBlockPtr& block : chain_.history())
    if (block->height > transfer_.snapshot_height()) records.push_back(block);
  for (const auto& [name, block] : chain_.open())
    if (name.view <= finalized_.view) records.push_back(block);

  records.push_back(finalization_);
  for (const auto& [number, round] : rounds_) {
    if (round.proposal && chain_.find(round.proposal->block->name())) records.push_back(round.proposal);
    records.insert(records.end(), {round.notarize.own, round.finalize.own, round.nullify.own,
                                   round.notarize.certificate, round.nullify.certificate});
  }

  std::erase(records, nullptr);
  Disk(view, out).compact(std::move(records));
}

void Simplex::recover(const View& view, Outbox& out) {
  replay_without_output(view, out, [&](const View& diskless, Outbox& effects) {
    for (const RecordPtr& record : view.disk->recovered()) {
      restore(diskless, record, effects);
      put_unheld(diskless, answers_, effects);
      answers_.clear();
    }
  });

  std::uint64_t highest = chain_.root().height;
  for (const auto& [name, block] : chain_.open()) highest = std::max(highest, name.height);
  out.emit(LogRecovered{.sequence = highest});
  Disk(view, out).barrier();

  // The power can fail between the record of a notarization and that of the finalize vote.
  const auto previous = rounds_.find(view_ - 1);
  if (previous != rounds_.end() && previous->second.notarize.certificate) finalize(view, previous->second, out);
  statements_.clear();  // rejoin() sends all open votes
}

void Simplex::restore(const View& view, const RecordPtr& record, Outbox& out) {
  const auto restore_vote = [&]<SimplexPhase Phase>(const SimplexVote<Phase>& vote) {
    if (vote.block.view > finalized_.view)
      SimplexRound::voting<Phase>(rounds_[vote.block.view]).own = shared_as(record, vote);
  };
  const auto restore_certificate = [&]<SimplexPhase Phase>(const SimplexCertificate<Phase>& certificate) {
    enter(certificate.block.view + 1, out);
    if constexpr (Phase == SimplexPhase::finalize) {
      finalization_ = shared_as(record, certificate);
      close_views(certificate.block);
      execute(view, out);
    } else if (certificate.block.view > finalized_.view) {
      SimplexRound::voting<Phase>(rounds_[certificate.block.view]).certificate = shared_as(record, certificate);
    }
  };

  dispatch<SimplexNotarize, SimplexFinalize, SimplexNullify>(*record, restore_vote);
  dispatch<SimplexNotarization, SimplexFinalization, SimplexNullification>(*record, restore_certificate);
  dispatch_to(
      *record, [&](const SimplexProposal& proposal) { keep_proposal(view, shared_as(record, proposal), out); },
      [&](const SimplexBlock& block) {
        chain_.add(shared_as(record, block));
        execute(view, out);
      },
      [&](const StateContent& stored) {
        transfer_.restore(stored.snapshot, out);
        install(view, *stored.snapshot, out);
      });
}

}  // namespace conclave
