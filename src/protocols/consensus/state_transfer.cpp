#include "protocols/consensus/state_transfer.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/estimate.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

/// Peers are at different heights when a query arrives, so each offers several snapshots.
constexpr std::size_t kSnapshotsKept = 4;
/// Queries without progress after which a replica waits for the next `history_discarded`.
constexpr std::uint32_t kStateQueriesMax = 8;

}  // namespace

StateTransfer::StateTransfer(const Settings& settings, const RetransmitPacing& pacing, const Deployment& deployment)
    : settings_(settings), pacing_(pacing), fetch_timeout_(pacing.period()) {
  if (settings.state.bytes == 0) return;
  const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  fetch_timeout_ += repeated(peers.message({.bytes = settings.state.bytes}), 2);
}

// The side of the replica that has the state.

void StateTransfer::executed(std::uint64_t height, std::uint64_t view_number, const Digest& decision,
                             const Service& service) {
  if (height % std::max(settings_.history / 2, 1U) != 0) return;
  keep(share(
      StateSnapshot{.height = height, .view = view_number, .decision = decision, .state = share(service.state())}));
}

void StateTransfer::keep(StateSnapshotPtr snapshot) {
  if (snapshots_.size() == kSnapshotsKept) snapshots_.erase(snapshots_.begin());
  snapshots_.push_back(std::move(snapshot));
}

void StateTransfer::refer(AgentId peer, Outbox& out) const {
  if (!snapshots_.empty()) out.send(peer, share(HistoryDiscarded{.height = snapshots_.back()->height}));
}

void StateTransfer::on_query(AgentId from, const StateQuery& query, Outbox& out) {
  StateOffer offer;
  for (const StateSnapshotPtr& snapshot : snapshots_)
    if (snapshot->height > query.above) offer.snapshots.push_back(snapshot->name());
  if (offer.snapshots.empty()) return;
  offered_[from] = snapshots_;
  out.send(from, share(std::move(offer)));
}

void StateTransfer::on_fetch(const View& view, AgentId from, const StateFetch& fetch, Outbox& out) {
  const auto offered = offered_.find(from);
  if (offered == offered_.end() || pacing_.congested(view) || answers_.covers(view, from, 0)) return;
  for (const StateSnapshotPtr& snapshot : offered->second) {
    if (snapshot->height != fetch.height) continue;
    const auto bytes = static_cast<std::uint32_t>(settings_.state.bytes);
    out.send(from, share(StateContent{.snapshot = snapshot, .content = {bytes}}));
    answers_.note(view, from, 0, bytes + snapshot->state->clients.size() * sizeof(ServiceState::Client), pacing_);
  }
}

// The side of the replica that lacks it.

StateSnapshotPtr StateTransfer::hear(const View& view, const Message& message, std::uint64_t height, Outbox& out) {
  StateSnapshotPtr verified;
  const AgentId from = message.from;
  dispatch<HistoryDiscarded, StateQuery, StateOffer, StateFetch, StateContent>(
      *message.body,
      Overload{
          [&](const HistoryDiscarded& discarded) {
            if (!search_ && discarded.height > height) query(view, height, 1, out);
          },
          [&](const StateQuery& asked) { on_query(from, asked, out); },
          [&](const StateOffer& offer) { on_offer(view, from, offer, height, out); },
          [&](const StateFetch& fetch) { on_fetch(view, from, fetch, out); },
          [&](const StateContent& content) { verified = on_content(from, content.snapshot, height, out); },
      });
  return verified;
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
    std::vector<AgentId>& peers = search_->offers[name];
    peers.push_back(from);
    if (name.height > height && peers.size() >= honest_witness(settings_.f)) best = name;
  }
  if (!best || search_->chosen) return;
  search_->chosen = best;
  fetch_next(out);
}

/// False if no snapshot is chosen, or if all peers that have offered it have been asked.
bool StateTransfer::fetch_next(Outbox& out) {
  if (!search_ || !search_->chosen) return false;
  const std::vector<AgentId>& peers = search_->offers[*search_->chosen];
  if (search_->fetches == peers.size()) return false;
  out.send(peers[search_->fetches++], share(StateFetch{.height = search_->chosen->height}));
  pacing_.set_timer(settings_.timer, fetch_timeout_, out);
  return true;
}

StateSnapshotPtr StateTransfer::on_content(AgentId from, const StateSnapshotPtr& snapshot, std::uint64_t height,
                                           Outbox& out) {
  if (!search_ || !search_->chosen || search_->chosen->height <= height) return nullptr;
  if (!snapshot || !snapshot->state || snapshot->name() != *search_->chosen) {
    if (from == search_->offers[*search_->chosen][search_->fetches - 1]) fetch_next(out);
    return nullptr;
  }
  search_.reset();
  out.cancel_timer(settings_.timer);
  keep(snapshot);
  out.emit(Checkpointed{.sequence = snapshot->height, .state = snapshot->state->digest()});
  return snapshot;
}

void StateTransfer::on_timer(const View& view, std::uint64_t height, Outbox& out) {
  if (!search_) return;
  if (search_->chosen && search_->chosen->height > height && fetch_next(out)) return;
  if (search_->height == height && search_->queries < kStateQueriesMax)
    return query(view, height, search_->queries + 1, out);
  search_.reset();
}

}  // namespace conclave
