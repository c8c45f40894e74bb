// Changes of members by joint consensus: section 6 of the paper, and chapter 4 of the thesis.
//
//   stage 2k: the old members      newcomers catch up without a vote
//   stage 2k + 1: joint            every quorum is a majority of the old members and one of the new members
//   stage 2k + 2: the new members  once that is committed, the others stop, and a leader among them steps down
//
// A stage is an entry of the log. A replica uses the latest one that it holds, committed or not. A leader appends a
// stage only after the previous one is committed, and quorums of successive stages intersect.
//
// Replicas answer appends and votes whatever their stage, because it may be out of date.
//
// Before it appends a stage, a leader must also have committed an entry of its own term.

#include "words/consensus/reconfiguration.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "core/clock.hpp"
#include "protocols/consensus/raft/replica.hpp"

namespace conclave {

/// The quorum rule for elections, commits, reads, leases and CheckQuorum.
bool Raft::is_quorum(const VoteSet& voters) const {
  return plan_ ? plan_->is_quorum(voters.words(), configured_.stage) : voters.count() >= majority_;
}

/// Only a corrupted message can put a stage beyond the plan into the log.
RaftStage Raft::stage_at(std::uint64_t index) const {
  const RaftStage held = log_.stage_at(index);
  return {std::min(held.stage, plan_->last_stage()), held.index};
}

/// Call it whenever the log may have gained or lost a stage.
void Raft::configure(Outbox& out) {
  if (!plan_) return;
  const RaftStage latest = stage_at(log_.last_index());
  if (latest == configured_) return;
  configured_ = latest;
  out.emit(StageConfigured{.stage = latest.stage, .sequence = latest.index});
}

std::optional<RaftStage> Raft::snapshot_stage(std::uint64_t index) const {
  return plan_ ? std::optional(stage_at(index)) : std::nullopt;
}

/// The stage whose members may still be needed: the joint one, until its successor is committed.
PlanStage Raft::needed_stage() const {
  const bool leaving = configured_.stage > 0 && !is_joint(configured_.stage) && configured_.index > commit_;
  return leaving ? configured_.stage - 1 : configured_.stage;
}

/// Sends to the members of the stages from `first` to `last`.
void Raft::send_to_members(const View& view, PlanStage first, PlanStage last, RecordPtr message, Outbox& out) const {
  if (!plan_) return out.broadcast(view.peers, std::move(message));

  std::vector<AgentId> members;
  for (const AgentId id : view.peers) {
    PlanStage stage = first;
    while (stage <= last && !plan_->is_member(view.peers.rank(id), stage)) stage++;
    if (stage <= last && id != view.self) members.push_back(id);
  }
  if (!members.empty()) out.multicast(std::move(members), std::move(message));
}

/// An operator asks for the changes, so their times do not depend on this replica's clock.
PlanStage Raft::due_stage(const View& view) const {
  return plan_ ? std::max(configured_.stage, plan_->due_at(true_time(view))) : 0;
}

// Removed replicas, sections 4.2.2 and 4.2.3.

/// A replica that is being removed may be the only one with the entry that removes it, and must then lead once more.
bool Raft::may_campaign(const View& view) const {
  if (removed_in_ && configured_.stage <= *removed_in_) return false;
  return !plan_ || plan_->is_member(view.peers.rank(view.self), needed_stage());
}

/// Returns true if the candidate has missed its removal. The replica then tells it so, and ignores its term.
bool Raft::reject_removed(const View& view, AgentId candidate, const RaftRequestVote& question, Outbox& out) const {
  if (!plan_) return false;
  const PlanStage committed = stage_at(commit_).stage;
  const std::uint32_t rank = view.peers.rank(candidate);
  if (question.stage > committed || plan_->is_member(rank, committed) || plan_->is_member(rank, configured_.stage))
    return false;
  out.send(candidate, share(RaftRemoved{.stage = committed}));
  return true;
}

void Raft::on_removed(const View& view, const RaftRemoved& removed, Outbox& out) {
  if (!plan_ || removed.stage < configured_.stage) return;
  removed_in_ = std::max(removed_in_.value_or(0), removed.stage);
  follow(view, term_.number(), out);
}

// The leader.

/// Replicas without a vote get nothing before a commit in this term. Otherwise one of them could be alone with the
/// latest term: it would refuse its vote to a candidate in the joint stage, and not campaign either.
bool Raft::replicates_to(std::uint32_t rank) const {
  return !plan_ || plan_->is_member(rank, knows_commit_index() ? served_stage_ : configured_.stage);
}

/// Sets a timer if a change becomes due before the next heartbeat.
void Raft::await_change(const View& view, Outbox& out) const {
  if (!plan_) return;
  const PlanStage next = plan_->due_at(true_time(view)) + 1;
  if (next > plan_->last_stage()) return;
  const Duration wait = std::max<Duration>(plan_->due(next) - true_time(view), std::chrono::microseconds(1));
  if (wait < timing_.after(view, options_.heartbeat)) out.set_timer(kChangeDue, wait);
}

/// Takes the leader's next steps in the plan of members. Call it after each input.
void Raft::advance_plan(const View& view, Outbox& out) {
  while (term_.leads() && configured_.index <= commit_ && knows_commit_index()) {
    const PlanStage stage = configured_.stage;
    if (served_stage_ < stage) {
      finish_change(view, out);
    } else if (is_joint(stage)) {
      append_stage(view, stage + 1, out);
    } else if (stage == plan_->last_stage() || true_time(view) < plan_->due(stage + 1)) {
      return;
    } else {
      if (served_stage_ == stage) begin_change(view, out);
      if (options_.catch_up.value_or(true) && !newcomers_caught_up(view)) return;
      append_stage(view, stage + 1, out);
    }
  }
}

bool Raft::is_newcomer(std::uint32_t rank) const {
  return plan_->is_member(rank, served_stage_) && !plan_->is_member(rank, configured_.stage);
}

void Raft::begin_change(const View& view, Outbox& out) {
  served_stage_ = configured_.stage + 1;
  round_ = {view.now, log_.last_index()};

  for (std::uint32_t rank = 0; rank < n_; rank++) {
    if (!is_newcomer(rank)) continue;
    RaftFollower& follower = followers_[rank];
    follower.probe_from(log_.last_index() + 1);
    follower.answered = false;
    follower.heard = follower.succeeded = view.now;
    out.send(view.peers[rank], append_from(follower.next, 0));
  }
}

/// Section 4.2.1: rounds continue until one takes less than an election timeout.
bool Raft::newcomers_caught_up(const View& view) {
  for (;; round_ = {view.now, log_.last_index()}) {
    for (std::uint32_t rank = 0; rank < n_; rank++)
      if (is_newcomer(rank) && followers_[rank].match < round_.last_index) return false;
    if (view.now - round_.began < options_.election_timeout) return true;
  }
}

void Raft::append_stage(const View& view, PlanStage stage, Outbox& out) {
  CONCLAVE_ASSERT(configured_.stage < stage && stage <= plan_->last_stage());
  propose(view, {.term = term_.number(), .stage = stage}, out);
  replicate(view, false, out);
}

/// A last heartbeat tells the removed replicas that their removal is committed.
void Raft::finish_change(const View& view, Outbox& out) {
  // The old members are needed until the stage without them is committed.
  CONCLAVE_ASSERT(configured_.index <= commit_);
  replicate(view, true, out);
  served_stage_ = configured_.stage;
  std::erase_if(transfers_, [this](const auto& transfer) { return !replicates_to(transfer.first); });
  if (!plan_->is_member(view.peers.rank(view.self), configured_.stage)) follow(view, term_.number(), out);
}

}  // namespace conclave
