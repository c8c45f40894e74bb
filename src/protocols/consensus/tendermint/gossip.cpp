// Gossip: who is stuck says what it has; who has more sends it. Large content is announced first
// (announcements.hpp), and decisions that have been discarded are replaced by the state (state_transfer.hpp).

#include "protocols/consensus/tendermint/gossip.hpp"

#include <algorithm>

#include "protocols/consensus/tendermint/replica.hpp"

namespace conclave {

namespace {

/// Peers that one who is stuck asks at a time; others the next time.
constexpr std::uint32_t kPeersAsked = 4;
/// Decisions in one answer; the rest next time.
constexpr std::size_t kDecisionsMax = 64;

/// True if an answer with this many decisions and bytes takes no more. All asked peers share the receiver's link.
bool is_full(std::size_t decisions, std::uint64_t bytes, const RetransmitPacing& pacing) {
  return decisions >= kDecisionsMax || bytes > pacing.answer_bytes() / kPeersAsked;
}

}  // namespace

void Tendermint::keep_asking(Outbox& out) {
  const bool wanted = (has_work() && !pausing_) || behind_ || lacks_decided_value();
  if (wanted == asking_) return;
  asking_ = wanted;
  if (!wanted) return out.cancel_timer({kAsk});
  pacing_.set_timer({kAsk}, gossip_attempts_ > 0 ? pacing_.backoff(gossip_attempts_, gossip_bytes()) : options_.gossip,
                    out);
}

/// True if a quorum has precommitted a value whose proposal is missing. Its requests may have been lost as well.
bool Tendermint::lacks_decided_value() const {
  return std::any_of(rounds_.begin(), rounds_.end(), [this](const auto& each) {
    const TendermintTally::Ballot* ballot = each.second.precommits.with(quorum_);
    return ballot && ballot->value && !each.second.find(*ballot->value);
  });
}

/// The traffic that asking can cause: to and from each asked peer the request, and a proposal for each round.
std::uint64_t Tendermint::gossip_bytes() const {
  std::uint64_t bytes = service_.waiting() ? service_.oldest()->bytes() : 0;
  for (const auto& [number, round] : rounds_)
    if (!round.proposals.empty()) bytes += round.proposals.front().proposal->value->batch->bytes();
  return kPeersAsked * bytes;
}

void Tendermint::ask(const View& view, Outbox& out) {
  asking_ = false;
  behind_ = false;
  std::vector<AgentId> asked;
  gossip_attempts_++;
  const std::uint32_t next_rank = view.peers.rank(view.self) + 1;
  while (asked.size() < std::min(kPeersAsked, n_ - 1))
    asked.push_back(view.peers[(next_rank + rotation_.at(next_asked_++)) % n_]);
  std::sort(asked.begin(), asked.end());
  const Time asked_before = std::exchange(asked_at_, view.now);
  std::erase_if(asked, [&](AgentId peer) { return pacing_.queued(view, peer, asked_before); });
  if (asked.empty() && n_ > 1) return;
  const ClientRequestPtr request = service_.oldest();
  if (request && is_announced(request->bytes(), pacing_)) out.multicast(asked, RequestRelay::notice(*request));
  out.multicast(std::move(asked), status());
}

RecordPtr Tendermint::status() {
  ClientRequestPtr request = service_.oldest();
  if (request && (!pacing_.repeats(gossip_attempts_, request->bytes()) || is_announced(request->bytes(), pacing_)))
    request = nullptr;
  // A replica that waits for a long timeout repeats the same status many times.
  if (!round_changes_.is_listed(rounds_.size()) || status_->request != request)
    status_ = share(TendermintStatus{.height = height_, .held = held_of(rounds_), .request = std::move(request)});
  round_changes_.on_listed(rounds_.size());
  return status_;
}

void Tendermint::on_status(const View& view, AgentId from, const TendermintStatus& status, Outbox& out) {
  if (status.request) on_request(view, from, status.request, out);

  // During a long timeout all replicas come to hold the same messages, so most statuses need no comparison by round.
  if (round_changes_.is_listed(rounds_.size()) && status.content_hash() == status_->content_hash()) return;
  answer(view, from, status.height, status.held, false, out);
}

/// Sends what a peer lacks. Large content goes only to a peer that has `fetched` it.
void Tendermint::answer(const View& view, AgentId to, std::uint64_t height, const std::vector<TendermintHeld>& held,
                        bool fetched, Outbox& out) {
  if (height > height_) return void(behind_ = true);
  if (answers_.withholds(view, to, height, pacing_)) return;
  if (height < height_) return send_decisions(view, to, height, fetched, out);
  if (pacing_.queued(view, to, stated_at_)) return;
  TendermintGossip missing = missing_of(rounds_, held, view.peers);
  std::uint64_t bytes = 0;
  for (const TendermintProposalPtr& proposal : missing.proposals) bytes += proposal->value->batch->bytes();
  if (!fetched && is_announced(bytes, pacing_)) {
    missing.proposals.clear();
    out.send(to, share(TendermintNotice{.height = height}));
  } else {
    answers_.note(view, to, height, bytes, pacing_);
  }
  if (!missing.votes.empty() || !missing.proposals.empty()) out.send(to, share(std::move(missing)));
}

void Tendermint::on_notice(const View& view, AgentId from, const TendermintNotice& notice, Outbox& out) {
  if (notice.height == height_ && source_.follows(view, from, height_, pacing_))
    out.send(from, share(TendermintFetch{.height = height_, .held = held_of(rounds_)}));
}

void Tendermint::send_decisions(const View& view, AgentId to, std::uint64_t height, bool fetched, Outbox& out) {
  const std::uint64_t first = height_ - history_.size();
  if (height < first) return transfer_.refer(to, out);
  if (height > 0) transfer_.refer_if_faster(to, height - 1, out);
  TendermintDecisions answer;
  std::uint64_t bytes = 0;
  for (std::uint64_t at = height; at < height_ && !is_full(answer.decisions.size(), bytes, pacing_); at++) {
    answer.decisions.push_back(proven(view, history_[at - first]));
    bytes += history_[at - first].value->batch->bytes();
  }
  if (!fetched && is_announced(bytes, pacing_)) return out.send(to, share(TendermintNotice{.height = height}));
  answers_.note(view, to, height, bytes, pacing_);
  out.send(to, share(std::move(answer)));
}

const TendermintDecisionPtr& Tendermint::proven(const View& view, TendermintPast& past) const {
  if (past.decision) return past.decision;
  std::vector<TendermintVotePtr> votes;
  for (std::uint32_t rank = 0; rank < n_; rank++)
    if (past.voters.contains(rank)) votes.push_back(past.precommits->at(rank));
  past.decision = share(TendermintDecision{
      .round = past.round, .value = past.value, .proof = view.crypto.prove(view.peers, votes, ProofForm::combined)});
  past.precommits = nullptr;
  return past.decision;
}

void Tendermint::on_decisions(const View& view, AgentId from, const TendermintDecisions& answer, Outbox& out) {
  const std::uint64_t before = height_;
  std::uint64_t bytes = 0;
  for (const TendermintDecisionPtr& decision : answer.decisions) {
    if (!decision || !decision->value || decision->value->height != height_) continue;
    if (!decision->value->complete() || stake_.weight_of(decision->proof.voters) < quorum_) return;
    const Digest digest = decision->value->digest();
    const TendermintVote statement{
        .phase = TendermintPhase::precommit, .height = height_, .round = decision->round, .value = digest};
    if (!view.crypto.verify(*decision, statement, view.peers, decision->proof))
      return accusations_.report_invalid_signature(from, decision, out);
    TendermintPast past{
        .round = decision->round, .value = decision->value, .voters = {}, .precommits = nullptr, .decision = decision};
    bytes += decision->value->batch->bytes();
    decide(view, std::move(past), digest, out);
  }
  if (is_full(height_ - before, bytes, pacing_)) out.send(from, status());
}

/// Continues after the height of the snapshot, where it has not voted yet.
void Tendermint::install(const View& view, const StateSnapshot& snapshot, AgentId from, Outbox& out) {
  service_.restore(*snapshot.state);
  restore_changes(snapshot);
  history_.clear();
  if (view.disk) Disk(view, out).compact({transfer_.stored_snapshot(true)});
  start_height(view, snapshot.height + 1, out);
  behind_ = true;
  out.send(from, status());
}

}  // namespace conclave
