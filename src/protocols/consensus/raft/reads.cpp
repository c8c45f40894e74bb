// Reads that bypass the log: section 6.4 of the thesis.
//
// A leader may answer a read from its state if two things hold. It has committed an entry of its own term, so it has
// executed everything that earlier leaders acknowledged. And no later leader existed when the read arrived.
//
// ReadIndex shows the second by a leader check: a numbered heartbeat that was sent after the read arrived, and that a
// majority acknowledges. Reads that arrive together share a check.
//
// A lease shows it by time. A follower that acknowledges a check ignores requests for votes for an election timeout.
// So no other leader exists for that long after the check was *sent*, less the drift between the clocks. The leader
// renews the lease at each heartbeat and tests it at each read. Without a valid lease it falls back to ReadIndex.

#include <algorithm>
#include <utility>

#include "core/disk.hpp"
#include "protocols/consensus/raft/replica.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

/// With this many checks unconfirmed, further reads share the check that follows the next confirmation or heartbeat.
constexpr std::size_t kChecksInFlightMax = 8;
/// With this many checks unconfirmed, heartbeats repeat the latest one.
constexpr std::size_t kChecksKeptMax = 1024;

}  // namespace

void Raft::on_read(const View& view, const ClientQueryPtr& query, Outbox& out) {
  if (options_.reads.value_or(RaftReads::log) == RaftReads::log) return;
  if (!term_.leads() && term_.leader() != kNobody) {
    if (relays(view, query->operation.bytes + kRequestOverheadBytes)) out.send(term_.leader(), query);
    return;
  }
  // A retry adds nothing: a check that began after the first copy arrived also began after the client issued the read.
  const ClientSession session = ClientSession::of(query->client, query->number);
  if (const auto known = open_reads_.find(session);
      known != open_reads_.end() && known->second->number >= query->number)
    return;
  if (term_.leads() && !view.crypto.verify(*query, query->client)) return;
  if (term_.leads() && lease_holds(view) && knows_commit_index()) return serve(view, *query, "lease", out);
  open_reads_[session] = query;
  if (!term_.leads()) return;
  read_queue_.push_back({query, confirmed_check_ + checks_.size() + 1});
  if (checks_.size() < kChecksInFlightMax) check_leadership(view, out);
}

bool Raft::lease_holds(const View& view) const {
  return options_.reads == RaftReads::lease && view.now < lease_until_;
}

/// Until then the commit index can be behind that of an earlier leader.
bool Raft::knows_commit_index() const {
  return log_.term_at(commit_) == term_.number();
}

/// Handles again the reads that this replica kept while it knew no leader, or had not answered when it lost its term.
void Raft::resume_reads(const View& view, Outbox& out) {
  read_queue_.clear();
  for (const auto& [session, query] : std::exchange(open_reads_, {})) on_read(view, query, out);
}

void Raft::begin_reads(const View& view, Outbox& out) {
  checks_.clear();
  confirmed_check_ = 0;
  lease_until_ = view.now;
  resume_reads(view, out);
  if (checks_.empty()) renew_leadership(view, out);
}

void Raft::renew_leadership(const View& view, Outbox& out) {
  const bool awaited = !read_queue_.empty() && read_queue_.back().check > confirmed_check_;
  if (awaited || options_.reads == RaftReads::lease) check_leadership(view, out);
}

void Raft::check_leadership(const View& view, Outbox& out) {
  if (checks_.size() < kChecksKeptMax) checks_.push_back({.sent = view.now});
  const std::uint64_t number = confirmed_check_ + checks_.size();
  if (n_ > 1)
    send_to_members(view, configured_.stage, configured_.stage,
                    share(RaftLeaderCheck{.term = term_.number(), .number = number}), out);
  note_check(view, view.self, number, out);
}

/// The reply says only that this replica has not left the term, which depends on no write.
void Raft::on_leader_check(const View& view, AgentId from, const RaftLeaderCheck& check, Outbox& out) {
  if (check.term >= term_.number()) hear_leader(view, from, check.term, out);
  const std::uint64_t number = check.term == term_.number() ? check.number : 0;
  Disk(view, out).send_unheld(Recipients::one(from),
                              share(RaftLeaderCheckReply{.term = term_.number(), .number = number}));
}

void Raft::on_leader_check_reply(const View& view, AgentId from, const RaftLeaderCheckReply& reply, Outbox& out) {
  if (reply.term > term_.number()) return follow(view, reply.term, out);
  if (!term_.leads() || reply.term < term_.number() || reply.number > confirmed_check_ + checks_.size()) return;
  note_check(view, from, reply.number, out);
  const bool unchecked = !read_queue_.empty() && read_queue_.back().check > confirmed_check_ + checks_.size();
  if (unchecked && checks_.size() < kChecksInFlightMax) check_leadership(view, out);
}

/// `replica` has acknowledged this check, which stands for all earlier ones too.
void Raft::note_check(const View& view, AgentId replica, std::uint64_t number, Outbox& out) {
  std::uint64_t& acknowledged = followers_[view.peers.rank(replica)].check;
  for (acknowledged = std::max(acknowledged, confirmed_check_); acknowledged < number; acknowledged++)
    checks_[acknowledged - confirmed_check_].acknowledged.add(view.peers.rank(replica), n_);
  for (; !checks_.empty() && is_quorum(checks_.front().acknowledged); confirmed_check_++) {
    lease_until_ = checks_.front().sent + lease_;
    checks_.pop_front();
  }
  serve_confirmed(view, out);
}

void Raft::serve_confirmed(const View& view, Outbox& out) {
  while (!read_queue_.empty() && read_queue_.front().check <= confirmed_check_ && knows_commit_index()) {
    const ClientQueryPtr query = std::move(read_queue_.front().query);
    read_queue_.pop_front();
    const auto open = open_reads_.find(ClientSession::of(query->client, query->number));
    if (open != open_reads_.end() && open->second == query) open_reads_.erase(open);
    serve(view, *query, "read_index", out);
  }
}

void Raft::serve(const View& view, const ClientQuery& query, std::string_view basis, Outbox& out) const {
  out.emit(ReadServed{.client = query.client,
                      .request = ClientSession::plain(query.number) & ~kUnorderedReadBit,
                      .view = term_.number(),
                      .sequence = executed_,
                      .basis = std::string(basis)});
  out.send(query.client,
           view.crypto.sign(ClientReply{
               .view = numbered_view(view), .number = query.number, .client = query.client, .result = state_}));
}

}  // namespace conclave
