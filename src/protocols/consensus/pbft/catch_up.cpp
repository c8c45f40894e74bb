// Catching up faster than the load. A STATUS repairs a few slots per period. A replica that is further behind, or that
// still lacks a decided batch, replays the log instead, and asks again as soon as an answer has brought progress.
//
//   lagging replica                                    peers
//       |--- DECISION-FETCH, to all --------------------->|
//       |<-- DECISIONS: up to a window of digests --------|  f + 1 equal ones decide a slot (decisions.cpp)
//       |--- BATCH-FETCH, to one backup ----------------->|  to the next one after a silence or a refusal
//       |<-- BATCHES: up to half a period of its link ----|
//
// The primary is asked last, because its link carries the load. Meanwhile the replica votes on the new slots in its
// window, and its peers keep the slots that it needs (archive.hpp). For older ones it gets the state (checkpoints.cpp).
//
// PBFT shares StateTransfer with the other protocols for a large state. It replays decisions with its own messages,
// because it has no chain of certified blocks, and commits with MACs prove nothing to a third replica.

#include <utility>

#include "core/backoff.hpp"
#include "protocols/consensus/pbft/replica.hpp"

namespace conclave {

namespace {

/// Slots are kept for a silent peer for this many periods, which cover two of its longest waits.
constexpr std::uint64_t kReservedPeriods = 40;

}  // namespace

// The lagging replica.

bool Pbft::lacks_next_batch() const {
  const PbftSlot* next = log_.find(log_.executed() + 1);
  return next && next->decided && !next->decided_batch();
}

bool Pbft::caught_up_recently(const View& view) const {
  return catch_up_.progressed_within(repeated(pacing_.period(), 4), view.now);
}

void Pbft::start_catch_up(const View& view, Outbox& out) {
  if (catch_up_.running() || n_ == 1) return;
  catch_up_.start();
  fetch_next(view, out);
}

/// An answer has brought progress.
void Pbft::continue_catch_up(const View& view, Outbox& out) {
  catch_up_.note_progress(view.now);
  if (!lacks_next_batch() && !lags_behind(heard_.reached())) return end_catch_up(out);
  if (catch_up_.running()) {
    fetch_next(view, out);
  } else {
    start_catch_up(view, out);
  }
}

void Pbft::retry_catch_up(const View& view, bool timed_out, Outbox& out) {
  if (!catch_up_.running()) return;
  if (!catch_up_.note_failure(timed_out) || !lacks_next_batch()) return end_catch_up(out);
  fetch_next(view, out);
}

void Pbft::end_catch_up(Outbox& out) {
  if (catch_up_.running()) out.cancel_timer({kPbftCatchUpTimer});
  catch_up_.stop();
}

void Pbft::fetch_next(const View& view, Outbox& out) {
  if (lacks_next_batch()) {
    const AgentId last_active_primary = group_.primary(new_view_.full ? new_view_.full->view : 0);
    const AgentId source = catch_up_.await_batches(view.peers, view.self, last_active_primary, rotation_);
    out.send(source, share(PbftBatchFetch{.missing = missing_batches(catch_up_.batches_wanted())}));
  } else {
    catch_up_.await_decisions();
    out.broadcast(view.peers, share(PbftDecisionFetch{.stable = low(), .executed = log_.executed()}));
  }
  pacing_.set_timer({kPbftCatchUpTimer}, backed_off(pacing_.period() + path_.round_trip(), catch_up_.timeouts()), out);
}

void Pbft::on_batches(const View& view, AgentId from, const PbftBatches& answer, Outbox& out) {
  const std::uint64_t before = log_.executed();
  for (const auto& content : answer.contents)
    if (content) on_content(view, *content, out);

  if (!catch_up_.awaits_batches_from(from)) return;
  if (log_.executed() == before) return retry_catch_up(view, false, out);
  catch_up_.note_batches(answer.contents.size(), checkpoints_.window());
  continue_catch_up(view, out);
}

// Its peers.

void Pbft::reserve_slots(const View& view, AgentId peer, std::uint64_t executed) {
  archive_.reserve(peer, executed, view.now + repeated(pacing_.period(), kReservedPeriods));
}

BatchPtr Pbft::find_batch(const PbftStatus::Missing& wanted) const {
  const PbftSlot* slot = log_.find(wanted.sequence);
  return slot ? slot->find_batch(wanted.digest) : archive_.batch(wanted.sequence);
}

void Pbft::on_decision_fetch(const View& view, AgentId from, const PbftDecisionFetch& fetch, Outbox& out) {
  reserve_slots(view, from, fetch.executed);
  if (fetch.executed < low() && !archive_.batch(fetch.executed + 1)) return out.send(from, checkpoints_.stable());
  if (const PbftStablePtr stable = archive_.stable_up_to(fetch.executed); stable && stable->sequence > fetch.stable)
    out.send(from, stable);
  send_decisions(view, from, fetch.executed, checkpoints_.window(), out);
}

void Pbft::on_batch_fetch(const View& view, AgentId from, const PbftBatchFetch& fetch, Outbox& out) {
  if (fetch.missing.empty() || fetch.missing.size() > checkpoints_.window()) return;
  const std::uint64_t executed = fetch.missing.front().sequence - 1;
  reserve_slots(view, from, executed);

  PbftBatches answer;
  if (!batch_answers_.withholds(view, from, executed, pacing_)) {
    ByteBudget budget(pacing_.answer_bytes());
    for (const PbftStatus::Missing& missing : fetch.missing) {
      const BatchPtr batch = find_batch(missing);
      if (!batch || !budget.take(batch->bytes())) break;
      answer.contents.push_back(share(PbftContent{.sequence = missing.sequence, .batch = batch}));
    }
    batch_answers_.note(view, from, executed, budget.taken(), pacing_);
  }
  out.send(from, share(std::move(answer)));
}

}  // namespace conclave
