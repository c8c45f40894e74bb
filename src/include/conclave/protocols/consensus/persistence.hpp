// The helpers that PBFT, HotStuff and Tendermint share when they have a disk. All three follow the same rules:
//
//   - A signed statement leaves only when a record that prevents a conflicting one is durable.
//   - A replica counts its own vote only when that vote is durable. So every certificate, and every decision, rests
//     on durable votes alone, and replies to clients need no further sync.
//   - Decisions are written without a sync. One that is lost is reached again from the votes.
//
// After a restart, a HotStuff, Tendermint or Simplex replica has only the decisions since its latest snapshot for its
// peers.
//
// The log is compacted at each stable checkpoint or snapshot, in Mysticeti at most once in `gc_depth` rounds. A
// replica's own snapshots count as incremental.
//
// Recovery from a disk has functions of its own, which assert no order. A faulty disk can return older records, and
// Byzantine twins share a disk.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <variant>

#include "core/disk.hpp"
#include "core/protocol.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/reconfiguration.hpp"

namespace conclave {

/// True in the Start step of a replica that has a disk from an earlier incarnation.
inline bool restarts_from_disk(const View& view) {
  return view.disk && view.disk->restarts() > 0;
}

/// Emits the event of a statement together with the statement itself, when the writes before it are durable.
template <class Kind>
void emit_when_durable(const View& view, Kind event, Outbox& out) {
  if (view.disk) {
    Disk(view, out).emit_held(share(std::move(event)));
  } else {
    out.emit(std::move(event));
  }
}

/// Appends effects to `out`. Their messages do not wait for a barrier.
inline void put_unheld(const View& view, const Outbox& effects, Outbox& out) {
  for (const Effect& effect : effects.effects()) {
    const auto* send = view.disk ? std::get_if<Send>(&effect) : nullptr;
    if (send) {
      Disk(view, out).send_unheld(send->to, send->body);
    } else {
      out.put(effect);
    }
  }
}

/// Calls replay(view, outbox) with a view that has no disk, so that it can use the protocol's ordinary handlers. Of
/// their effects only votes, decisions, executions and stages are emitted. Their signatures cost no time, because a
/// real replica neither verifies its own log nor answers the requests in it again.
template <class Replay>
void replay_without_output(const View& view, Outbox& out, const Replay& replay) {
  View diskless = view;
  diskless.disk = nullptr;
  Outbox effects;

  out.spend(view.crypto.take_spent());
  replay(diskless, effects);
  view.crypto.take_spent();

  for (const Effect& effect : effects.effects())
    if (const auto* emit = std::get_if<Emit>(&effect))
      dispatch<Voted, Decided, Executed, Checkpointed, StageConfigured, ChangeDecided>(
          *emit->event, [&](const auto&) { out.put(effect); });
}

/// A replica's own votes, from their write until the end of their sync.
class UnsyncedVotes {
 public:
  /// Requires a disk, and that the vote's record has been written.
  void add(const View& view, RecordPtr vote, Outbox& out) {
    votes_.emplace(++syncs_, std::move(vote));
    Disk(view, out).sync({.id = syncs_});
  }
  /// The vote whose sync has ended, or nullptr.
  RecordPtr take(const WorkFinished& sync) {
    auto vote = votes_.extract(sync.key.id);
    return vote && sync.completed ? std::move(vote.mapped()) : nullptr;
  }

 private:
  std::map<std::uint64_t, RecordPtr> votes_;
  std::uint64_t syncs_ = 0;
};

}  // namespace conclave
