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

void Pbft::send_decisions(const View& view, AgentId to, const PbftStatus& status, Outbox& out) const {
  if (status.executed >= executed_ || status.executed < low()) return;  // below the watermark it needs the state
  PbftDecisions decisions{.first = status.executed + 1};
  if (!status.missing.empty() && status.missing.front().sequence == decisions.first) return;  // it needs only batches
  const std::uint64_t last = std::min(executed_, status.executed + kSlotsAgainMax);
  for (std::uint64_t sequence = decisions.first; sequence <= last; sequence++) {
    const auto slot = slots_.find(sequence);
    if (slot == slots_.end()) break;
    const std::optional<Digest>& decided = slot->second.decided;
    if (!decided) break;
    decisions.digests.push_back(*decided);
  }
  out.send(to, view.crypto.sign(std::move(decisions)));
}

void Pbft::on_decisions(const View& view, AgentId from, const PbftDecisions& decisions, Outbox& out) {
  if (active_ || decisions.digests.size() > kSlotsAgainMax || decisions.first > checkpoints_.high()) return;
  if (decisions.first + decisions.digests.size() <= executed_ + 1 || !view.crypto.verify(decisions, from)) return;
  const std::uint64_t last_active_view = new_view_.full ? new_view_.full->view : 0;
  std::uint64_t first_without_batch = 0;
  for (std::size_t i = 0; i < decisions.digests.size(); i++) {
    const std::uint64_t sequence = decisions.first + i;
    const Digest& digest = decisions.digests[i];
    PbftSlot* slot = slot_at(sequence);
    if (!slot || slot->decided) continue;
    if (slot->attestations.add(view.peers.rank(from), n_, digest) < honest_witness(f_)) continue;
    slot->decided = digest;
    const Decided decided{.view = last_active_view, .sequence = sequence, .digest = digest};
    out.emit(decided);
    Disk disk(view, out);
    disk.write(decided);
    disk.barrier();  // no certificate on its disk shows that it may have answered for this slot
    if (digest == null_batch()->digest()) slot->keep(null_batch());
    if (first_without_batch == 0 && !slot->find_batch(digest)) first_without_batch = sequence;
  }
  execute_in_order(view, out);
  if (first_without_batch == executed_ + 1) tell_status(view, out);
}

}  // namespace conclave
