#include "protocols/consensus/state_transfer.hpp"

#include <algorithm>
#include <bit>
#include <set>
#include <utility>

#include "core/dispatch_to.hpp"
#include "core/estimate.hpp"
#include "core/member_plan.hpp"
#include "protocols/consensus/client_load.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

/// Peers are at different heights when a query arrives, so each offers several snapshots.
constexpr std::size_t kSnapshotsKept = 4;
/// Queries without progress after which a replica waits for the next `history_discarded`.
constexpr std::uint32_t kStateQueriesMax = 8;
/// A chunk occupies a link for a tenth of the protocol's retry period, but fills at least one packet.
constexpr std::int64_t kChunksPerPeriod = 10;
constexpr std::uint64_t kStateChunkBytesMin = 1500;
/// A peer that has sent a chunk is asked again this often before it is replaced, and once more for each doubling of the
/// chunks, so that a long transfer is no likelier to lose it than a short one. Only it keeps the later decisions.
constexpr std::uint32_t kChunkRetries = 3;
/// Decisions beyond `history` that a replica keeps at most for peers that are catching up from a snapshot.
constexpr std::uint64_t kDecisionsRetainedMax = 100'000;
/// Decisions that occupy a link for this long are worth a snapshot.
constexpr Duration kReplayPerSnapshot = std::chrono::seconds(1);

}  // namespace

bool snapshot_is_faster(std::uint64_t decision_bytes, ByteCount state, const RetransmitPacing& pacing) {
  return pacing.transmission(decision_bytes - std::min(decision_bytes, 2 * state.bytes)) >= kReplayPerSnapshot;
}

StateTransfer::StateTransfer(const Settings& settings, const RetransmitPacing& pacing, const Deployment& deployment)
    : settings_(settings),
      stake_(deployment.group),
      plan_(deployment.group.plan),
      pacing_(pacing),
      fetch_timeout_(pacing.period()) {
  if (settings.state.bytes == 0) return;

  const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  const std::uint64_t fitting = std::min(bytes_within(peers.bandwidth, pacing.period() / kChunksPerPeriod),
                                         bytes_on_connection(peers, pacing.period() / kChunksPerPeriod));
  chunk_bytes_ = std::min(settings.state.bytes, std::max(fitting, kStateChunkBytesMin));
  fetch_timeout_ += repeated(peers.message({.bytes = chunk_bytes_}), 2);

  // The receiver needs time to fetch the decisions, and the longer the transfer, the more there are.
  retention_ = repeated(fetch_timeout_, 10 + settings.state.bytes / chunk_bytes_ / kChunksPerPeriod);
}

// The side of the replica that has the state.

void StateTransfer::executed(std::uint64_t height, std::uint64_t view_number, const Digest& decision,
                             const Service& service, const std::vector<std::uint64_t>& changes) {
  open_interval_.bytes += service.executed_bytes() - std::exchange(counted_bytes_, service.executed_bytes());
  const bool periodic = height % std::max(settings_.history / 2, 1U) == 0;
  if (!periodic && pacing_.transmission(open_interval_.bytes) < kReplayPerSnapshot) return;

  keep(share(StateSnapshot{.height = height,
                           .view = view_number,
                           .decision = decision,
                           .state = share(service.state()),
                           .changes = changes.empty() ? std::nullopt : std::optional(changes)}));
  if (periodic) stored_ = snapshots_.back();

  intervals_bytes_ += open_interval_.bytes;
  intervals_.push_back(std::exchange(open_interval_, {.after = height}));
  // Decisions that are no longer kept cannot be replayed at all.
  while (snapshot_is_faster(intervals_bytes_, settings_.state, pacing_) ||
         intervals_.size() > std::uint64_t{settings_.history} + 2) {
    if (snapshot_is_faster(intervals_bytes_, settings_.state, pacing_)) replayed_from_ = intervals_.front().after + 1;
    intervals_bytes_ -= intervals_.front().bytes;
    intervals_.pop_front();
  }
}

void StateTransfer::keep(StateSnapshotPtr snapshot) {
  if (snapshots_.size() == kSnapshotsKept) snapshots_.erase(snapshots_.begin());
  snapshots_.push_back(std::move(snapshot));
}

