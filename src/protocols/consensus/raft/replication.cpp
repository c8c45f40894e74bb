// Replication: the log of the leader becomes everyone's, and what a majority holds of it is executed.

#include <algorithm>
#include <string>
#include <utility>

#include "core/assert.hpp"
#include "protocols/consensus/raft/replica.hpp"
#include "words/consensus/commitment.hpp"
#include "words/consensus/reconfiguration.hpp"

namespace conclave {

// Leading, section 5.3.

void Raft::on_request(const View& view, const ClientRequestPtr& request, Outbox& out) {
  if (!term_.leads()) {
    term_.leader() == kNobody ? void(waiting_[request->session()] = request) : forward(view, request, out);
    return;
  }
  append(view, request, out);
  replicate(view, false, out);
}

/// A client sends a new request to the first leader or to the last one that it knows, and a retry to all replicas. So
/// these two forward, and of the others only as many as the leader's link can take. Its processor limits them all.
bool Raft::relays(const View& view, std::uint64_t bytes) {
  const bool replaces_non_member = plan_ && view.self == view.peers[plan_->first_member(due_stage(view))];
  const bool is_asked_first =
      replaces_non_member || has_led_ || view.self == view.peers[options_.first_leader.value_or(0)];
  return (is_asked_first || pacing_.relays(view, bytes)) && relay_budget_.take(view.now);
}

void Raft::forward(const View& view, const ClientRequestPtr& request, Outbox& out) {
  if (relays(view, request->bytes())) out.send(term_.leader(), request);
}

/// Gives a request the next place in the log, unless it has one. No request is a no-op.
void Raft::append(const View& view, const ClientRequestPtr& request, Outbox& out) {
  if (request) {
    if (!view.crypto.verify(*request, request->client)) return;
    const std::uint64_t executed = answered_[request->session()].executed;
    if (request->number == executed) reply(view, *request, out);
    std::uint64_t& appended = appended_[request->session()];
    if (request->number <= std::max(executed, appended)) return;
    appended = request->number;
  }
  propose(view, {.term = term_.number(), .request = request}, out);
}

void Raft::propose(const View& view, const RaftEntry& entry, Outbox& out) {
  // Log Matching: only the leader of a term creates entries of that term.
  CONCLAVE_ASSERT(term_.leads() && entry.term == term_.number());
  const std::uint64_t index = log_.append(entry);
  configure(out);
  out.emit(Proposed{.view = term_.number(), .sequence = index, .digest = log_.at(index).digest});
  accepted(view, index, out);
  if (options_.leader_sync == RaftLeaderSync::before_send) make_durable(view, out);
  if (!await_sync(view, {.name = kEntrySynced, .id = index}, out)) note_holder(view, view.self, index, out);
}

void Raft::accepted(const View& view, std::uint64_t index, Outbox& out) const {
  store_entry(view, index, out);
  out.emit(Voted{.phase = "append", .view = log_.term_at(index), .sequence = index, .digest = log_.at(index).digest});
}

void Raft::await_heartbeat(const View& view, Outbox& out) {
  const Duration wait = timing_.after(view, options_.heartbeat);
  heartbeat_due_ = view.now + wait;
  steps_since_heartbeat_ = 0;
  out.set_timer(kHeartbeat, wait);
}

/// Adds the time that this step takes a leader without faults. Each layer and the disk can take a step of their own for
/// it, for example for an acknowledgement. A client's message that adds no entry is a read or a retry.
void Raft::note_work(const View& view, const Input& input, std::uint64_t appended, std::uint64_t executed) {
  const auto* message = std::get_if<Message>(&input);
  const bool is_unlogged =
      appended == 0 && message && (message->body->as<ClientRequest>() || message->body->as<ClientQuery>());
  if (view.now <= heartbeat_due_) work_since_due_ = {};
  work_since_due_ += repeated(costs_.handling, 1 + layers_ + (view.disk ? 1 : 0)) +
                     repeated(costs_.verify, appended + is_unlogged) + repeated(costs_.sign, executed + is_unlogged);
  if (const auto* request = message ? message->body->as<ClientRequest>() : nullptr)
    work_since_due_ += time_for_bytes(costs_.handling_per_mb, request->bytes());
  work_since_due_ = std::min(work_since_due_, kLongestDuration);
}

/// The timer waits in one queue with the requests. A new leader starts with the backlog of a whole election, and
/// would be deposed before it has worked that off. So a leader sends the heartbeat without its timer if its work
/// accounts for the delay, because no other replica would be faster. A slow leader waits for the timer and is replaced.
/// The replies to such heartbeats may take at most half of the steps.
bool Raft::is_heartbeat_overdue(const View& view) const {
  const Duration delay = view.now - heartbeat_due_;
  return term_.leads() && pacing_.paced() && delay > backlog_limit() &&
         delay <= work_since_due_ + work_since_due_ / 4 && steps_since_heartbeat_ >= 2 * followers_.size();
}

/// Silence counts from the latest heartbeat at most, so that none from before the election does.
void Raft::note_append(const View& view) {
  const Time before = std::max(std::exchange(appended_at_, view.now), heartbeat_due_ - options_.heartbeat);
  if (view.now - before > options_.election_timeout + options_.election_spread) silent_term_ = term_.number();
}

/// Under load the appends of a slow leader satisfy its followers, however long its queue grows. So it steps down if its
/// work is far from accounting for the wait of its timer, and the followers that answer are a quorum without it.
/// After a long silence it need not, because they have begun an election.
bool Raft::is_too_slow(const View& view) const {
  constexpr std::uint64_t kTimeoutsMax = 3;  // A shorter queue is not worth an election.
  if (!term_.leads() || !pacing_.paced() || view.now <= heartbeat_due_) return false;
  const Duration timeout = options_.election_timeout + options_.election_spread;
  if (silent_term_ == term_.number() || view.now - appended_at_ > timeout) return false;
  const Duration work = work_since_due_ + repeated(costs_.sign + costs_.verify, layers_ * steps_since_heartbeat_);
  if (view.now - heartbeat_due_ <= repeated(work, 2) + repeated(timeout, kTimeoutsMax)) return false;
  VoteSet answering;
  for (const AgentId id : view.peers)
    if (id != view.self && followers_[view.peers.rank(id)].heard > heartbeat_due_)
      answering.add(view.peers.rank(id), n_);
  return is_quorum(answering);
}

void Raft::on_heartbeat(const View& view, Outbox& out) {
  note_append(view);
  await_heartbeat(view, out);
  await_change(view, out);
  renew_leadership(view, out);
  replicate(view, true, out);
}

/// Sends each follower what it lacks; as a heartbeat also to those who lack nothing or have not answered. Followers
/// at the same place share one message.
void Raft::replicate(const View& view, bool heartbeat, Outbox& out) {
  const bool congested = pacing_.paced() && view.backlog() > backlog_limit();
  if (congested && !heartbeat) return;
  const std::uint32_t window = options_.entries_in_flight;
  std::map<std::pair<std::uint64_t, std::uint32_t>, std::vector<AgentId>> receivers;  // by first entry and count
  for (const AgentId id : view.peers) {
    if (!replicates_to(view.peers.rank(id))) continue;
    RaftFollower& follower = followers_[view.peers.rank(id)];
    if (heartbeat && !pacing_.paced() && follower.full(window)) follower.probe_from(follower.match + 1);
    if (follower.next <= log_.base()) {  // its answer to a probe shows whether it needs a snapshot
      follower.probe_from(log_.last_index() + 1);
      follower.answered = false;
    }
    if (id == view.self || !(heartbeat || follower.wants_more(log_, window_of(follower)))) continue;
    const std::uint32_t count = entries_for(follower, congested);
    receivers[{count > 0 ? follower.take_turn(log_, count) : follower.next, count}].push_back(id);
  }
  if (!receivers.empty()) note_append(view);
  for (auto& [slice, agents] : receivers) out.multicast(std::move(agents), append_from(slice.first, slice.second));
}

/// Entries wait while the link has a longer backlog, so that heartbeats behind them still arrive in time.
Duration Raft::backlog_limit() const {
  return (options_.election_timeout - options_.heartbeat) / 2;
}

/// The entries that may be unacknowledged. While too many messages are, new entries wait and form a batch.
std::uint32_t Raft::window_of(const RaftFollower& follower) const {
  const bool waits = options_.appends_in_flight && follower.appends.size() >= *options_.appends_in_flight;
  return waits ? 0 : options_.entries_in_flight;
}

/// The number of entries from `next` on that fit into one message.
std::uint32_t Raft::entries_from(std::uint64_t next) const {
  ByteBudget budget = adaptation_.batch_budget();
  std::uint32_t count = 0;
  while (count < options_.entries_per_append && next + count <= log_.last_index() &&
         budget.take(log_.bytes(next + count, 1)))
    count++;
  return count;
}

/// The number of entries in the next message to this follower. A silent follower gets empty probes: its answer to one
/// of them tells the leader which entries to send again.
std::uint32_t Raft::entries_for(const RaftFollower& follower, bool congested) const {
  if (congested || follower.full(window_of(follower))) return 0;
  const std::uint32_t count = entries_from(follower.next);
  if (!follower.probing || follower.answered) return count;
  const std::uint64_t bytes = log_.bytes(follower.next, count);
  return pacing_.fits_packet(bytes) && pacing_.small(bytes) ? count : 0;
}

RecordPtr Raft::append_from(std::uint64_t next, std::uint32_t count) const {
  return share(RaftAppendEntries{.term = term_.number(),
                                 .previous_index = next - 1,
                                 .previous_term = log_.term_at(next - 1),
                                 .commit = commit_,
                                 .entries = log_.slice(next, count)});
}

void Raft::on_append_reply(const View& view, AgentId from, const RaftAppendEntriesReply& reply, Outbox& out) {
  if (term_.leads() && !replicates_to(view.peers.rank(from))) return;
  if (reply.term > term_.number()) return follow(view, reply.term, out);
  if (!term_.leads() || reply.term < term_.number()) return;
  if (reply.match > log_.last_index()) return;  // nobody has more of this log than there is: bits were flipped
  RaftFollower& follower = followers_[view.peers.rank(from)];
  follower.heard = view.now;
  if (!reply.success) notice_lost_log(view, view.peers.rank(from), reply);
  if (reply.success) {
    follower.succeeded = view.now;
    if (const auto transfer = transfers_.find(view.peers.rank(from));
        transfer != transfers_.end() && reply.match >= transfer->second.index)
      transfer->second.state = nullptr;
    note_holder(view, from, reply.match, out);
    follower.go_on();
  } else if (needs_snapshot(follower, reply)) {
    return send_snapshot(view, from, out);
  } else if (!follower.back_up(reply, log_)) {
    return;
  }
  // A follower that catches up gets half the limit, so that it cannot keep new entries from the others.
  if (pacing_.paced() && view.backlog_to(from) > backlog_limit() / 2) return;
  if (follower.next <= log_.base() || !follower.wants_more(log_, window_of(follower))) return;
  const std::uint32_t count = entries_from(follower.next);
  note_append(view);
  out.send(from, append_from(follower.take_turn(log_, count), count));
}

// Following: the entries that come are the log, whatever stood there before.

void Raft::on_append(const View& view, AgentId from, const RaftAppendEntries& append, Outbox& out) {
  // Only a corrupted entry names a client that does not exist. As a later leader, this replica would have to answer it.
  for (const RaftEntry& entry : append.entries)
    if (entry.request && index(entry.request->client) >= view.roster.size()) return;
  RaftAppendEntriesReply reply{.term = std::max(term_.number(), append.term), .previous_index = append.previous_index};
  if (append.term < term_.number()) return out.send(from, share(std::move(reply)));
  hear_leader(view, from, append.term, out);
  report_snapshot_write(view, from, out);
  reply.success = log_.holds(append.previous_index, append.previous_term);
  if (reply.success) {
    reply.match = take_over(view, append, out);
    if (append.commit > commit_) commit_ = std::max(commit_, std::min(append.commit, reply.match));
  } else if (append.previous_index > log_.last_index()) {
    reply.conflict_index = log_.last_index() + 1;
  } else {
    reply.conflict_term = log_.term_at(append.previous_index);
    reply.conflict_index = log_.first_of_term_at(append.previous_index);
  }
  execute_committed(view, out);
  make_durable(view, out);
  out.send(from, share(std::move(reply)));
}

void Raft::hear_leader(const View& view, AgentId leader, std::uint64_t term, Outbox& out) {
  follow(view, term, out);
  heard_leader_ = view.now;
  await_leader(view, out);
  if (term_.leader() != leader) meet_leader(view, leader, out);
}

void Raft::meet_leader(const View& view, AgentId leader, Outbox& out) {
  term_.note_leader(leader);
  out.emit(ViewEntered{.view = term_.number(), .leader = leader});
  for (const auto& [session, request] : std::exchange(waiting_, {})) forward(view, request, out);
  resume_reads(view, out);
}

/// Returns up to where the log is the leader's now. Entries that are there already are kept, and what is behind them
/// too: the message may be old.
std::uint64_t Raft::take_over(const View& view, const RaftAppendEntries& append, Outbox& out) {
  // Leader Append-Only: a leader never overwrites its own log.
  CONCLAVE_ASSERT(term_.role() == Role::follower && append.term == term_.number());
  std::uint64_t index = append.previous_index;
  for (const RaftEntry& entry : append.entries) {
    index++;
    // A discarded entry cannot be replaced. It conflicts only after a majority has lost committed entries.
    if (index == log_.base()) continue;
    if (log_.holds(index, entry.term)) continue;
    log_.truncate(index);
    log_.append(entry);
    accepted(view, index, out);
  }
  configure(out);
  return index;
}

// Committing, section 5.4.2: an entry of the leader's own term that a majority holds, and all before it.

/// `holder` has the leader's log up to `match`.
void Raft::note_holder(const View& view, AgentId holder, std::uint64_t match, Outbox& out) {
  const std::uint32_t rank = view.peers.rank(holder);
  const std::uint64_t known = std::exchange(followers_[rank].match, std::max(followers_[rank].match, match));
  std::uint64_t committed = commit_;
  for (std::uint64_t index = std::max(commit_, known) + 1; index <= match; index++) {
    VoteSet& holders = holders_[index];
    holders.add(rank, n_);
    if (is_quorum(holders) && log_.term_at(index) == term_.number()) committed = index;
  }
  if (committed == commit_) return;
  for (std::uint64_t index = commit_ + 1; index <= committed; index++) certify(view, index, out);
  commit_ = committed;
  holders_.erase(holders_.begin(), holders_.upper_bound(commit_));
  execute_committed(view, out);
  serve_confirmed(view, out);
}

void Raft::certify(const View& view, std::uint64_t index, Outbox& out) const {
  out.emit(Certified{.phase = "append",
                     .view = log_.term_at(index),
                     .sequence = index,
                     .digest = log_.at(index).digest,
                     .group_first = view.peers.first,
                     .voters = holders_.at(index).words()});
}

void Raft::execute_committed(const View& view, Outbox& out) {
  while (executed_ < commit_) {
    const RaftLog::Slot& slot = log_.at(++executed_);
    out.emit(Decided{.view = slot.entry.term, .sequence = executed_, .digest = slot.digest});
    if (slot.entry.stage) out.emit(ChangeDecided{.stage = *slot.entry.stage, .sequence = executed_});
    if (slot.entry.request) execute(view, slot, out);
  }
  compact(view);
}

void Raft::execute(const View& view, const RaftLog::Slot& slot, Outbox& out) {
  const ClientRequest& request = *slot.entry.request;
  Answered& answered = answered_[request.session()];
  if (request.number <= answered.executed) return;  // two leaders have given it a place
  // The state is the history of what was executed: equal results mean equal histories.
  state_ = request.history_after(state_);
  answered = {.executed = request.number, .result = state_, .subject = request.subject};
  out.emit(Executed{.sequence = executed_,
                    .client = request.client,
                    .request = ClientSession::plain(request.number),
                    .digest = slot.digest,
                    .request_digest = slot.digest,
                    .result = state_,
                    .transactions = request.transactions});
  if (request.subject) out.emit(MessageRecorded{.sender = request.client, .message = *request.subject});
  if (term_.leads()) reply(view, request, out);
}

/// Modulo n this is the leader's rank, counted from `first_leader`, and later terms have higher numbers: clients need
/// to know no more.
std::uint64_t Raft::numbered_view(const View& view) const {
  return term_.number() * n_ + (view.peers.rank(view.self) + n_ - options_.first_leader.value_or(0)) % n_;
}

/// Requires that the request is the last of its session that was executed.
void Raft::reply(const View& view, const ClientRequest& request, Outbox& out) {
  const Answered& answered = answered_[request.session()];
  out.send(request.client, view.crypto.sign(ClientReply{.view = numbered_view(view),
                                                        .number = request.number,
                                                        .client = request.client,
                                                        .result = answered.result,
                                                        .subject = answered.subject}));
}

}  // namespace conclave
