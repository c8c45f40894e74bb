// Retransmission. The paper assumes reliable links. Here a replica that has waited for `resend` in a view repeats its
// open votes, and sends its status to the leader and a few other peers. They answer with the certificates that it
// lacks, and the leader with its proposal. Nothing new is signed, so safety is not affected.

#include <algorithm>
#include <set>
#include <utility>

#include "core/backoff.hpp"
#include "protocols/consensus/attached_request.hpp"
#include "protocols/consensus/simplex/replica.hpp"

namespace conclave {

namespace {

/// The number of peers that get a status besides the leader. Each attempt asks other ones.
constexpr std::uint32_t kStatusPeers = 3;

}  // namespace

void Simplex::resend(const View& view, Outbox& out) {
  resends_++;
  const std::vector<RecordPtr> votes = open_votes();
  if (!pacing_.congested(view)) {
    for (const RecordPtr& vote : votes) pacing_.broadcast_again(view, replicas_, vote, stated_at_, out);
    SimplexStatus sent = status();
    sent.request = request_to_attach(view, resends_, service_, pacing_, out);
    ask_peers(view, std::move(sent), true, out);
    stated_at_ = view.now;
  }

  // A view that is not nullified within a few attempts lacks a quorum, and that can last.
  constexpr std::uint64_t kQuickAttempts = 8;
  const std::uint64_t bytes = votes.size() * kVoteBytes * replicas_.count +
                              2 * (kStatusPeers + 1) * certificate_estimate(options_, stake_).bytes;
  const Duration usual = resends_ < kQuickAttempts ? resend_ / 2 : resend_;
  const Duration limit = std::min(repeated(pacing_.transmission(bytes), 10), backed_off(resend_, resends_));
  pacing_.set_timer({kResendTimer}, std::max({usual, limit, Duration(1)}), out);
}

/// Returns the replica's votes in the current view, and its finalize vote for the latest notarized block.
std::vector<RecordPtr> Simplex::open_votes() const {
  std::vector<RecordPtr> votes;
  const SimplexRound* parent = round_of(parent_to_extend().block.view);
  if (parent && parent->finalize.own && !parent->nullify.certificate) votes.push_back(parent->finalize.own);
  const SimplexRound* round = round_of(view_);
  if (round && round->notarize.own) votes.push_back(round->notarize.own);
  if (round && round->nullify.own) votes.push_back(round->nullify.own);
  return votes;
}

/// The highest finalization and the certificate that began the current view, for a peer that has come this far.
std::vector<RecordPtr> Simplex::latest_certificates(std::uint64_t above_finalized, std::uint64_t above_view) const {
  std::vector<RecordPtr> certificates;
  if (finalization_ && finalization_->block.view > above_finalized) certificates.push_back(finalization_);
  const SimplexRound* round = view_ > above_view ? round_of(view_ - 1) : nullptr;
  if (round && round->notarize.certificate) certificates.push_back(round->notarize.certificate);
  if (round && round->nullify.certificate) certificates.push_back(round->nullify.certificate);
  return certificates;
}

SimplexStatus Simplex::status() const {
  const SimplexRound* round = round_of(view_);
  const bool has_proposal = round && round->proposal;
  return {.view = view_,
          .finalized_view = finalized_.view,
          .missing_view = has_proposal ? missing_view(*round->proposal->block) : parent_to_extend().missing_view,
          .has_proposal = has_proposal,
          .certificates = latest_certificates(0, 0)};
}

AgentId Simplex::next_peer(const View& view) {
  return replicas_[(replicas_.rank(view.self) + 1 + rotation_.at(peers_asked_++)) % replicas_.count];
}

void Simplex::ask_peers(const View& view, SimplexStatus status, bool again, Outbox& out) {
  std::set<AgentId> peers{leader(view_)};
  for (std::uint32_t i = 0; i < kStatusPeers; i++) peers.insert(next_peer(view));
  std::erase_if(peers,
                [&](AgentId peer) { return peer == view.self || (again && pacing_.queued(view, peer, stated_at_)); });
  if (!peers.empty()) out.multicast({peers.begin(), peers.end()}, share(std::move(status)));
}

/// Asks at once, but only once for each view. `resend` repeats the question.
void Simplex::ask_for_certificates(const View& view, std::uint64_t missing, Outbox& out) {
  if (std::exchange(asked_for_view_, missing) != missing) ask_peers(view, status(), false, out);
}

void Simplex::on_status(const View& view, AgentId from, const SimplexStatus& status, Outbox& out) {
  hear_certificates(view, from, status.certificates, out);
  if (status.request && !service_.executed(*status.request)) on_request(view, from, status.request, out);
  if (pacing_.congested_to(view, from)) return;

  SimplexCertificates answer{.view = view_, .certificates = latest_certificates(status.finalized_view, status.view)};
  ByteBudget budget(pacing_.answer_bytes() / 2);
  const std::uint64_t bytes = 2 * certificate_estimate(options_, stake_).bytes;
  for (auto next = rounds_.upper_bound(status.missing_view); next != rounds_.begin();) {
    const auto& [number, round] = *--next;
    if (number <= status.finalized_view || answer.certificates.size() + 2 > kCertificatesPerMessageMax) break;
    if (!budget.take(bytes)) break;
    if (round.notarize.certificate) answer.certificates.push_back(round.notarize.certificate);
    if (round.nullify.certificate) answer.certificates.push_back(round.nullify.certificate);
  }
  if (!answer.certificates.empty()) out.send(from, share(std::move(answer)));

  if (status.view < view_ || (status.view == view_ && !status.has_proposal)) resend_proposal(view, from, out);
}

void Simplex::resend_proposal(const View& view, AgentId to, Outbox& out) {
  const SimplexRound* round = round_of(view_);
  if (leader(view_) != view.self || !round || !round->proposal) return;
  if ((pacing_.paced() && view.now < proposal_in_flight_until_) || pacing_.queued(view, to, proposed_at_)) return;
  if (recent_answers_.withholds(view, to, view_, pacing_)) return;

  out.send(to, round->proposal);
  recent_answers_.note(view, to, view_, round->proposal->block->batch->bytes(), pacing_);
}

/// Resumes after a restart: the timers are gone, the last statements may not have left, and the group may have
/// advanced.
void Simplex::rejoin(const View& view, Outbox& out) {
  timed_view_ = asked_for_view_ = parent_awaited_in_ = 0;
  block_fetch_.stop();
  transfer_.restart();

  const SimplexRound* round = round_of(view_);
  if (leader(view_) == view.self && round && round->proposal) statements_.push_back(round->proposal);
  for (RecordPtr& vote : open_votes()) statements_.push_back(std::move(vote));
  out.broadcast(replicas_, share(status()));
}

void Simplex::on_reconnection_timer(const View& view, Outbox& out) {
  if (reconnection_.on_timer(chain_.root().height, !service_.waiting(), out))
    reconnection_.ask(view, share(status()), {leader(view_)}, out);
}

}  // namespace conclave
