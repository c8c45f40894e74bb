// Elections: sections 5.2 and 5.4.1 of the paper; of the thesis sections 9.6 (pre-vote) and 6.2 (a leader that nobody
// follows).

#include <fmt/format.h>

#include <utility>

#include "core/disk.hpp"
#include "protocols/consensus/raft/replica.hpp"

namespace conclave {

namespace {

/// What a vote in an election is bound to.
Digest candidacy(AgentId candidate) {
  return Digest::of(fmt::format("candidate {}", index(candidate)));
}

}  // namespace

/// The chosen replica starts the first election without a timeout or a pre-vote. No lease can exist yet.
void Raft::elect_first_leader(const View& view, Outbox& out) {
  heard_leader_.reset();
  if (view.peers.rank(view.self) == options_.first_leader) campaign(view, Role::candidate, out);
}

void Raft::on_election_timeout(const View& view, Outbox& out) {
  if (term_.leads()) return check_quorum(view, out);
  term_.forget_leader();
  if (!may_campaign(view)) return;
  out.emit(PhaseTimedOut{.phase = term_.role() == Role::follower ? "leader" : "election", .view = term_.number()});
  campaign(view, options_.pre_vote ? Role::pre_candidate : Role::candidate, out);
}

void Raft::campaign(const View& view, Role as, Outbox& out) {
  votes_ = VoteSet();
  const bool pre_vote = as == Role::pre_candidate;
  if (pre_vote) {
    term_.begin_pre_vote();
  } else {
    term_.begin_candidacy(view.self);
    out.emit(ViewEntered{.view = term_.number()});
    store_vote(view, out);
  }
  await_leader(view, out);
  RaftRequestVote question{.term = pre_vote ? term_.number() + 1 : term_.number(),
                           .last_index = log_.last_index(),
                           .last_term = log_.last_term(),
                           .pre_vote = pre_vote};
  if (plan_) question.stage = configured_.stage;
  // The members of later stages can tell this replica that it has been removed.
  send_to_members(view, configured_.stage, due_stage(view), share(std::move(question)), out);
  if (pre_vote || !await_sync(view, {.name = kVoteSynced, .id = term_.number()}, out)) count_vote(view, view.self, out);
}

void Raft::store_vote(const View& view, Outbox& out) const {
  store_term(view, out);
  make_durable(view, out);
  announce_vote(view, out);
}

/// A vote is cast when it is durable.
void Raft::announce_vote(const View& view, Outbox& out) const {
  Disk(view, out).emit_held(
      share(Voted{.phase = "election", .view = term_.number(), .digest = candidacy(term_.voted_for())}));
}

void Raft::on_request_vote(const View& view, AgentId from, const RaftRequestVote& question, Outbox& out) {
  if (reject_removed(view, from, question, out)) return;
  const bool worthy = log_.not_ahead_of(question.last_index, question.last_term);
  if (question.pre_vote) {
    const bool granted = worthy && question.term > term_.number() && !hears_leader(view);
    out.send(from, share(RaftRequestVoteReply{
                       .term = granted ? question.term : term_.number(), .granted = granted, .pre_vote = true}));
    return;
  }
  // Section 4.2.3 of the thesis. The candidate gets no reply and does not raise this replica's term.
  if (options_.sticky(plan_ && plan_->changes() > 0) && question.term >= term_.number() && hears_leader(view)) return;
  if (question.term > term_.number()) follow(view, question.term, out);
  const bool granted = worthy && question.term == term_.number() && term_.may_vote_for(from);
  if (granted) {
    if (term_.voted_for() == kNobody) {
      term_.vote_for(from);
      store_vote(view, out);
    }
    await_leader(view, out);
  } else if (!term_.leads()) {
    make_durable(view, out);
  }
  out.send(from, share(RaftRequestVoteReply{.term = term_.number(), .granted = granted}));
}

bool Raft::hears_leader(const View& view) const {
  return term_.leads() || (heard_leader_ && !timing_.expired(view, *heard_leader_, options_.election_timeout));
}

void Raft::on_vote(const View& view, AgentId from, const RaftRequestVoteReply& reply, Outbox& out) {
  const bool asked = reply.pre_vote ? term_.role() == Role::pre_candidate && reply.term == term_.number() + 1
                                    : term_.role() == Role::candidate && reply.term == term_.number();
  if (reply.granted && asked) return count_vote(view, from, out);
  if (!reply.granted && reply.term > term_.number()) follow(view, reply.term, out);
}

void Raft::count_vote(const View& view, AgentId voter, Outbox& out) {
  votes_.add(view.peers.rank(voter), n_);
  if (!is_quorum(votes_)) return;
  term_.role() == Role::pre_candidate ? campaign(view, Role::candidate, out) : lead(view, out);
}

void Raft::lead(const View& view, Outbox& out) {
  term_.lead(view.self);
  has_led_ = true;
  out.emit(Certified{.phase = "election",
                     .view = term_.number(),
                     .digest = candidacy(view.self),
                     .group_first = view.peers.first,
                     .voters = votes_.words()});
  out.emit(ViewEntered{.view = term_.number(), .leader = view.self});
  followers_.assign(n_, RaftFollower{.next = log_.last_index() + 1, .heard = view.now, .succeeded = view.now});
  holders_.clear();
  appended_.clear();
  out.cancel_timer(kElection);
  if (options_.check_quorum) out.set_timer(kElection, options_.election_timeout);
  await_heartbeat(view, out);
  reads_.begin_term(view.now);
  served_stage_ = needed_stage();
  await_change(view, out);
  append(view, nullptr, out);
  for (const auto& [session, request] : std::exchange(waiting_, {})) append(view, request, out);
  replicate(view, false, out);
  begin_reads(view, out);
}

void Raft::check_quorum(const View& view, Outbox& out) {
  out.set_timer(kElection, options_.election_timeout);
  VoteSet heard;
  for (const AgentId id : view.peers)
    if (id == view.self || view.now - followers_[view.peers.rank(id)].heard <= options_.election_timeout)
      heard.add(view.peers.rank(id), n_);
  if (is_quorum(heard)) return;
  out.emit(PhaseTimedOut{.phase = "quorum", .view = term_.number()});
  follow(view, term_.number(), out);
}

}  // namespace conclave