RecordPtr StateTransfer::stored_snapshot(bool transferred) const {
  const auto bytes = static_cast<std::uint32_t>(transferred ? settings_.state.bytes : 0);
  return share(StateContent{.snapshot = stored_, .content = {bytes}});
}

void StateTransfer::restore(const StateSnapshotPtr& snapshot, Outbox& out) {
  keep(snapshot);
  stored_ = snapshot;
  open_interval_ = {.after = snapshot->height};
  out.emit(Checkpointed{.sequence = snapshot->height, .state = snapshot->state->digest()});
}

std::uint64_t StateTransfer::decisions_to_keep(Time now, std::uint64_t height) {
  std::erase_if(retained_until_, [now](const auto& entry) { return entry.second < now; });
  const std::uint64_t history = settings_.history;
  if (retained_until_.empty()) return history;
  return std::clamp(height - retained_until_.begin()->first, history, history + kDecisionsRetainedMax);
}

void StateTransfer::refer(AgentId peer, Outbox& out) const {
  if (!snapshots_.empty()) out.send(peer, share(HistoryDiscarded{.height = snapshots_.back()->height}));
}

void StateTransfer::refer_if_faster(AgentId peer, std::uint64_t height, Outbox& out) const {
  if (height < replayed_from_) refer(peer, out);
}

void StateTransfer::on_query(AgentId from, const StateQuery& query, Outbox& out) {
  StateOffer offer;
  for (const StateSnapshotPtr& snapshot : snapshots_)
    if (snapshot->height > query.above) offer.snapshots.push_back(snapshot->name());

  if (offer.snapshots.empty()) return;
  offered_[from] = snapshots_;
  out.send(from, share(std::move(offer)));
}

void StateTransfer::on_fetch(const View& view, AgentId from, std::uint64_t height, std::uint64_t offset, Outbox& out) {
  const auto offered = offered_.find(from);
  if (offered == offered_.end() || offset > settings_.state.bytes) return;
  if (pacing_.congested_to(view, from) || answers_.covers(view, from, offset)) return;

  for (const StateSnapshotPtr& snapshot : offered->second) {
    if (snapshot->height != height) continue;
    const std::uint64_t left = settings_.state.bytes - offset;
    const auto bytes = static_cast<std::uint32_t>(std::min(left, chunk_bytes_));
    if (has_chunks()) retained_until_[height] = view.now + retention_;

    if (bytes < left) {
      out.send(from, share(StateChunk{.height = height, .offset = offset, .content = {bytes}}));
      return answers_.note(view, from, offset, bytes, pacing_);
    }
    out.send(from, share(StateContent{.snapshot = snapshot, .content = {bytes}}));
    answers_.note(view, from, offset, bytes + snapshot->state->clients.size() * sizeof(ServiceState::Client), pacing_);
  }
}

// The side of the replica that lacks the state.

StateSnapshotPtr StateTransfer::hear(const View& view, const Message& message, std::uint64_t height, Outbox& out) {
  StateSnapshotPtr verified;
  const AgentId from = message.from;
  dispatch_to(
      *message.body,
      [&](const HistoryDiscarded& discarded) {
        if (!search_ && discarded.height > height) query(view, height, 1, out);
      },
      [&](const StateQuery& asked) { on_query(from, asked, out); },
      [&](const StateOffer& offer) { on_offer(view, from, offer, height, out); },
      [&](const StateFetch& asked) { on_fetch(view, from, asked.height, 0, out); },
      [&](const StateChunkFetch& asked) { on_fetch(view, from, asked.height, asked.offset, out); },
      [&](const StateChunk& chunk) { on_chunk(from, chunk, height, out); },
      [&](const StateContent& content) { verified = on_content(from, content.snapshot, height, out); });
  return verified;
}

bool StateTransfer::seek(const View& view, std::uint64_t height, std::uint64_t wanted, AgentId busy, Outbox& out) {
  if (search_ && wanted_ > height && (search_->chosen || wanted_ >= wanted)) return false;
  wanted_ = wanted;
  busy_ = busy;
  query(view, height, 1, out);
  return true;
}

