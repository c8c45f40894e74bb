// Catching up outside the view. A replica that starts a view change alone must not vote in the view that it has left,
// and the others have no reason to follow it. Clients may still need its replies, so it learns the decisions instead.
//
//   replica that waits for view w              each replica that is active in a view below w
//       |--- STATUS: executed ---------------------->|
//       |<-- DECISIONS: digests of the next slots ---|
//       | f + 1 equal digests decide a slot          |
//       |--- STATUS: missing batches --------------->|
//       |<-- CONTENT --------------------------------| from a few of them (recovery.cpp)
//
// Safety: one of f + 1 replicas is honest and has executed that digest. The proof consists of signed attestations
// instead of commits, because commits with MACs cannot be forwarded. The replica sends no prepare or commit, so its
// VIEW-CHANGE stays a complete account of its votes.
//
// Liveness: if f + 1 honest replicas leave the view, all follow. Otherwise f + 1 honest replicas stay in it, and they
// stay only as long as they execute the requests that they know.

#include <algorithm>
#include <utility>

#include "core/quorum.hpp"
#include "protocols/consensus/pbft/replica.hpp"

namespace conclave {

/// The primary still sends its batches to a replica that has left the view, which then need not fetch them.
void Pbft::keep_batch_of_left_view(const View& view, AgentId from, const PbftPrePrepare& message, Outbox& out) {
  const std::uint64_t sequence = message.proposal->sequence;
  const bool follows = !view_.active() && log_.executed() > executed_at_view_change_ + kSlotsAgainMax;
  if (!follows || from != group_.primary(message.proposal->view)) return;

  PbftSlot* slot = slot_at(sequence);
  if (!slot || !slot->batches.empty()) return;
  slot->keep(message.batch);
  Disk(view, out).write(PbftContent{.sequence = sequence, .batch = message.batch});
  execute_in_order(view, out);
}

void Pbft::send_decisions(const View& view, AgentId to, std::uint64_t after, std::uint64_t most, Outbox& out) const {
  if (after >= log_.executed()) return;
  PbftDecisions decisions{.first = after + 1};
  for (std::uint64_t sequence = decisions.first; sequence <= std::min(log_.executed(), after + most); sequence++) {
    const PbftSlot* slot = log_.find(sequence);
    const BatchPtr batch = slot ? slot->decided_batch() : archive_.batch(sequence);
    if (!batch) break;
    decisions.digests.push_back(batch->digest());
    decisions.commits.push_back({.view = view_.number(), .sequence = sequence, .digest = batch->digest()});
  }
  if (!decisions.digests.empty()) out.send(to, view.crypto.sign(std::move(decisions)));
}

void Pbft::on_decisions(const View& view, AgentId from, const PbftDecisions& decisions, Outbox& out) {
  if (view_.active() && !catch_up_.running() && !transfer_) return;  // it has not asked for them
  if (decisions.digests.size() > std::max<std::uint64_t>(checkpoints_.window(), kSlotsAgainMax)) return;
  if (decisions.first > checkpoints_.high()) return;
  if (decisions.first + decisions.digests.size() <= log_.executed() + 1) return;
  if (!accusations_.verify(view, from, share(PbftDecisions(decisions)), from, out)) return;

  const std::uint64_t last_active_view = new_view_.full ? new_view_.full->view : 0;
  std::uint64_t first_without_batch = 0, learned = 0;
  for (std::size_t i = 0; i < decisions.digests.size(); i++) {
    const std::uint64_t sequence = decisions.first + i;
    const Digest& digest = decisions.digests[i];
    PbftSlot* slot = slot_at(sequence);
    if (!slot || slot->decided) continue;
    if (slot->attestations.add(view.peers.rank(from), n_, digest) < honest_witness(f_)) continue;

    slot->decided = digest;
    learned++;
    proposer_.skip_to(sequence);
    const Decided decided{.view = last_active_view, .sequence = sequence, .digest = digest};
    out.emit(decided);
    Disk disk(view, out);
    disk.write(decided);
    disk.barrier();  // no certificate on its disk shows that it may have answered for this slot

    if (digest == null_batch()->digest()) slot->keep(null_batch());
    if (first_without_batch == 0 && !slot->find_batch(digest)) first_without_batch = sequence;
  }

  execute_in_order(view, out);
  if (learned == 0 || catch_up_.awaits_batches()) return;
  if (catch_up_.running() || view_.active()) return continue_catch_up(view, out);
  if (learned >= kSlotsAgainMax) return start_catch_up(view, out);  // the answers to its STATUS were full
  if (first_without_batch == log_.executed() + 1) tell_status(view, out);
}

}  // namespace conclave
