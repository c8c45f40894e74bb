// HotStuff with a disk, under the rules of consensus/persistence.hpp:
//
//   record                  written when the replica        synced before it sends
//   hotstuff_block          adds a block to its tree        a vote for that block or a descendant
//   hotstuff_stored_state   votes, proposes or commits      that vote or proposal
//   state_content           takes a snapshot                (with the later blocks, it replaces the log)
//
// A view takes one sync, that of the votes. A leader must not propose two blocks in a view, but its vote in the
// previous view can already ensure that:
//
//   - The empty child of the block that it has voted for needs no record. After a restart it proposes nothing else in
//     that view.
//   - If further requests wait, the vote's record reserves the view. After a restart it lets that view time out.
//
// Any other proposal has a sync of its own. So a request to an idle group takes four syncs in sequence: one for the
// first proposal and three for votes.
//
// Timeouts need no sync. The lock alone keeps the protocol safe, and a replica that has forgotten a timeout only
// repeats it.

#include <algorithm>
#include <cstddef>
#include <limits>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/consensus/hotstuff/replica.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {

/// The variables of algorithm 4, and the certificate that started the current view.
struct HotStuffStoredState : RecordOf<HotStuffStoredState> {
  static constexpr std::string_view kName = "hotstuff_stored_state";
  std::shared_ptr<const HotStuffVote> vote;  ///< the latest vote, or null
  std::uint64_t may_have_proposed = 0;       ///< the last view in which the replica may have proposed
  BlockName locked;
  std::uint64_t locked_view = 0;
  BlockName committed;
  HotStuffCertificatePtr high;
  HotStuffTimeoutCertificatePtr after;
  static void fields(auto& self, auto& field) {
    field("vote", self.vote);
    field("may_have_proposed", self.may_have_proposed);
    field("locked", self.locked);
    field("locked_view", self.locked_view);
    field("committed", self.committed);
    field("high", self.high);
    field("after", self.after);
  }
};

// Writing. Each function requires a disk.

RecordPtr HotStuff::stored_state() const {
  return share(HotStuffStoredState{.vote = own_votes_.latest(),
                                   .may_have_proposed = std::max(reserved_, proposed_),
                                   .locked = lock_.block(),
                                   .locked_view = lock_.view(),
                                   .committed = tree_.root(),
                                   .high = high_,
                                   .after = pacemaker_.after()});
}

/// True if the current view began with the certificate of the block that this replica has last voted for.
bool HotStuff::follows_own_vote() const {
  const auto& vote = own_votes_.latest();
  return vote && vote->view + 1 == pacemaker_.view() && vote->block == high_->block;
}

void HotStuff::store_proposal(const View& view, const HotStuffBlock& block, Outbox& out) {
  if (block.view <= reserved_ || (block.batch->requests.empty() && follows_own_vote())) return;
  Disk disk(view, out);
  disk.write(stored_state());
  disk.barrier();
}

void HotStuff::store_vote(const View& view, Outbox& out) {
  // Views that commit nothing would otherwise let the log grow without limit.
  constexpr std::size_t kRecordsPerBlock = 4;
  const std::size_t blocks = tree_.root().height - transfer_.snapshot_height() + tree_.size() + kStrayBlocksMax;

  const HotStuffVote& vote = *own_votes_.latest();
  if (leader(view, vote.view + 1) == view.self && !service_.batch(1, under_way(vote.block)).empty())
    reserved_ = std::max(reserved_, vote.view + 1);

  Disk disk(view, out);
  const std::size_t records_max = kRecordsPerBlock * blocks;
  if (disk.records() > records_max) {
    compact_log(view, false, out);
  } else {
    disk.write(stored_state());
  }
  disk.barrier();
}

/// `root` is the height of the last committed block before this commit.
void HotStuff::store_commit(const View& view, std::uint64_t root, Outbox& out) {
  send_answers(view, out);
  if (transfer_.snapshot_height() > root) {
    compact_log(view, false, out);
  } else {
    Disk(view, out).write(stored_state());
  }
}

void HotStuff::compact_log(const View& view, bool transferred, Outbox& out) const {
  std::vector<RecordPtr> records;
  if (transfer_.snapshot_height() > 0) records.push_back(transfer_.stored_snapshot(transferred));
  for (const HotStuffBlockPtr& block :
       tree_.serve(tree_.root(), transfer_.snapshot_height(), std::numeric_limits<std::size_t>::max()))
    records.push_back(block);
  for (const HotStuffBlockPtr& block : tree_.uncommitted()) records.push_back(block);
  records.push_back(stored_state());
  Disk(view, out).compact(std::move(records));
}

// Recovery.

void HotStuff::recover(const View& view, Outbox& out) {
  replay_without_output(view, out, [&](const View& diskless, Outbox& effects) {
    for (const RecordPtr& record : view.disk->recovered()) {
      restore(diskless, record, effects);
      send_answers(diskless, effects);
    }
  });
  untold_ = 0;

  const std::vector<HotStuffBlockPtr> uncommitted = tree_.uncommitted();
  out.emit(LogRecovered{.sequence = uncommitted.empty() ? tree_.root().height : uncommitted.back()->height});
  Disk(view, out).barrier();

  // Only these blocks are known to be valid: a quorum, or this replica, has voted for them.
  for (const BlockName& tip : {high_->block, own_votes_.latest() ? own_votes_.latest()->block : BlockName{}})
    for (const HotStuffBlockPtr& block : tree_.path(tip))
      for (const ClientRequestPtr& request : block->batch->requests) service_.keep(request);
  update(view, *high_, view.peers[(view.peers.rank(view.self) + 1) % n_], out);

  // The latest vote, and a proposal of this view, may not have left before the crash.
  if (!own_votes_.latest()) return;
  const HotStuffVote& vote = *own_votes_.latest();
  empty_view_ = vote.view + 1;
  const HotStuffBlockPtr block = tree_.find(vote.block);
  if (block && block->view == pacemaker_.view() && leader(view, block->view) == view.self)
    broadcast_proposal(view, block, out);
  emit_when_durable(
      view, Voted{.phase = "generic", .view = vote.view, .sequence = vote.block.height, .digest = vote.block.digest},
      out);
  if (vote.view > high_->view) send_vote(view, out);
}

void HotStuff::restore(const View& view, const RecordPtr& record, Outbox& out) {
  if (const auto* stored = record->as<StateContent>()) {
    transfer_.restore(stored->snapshot, out);
    install(view, *stored->snapshot, view.self, out);
  } else if (const auto* block = record->as<HotStuffBlock>()) {
    if (!tree_.find(block->justify->block)) return;
    adopt(view, block->justify, view.self, out);
    if (tree_.find(block->justify->block))
      tree_.insert(block->name(), std::static_pointer_cast<const HotStuffBlock>(record), high_->block);
  } else if (const auto* state = record->as<HotStuffStoredState>()) {
    restore_state(view, *state, out);
  }
}

void HotStuff::restore_state(const View& view, const HotStuffStoredState& state, Outbox& out) {
  own_votes_.restore(state.vote);
  proposed_ = reserved_ = state.may_have_proposed;
  lock_.raise(state.locked, state.locked_view);
  if (state.committed.height > tree_.root().height) commit(view, state.committed, 0, out);

  if (state.high->view > high_->view) high_ = state.high;
  pacemaker_.enter(high_->view + 1, nullptr);
  if (state.after) pacemaker_.enter(pacemaker_.after_timeout(state.after->view), state.after);
}

}  // namespace conclave
