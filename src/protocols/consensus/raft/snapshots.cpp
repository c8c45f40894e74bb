// Log compaction and snapshots: section 7 of the paper.
//
// A replica keeps the last `history` executed entries; its state stands for all earlier ones. A follower that needs an
// entry that the leader has discarded gets the leader's current state instead. The state travels in chunks, one at a
// time, so that heartbeats are not delayed. A lost chunk is sent again when the follower next refuses a heartbeat.
//
// A follower that has lost its disk refuses entries that it has acknowledged. That is outside Raft's fault model, but
// the leader can repair it: it forgets the acknowledgements and treats the follower as a new one.

#include <algorithm>
#include <utility>

#include "protocols/consensus/raft/replica.hpp"
#include "protocols/consensus/state_transfer.hpp"

namespace conclave {

namespace {

/// Entries beyond `history` that a leader keeps at most for a follower that is catching up from a snapshot.
constexpr std::uint64_t kEntriesRetainedMax = 100'000;

}  // namespace

void Raft::compact(const View& view) {
  if (executed_ - log_.base() <= options_.history) return;

  std::uint64_t until = std::min(executed_ - options_.history, log_.last_index());
  const std::uint64_t least = until - std::min(until, kEntriesRetainedMax);
  std::erase_if(transfers_, [&](const auto& entry) {
    const RaftFollower& follower = followers_[entry.first];
    const bool caught_up = !entry.second.state && follower.match >= until;
    return caught_up || view.now - follower.heard > 10 * options_.election_timeout;
  });

  for (const auto& [rank, transfer] : transfers_)
    until = std::min(until, std::max({transfer.index, followers_[rank].match, least}));
  log_.compact(until);
}

ServiceStatePtr Raft::service_state() const {
  ServiceState state{.history = state_};
  for (const auto& [session, last] : answered_)
    if (last.executed > 0) state.clients.push_back({session.client, last.executed, last.result, last.subject});
  return share(std::move(state));
}

// The leader.

/// Detects a follower that has lost its log. A refusal of an acknowledged entry may just be late, so it counts only if
/// no success has followed for a timeout.
void Raft::notice_lost_log(const View& view, std::uint32_t rank, const RaftAppendEntriesReply& reply) {
  RaftFollower& follower = followers_[rank];
  if (reply.conflict_index == 0 || reply.previous_index > follower.match) return;
  if (view.now - follower.succeeded < options_.election_timeout) return;

  follower.match = 0;
  follower.probe_from(reply.previous_index + 1);
  for (auto& [index, holders] : holders_) {
    VoteSet others;
    for (std::uint32_t other = 0; other < n_; other++)
      if (other != rank && holders.contains(other)) others.add(other, n_);
    holders = std::move(others);
  }
}

/// True if the refusal shows that the logs can agree only before the entries that the leader still has, or so early
/// that the state is faster to send than the entries.
bool Raft::needs_snapshot(const RaftFollower& follower, const RaftAppendEntriesReply& reply) const {
  if (reply.conflict_index == 0 || reply.previous_index <= follower.match) return false;
  const std::uint64_t shared = reply.conflict_term ? log_.last_of_term(reply.conflict_term, reply.previous_index) : 0;
  if (shared == 0 && reply.conflict_index <= log_.base()) return true;

  const std::uint64_t held = std::max({shared ? shared : reply.conflict_index - 1, follower.match, log_.base()});
  // After a majority has lost its disks, a leader may have overwritten entries that this replica has executed.
  const std::uint64_t through = std::min(executed_, log_.last_index());
  if (held >= through) return false;
  return snapshot_is_faster(log_.bytes(held + 1, static_cast<std::uint32_t>(through - held)), options_.state, pacing_);
}

void Raft::send_snapshot(const View& view, AgentId to, Outbox& out) {
  Transfer& transfer = transfers_[view.peers.rank(to)];
  if (view.now < transfer.repeat_at) return;
  if (!transfer.state || transfer.index < log_.base())
    transfer = {.index = executed_, .term = log_.term_at(executed_), .state = service_state()};

  RaftFollower& follower = followers_[view.peers.rank(to)];
  follower.probe_from(transfer.index + 1);
  follower.answered = false;
  send_chunk(view, to, transfer, out);
}

void Raft::send_chunk(const View& view, AgentId to, Transfer& transfer, Outbox& out) {
  constexpr std::uint64_t kChunkBytesMin = 1500;
  const std::uint64_t left = options_.state.bytes - transfer.acknowledged;
  const std::uint64_t most = options_.batch_bytes ? std::min(options_.batch_bytes->bytes, left) * (n_ - 1) : left;
  const std::uint64_t bytes = std::min(left, std::max(most, kChunkBytesMin));

  out.send(to, share(RaftInstallSnapshot{.term = term_.number(),
                                         .last_index = transfer.index,
                                         .last_term = transfer.term,
                                         .offset = transfer.acknowledged,
                                         .chunk = {static_cast<std::uint32_t>(bytes)},
                                         .state = bytes == left ? transfer.state : nullptr,
                                         .stage = snapshot_stage(transfer.index)}));
  transfer.repeat_at = view.now + view.backlog_to(to) + pacing_.transmission(bytes) + options_.election_timeout;
}

void Raft::on_snapshot_reply(const View& view, AgentId from, const RaftInstallSnapshotReply& reply, Outbox& out) {
  if (reply.term > term_.number()) return follow(view, reply.term, out);
  if (!term_.leads() || reply.term < term_.number()) return;

  const auto known = transfers_.find(view.peers.rank(from));
  // A follower with a disk can still be writing the snapshot of an earlier leader.
  if (known != transfers_.end() || view.disk) followers_[view.peers.rank(from)].heard = view.now;
  if (known == transfers_.end()) return;

  Transfer& transfer = known->second;
  if (!transfer.state || reply.last_index != transfer.index || reply.received >= options_.state.bytes) return;
  // Only a follower that has restarted goes back, to the beginning. Other replies that do not advance are duplicates.
  if (reply.received == transfer.acknowledged || (reply.received < transfer.acknowledged && reply.received > 0)) return;
  transfer.acknowledged = reply.received;
  send_chunk(view, from, transfer, out);
}

// The follower.

void Raft::on_snapshot(const View& view, AgentId from, const RaftInstallSnapshot& snapshot, Outbox& out) {
  if (snapshot.term < term_.number()) return out.send(from, share(RaftInstallSnapshotReply{.term = term_.number()}));
  hear_leader(view, from, snapshot.term, out);

  const std::uint64_t index = snapshot.last_index;
  if (index > commit_ && !log_.holds(index, snapshot.last_term)) {
    if (incoming_index_ != index) incoming_bytes_ = 0;
    incoming_index_ = index;
    const bool next = snapshot.offset == incoming_bytes_;
    if (!next || !snapshot.state) {
      if (next) incoming_bytes_ += snapshot.chunk.bytes;
      return out.send(from, share(RaftInstallSnapshotReply{
                                .term = term_.number(), .last_index = index, .received = incoming_bytes_}));
    }
    install(index, snapshot.last_term, *snapshot.state, snapshot.stage, out);
    store_snapshot(view, options_.state, out);
    await_snapshot_sync(view, out);
  }

  commit_ = std::max(commit_, index);
  execute_committed(view, out);
  make_durable(view, out);
  out.send(from, share(RaftAppendEntriesReply{
                     .term = term_.number(), .success = true, .previous_index = index, .match = index}));
}

/// The log does not hold the snapshot's last entry, so none of its later entries can be committed.
void Raft::install(std::uint64_t index, std::uint64_t term, const ServiceState& state, std::optional<RaftStage> stage,
                   Outbox& out) {
  log_.reset(index, term, stage.value_or(RaftStage()));
  configure(out);
  executed_ = index;
  state_ = state.history;

  answered_.clear();
  for (const ServiceState::Client& last : state.clients)
    answered_[ClientSession::of(last.client, last.executed)] = {last.executed, last.result, last.subject};
  out.emit(Checkpointed{.sequence = executed_, .state = state.digest()});
}

}  // namespace conclave
