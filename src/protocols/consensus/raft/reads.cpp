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

#include <string>

#include "core/disk.hpp"
#include "protocols/consensus/raft/replica.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

void Raft::on_read(const View& view, const ClientQueryPtr& query, Outbox& out) {
  if (options_.reads.value_or(RaftReads::log) == RaftReads::log) return;
  if (!term_.leads() && term_.leader() != kNobody) {
    if (relays(view, query->operation.bytes + kRequestOverheadBytes)) out.send(term_.leader(), query);
    return;
  }

  // A retry adds nothing: a check that began after the first copy arrived also began after the client issued the read.
  if (reads_.is_open(*query)) return;
  if (term_.leads() && !view.crypto.verify(*query, query->client)) return;
  if (term_.leads() && lease_holds(view) && knows_commit_index()) return serve(view, *query, "lease", out);

  if (!term_.leads()) return reads_.keep(query);
  reads_.enqueue(query);
  if (reads_.wants_check()) check_leadership(view, out);
}

bool Raft::lease_holds(const View& view) const {
  return options_.reads == RaftReads::lease && reads_.lease_holds(view.now);
}

/// True once an entry of this term is committed. Until then the commit index can be behind that of an earlier leader.
bool Raft::knows_commit_index() const {
  return log_.term_at(commit_) == term_.number();
}

/// Handles again the reads that this replica kept while it knew no leader, or had not answered when it lost its term.
void Raft::resume_reads(const View& view, Outbox& out) {
  for (const auto& [session, query] : reads_.take_open_reads()) on_read(view, query, out);
}

void Raft::begin_reads(const View& view, Outbox& out) {
  resume_reads(view, out);
  if (!reads_.has_check_in_flight()) renew_leadership(view, out);
}

void Raft::renew_leadership(const View& view, Outbox& out) {
  if (reads_.has_unconfirmed_read() || options_.reads == RaftReads::lease) check_leadership(view, out);
}

void Raft::check_leadership(const View& view, Outbox& out) {
  const std::uint64_t number = reads_.begin_check(view.now);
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
  if (!term_.leads() || reply.term < term_.number() || reply.number > reads_.latest_check()) return;
  note_check(view, from, reply.number, out);
  if (reads_.wants_check()) check_leadership(view, out);
}

void Raft::note_check(const View& view, AgentId replica, std::uint64_t number, Outbox& out) {
  reads_.acknowledge(view.peers.rank(replica), number, [this](const VoteSet& voters) { return is_quorum(voters); });
  serve_confirmed(view, out);
}

void Raft::serve_confirmed(const View& view, Outbox& out) {
  while (reads_.has_confirmed_read() && knows_commit_index())
    serve(view, *reads_.take_confirmed_read(), "read_index", out);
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