void StateTransfer::query(const View& view, std::uint64_t height, std::uint32_t queries, Outbox& out) {
  search_ = Search{.height = height, .queries = queries};
  out.broadcast(view.peers, share(StateQuery{.above = height}));
  pacing_.set_timer(settings_.timer, pacing_.period(), out);
}

void StateTransfer::on_offer(const View& view, AgentId from, const StateOffer& offer, std::uint64_t height,
                             Outbox& out) {
  if (!search_ || offer.snapshots.size() > kSnapshotsKept) return;
  if (!search_->answered.add(view.peers.rank(from), view.peers.count)) return;

  std::optional<SnapshotName> best;
  for (const SnapshotName& name : std::set<SnapshotName>(offer.snapshots.begin(), offer.snapshots.end())) {
    search_->offers[name].push_back(from);
    search_->offered_by[name].add(view.peers.rank(from), stake_);
    if (wanted_ && name.height != *wanted_) continue;
    if (name.height > height && includes_honest(search_->offered_by[name])) best = name;
  }

  if (!best || search_->chosen) return;
  search_->chosen = best;
  search_->next_source = search_->offers[*best].front() == busy_;
  fetch_next(out);
}

bool StateTransfer::includes_honest(const WeightedVotes& peers) const {
  if (plan_) return plan_->has_witness(peers.voters().words());
  return peers.weight() >= stake_.witness(settings_.f);
}

/// Asks the next source. Returns false if no snapshot is chosen, or if all peers that have offered it have been asked
/// without progress.
bool StateTransfer::fetch_next(Outbox& out) {
  if (!search_ || !search_->chosen) return false;
  const std::vector<AgentId>& peers = search_->offers[*search_->chosen];
  if (search_->fetches == peers.size()) return false;

  search_->fetches++;
  search_->source = peers[search_->next_source++ % peers.size()];
  search_->retries = 0;
  fetch(out);
  return true;
}

void StateTransfer::fetch(Outbox& out) {
  const std::uint64_t height = search_->chosen->height;
  if (search_->received == 0) {
    out.send(search_->source, share(StateFetch{.height = height}));
  } else {
    out.send(search_->source, share(StateChunkFetch{.height = height, .offset = search_->received}));
  }
  pacing_.set_timer(settings_.timer, fetch_timeout_, out);
}

void StateTransfer::on_chunk(AgentId from, const StateChunk& chunk, std::uint64_t height, Outbox& out) {
  if (!search_ || !search_->chosen || search_->chosen->height <= height || from != search_->source) return;
  if (chunk.height != search_->chosen->height || chunk.offset != search_->received) return;
  // A Byzantine peer must not prolong the transfer with short or additional chunks.
  if (chunk.content.bytes != chunk_bytes_ || chunk.offset + chunk_bytes_ >= settings_.state.bytes) return;

  search_->received += chunk_bytes_;
  search_->fetches = 1;
  search_->retries = kChunkRetries + static_cast<std::uint32_t>(std::bit_width(search_->received / chunk_bytes_)) - 1;
  fetch(out);
}

StateSnapshotPtr StateTransfer::on_content(AgentId from, const StateSnapshotPtr& snapshot, std::uint64_t height,
                                           Outbox& out) {
  if (!search_ || !search_->chosen || search_->chosen->height <= height) return nullptr;
  if (!snapshot || !snapshot->state || snapshot->name() != *search_->chosen) {
    if (from != search_->source) return nullptr;
    search_->received = 0;  // the digest does not show which chunk was false
    search_->retries = 0;
    fetch_next(out);
    return nullptr;
  }

  search_.reset();
  out.cancel_timer(settings_.timer);
  if (!wanted_) restore(snapshot, out);
  return snapshot;
}

void StateTransfer::on_timer(const View& view, std::uint64_t height, Outbox& out) {
  if (!search_) return;
  const bool wanted = search_->chosen && search_->chosen->height > height;
  if (wanted && search_->retries > 0) {
    search_->retries--;
    return fetch(out);
  }

  if (wanted && fetch_next(out)) return;
  if (search_->height == height && search_->queries < kStateQueriesMax)
    return query(view, height, search_->queries + 1, out);
  search_.reset();
}

}  // namespace conclave
