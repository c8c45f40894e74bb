// The messages of Raft: figure 2 of Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX
// ATC 2014, with the pre-vote of Ongaro's thesis (2014), section 9.6. They carry no signatures: Raft bears crashes, no
// lies, and the network says who sent a message.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/optional_part.hpp"
#include "core/record.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "protocols/consensus/service.hpp"

namespace conclave {

/// One place of the log. Without a request it is a no-op, with which a leader begins its term.
struct RaftEntry {
  std::uint64_t term = 0;  ///< of the leader that made it
  ClientRequestPtr request;
  std::optional<std::uint32_t> stage{};  ///< of the group's plan, in place of a request
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("request", self.request);
    optional_part(field, "stage", self.stage);
  }
};

/// A stage of the group's plan (core/member_plan.hpp), and the index of its entry.
struct RaftStage {
  std::uint32_t stage = 0;
  std::uint64_t index = 0;
  bool operator==(const RaftStage&) const = default;
  static void fields(auto& self, auto& field) {
    field("stage", self.stage);
    field("index", self.index);
  }
};

/// The answer to a candidate that is no member of this committed stage.
struct RaftRemoved : RecordOf<RaftRemoved> {
  static constexpr std::string_view kName = "raft_removed";
  std::uint32_t stage = 0;
  static void fields(auto& self, auto& field) { field("stage", self.stage); }
  Meaning meaning() const { return {MessageRole::none, "election"}; }
};

/// RequestVote: the sender wants to lead `term`. As a pre-vote it only asks whether it could win.
struct RaftRequestVote : RecordOf<RaftRequestVote> {
  static constexpr std::string_view kName = "request_vote";
  std::uint64_t term = 0;
  std::uint64_t last_index = 0;  ///< of the candidate's log
  std::uint64_t last_term = 0;
  bool pre_vote = false;
  std::optional<std::uint32_t> stage{};  ///< the candidate's, if the group has a plan
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("last_index", self.last_index);
    field("last_term", self.last_term);
    field("pre_vote", self.pre_vote);
    optional_part(field, "stage", self.stage);
  }
  Meaning meaning() const { return {MessageRole::view_change, pre_vote ? "pre-vote" : "election", term}; }
};

/// The answer. `term` is the voter's, and that of the question when a pre-vote is granted.
struct RaftRequestVoteReply : RecordOf<RaftRequestVoteReply> {
  static constexpr std::string_view kName = "request_vote_reply";
  std::uint64_t term = 0;
  bool granted = false;
  bool pre_vote = false;
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("granted", self.granted);
    field("pre_vote", self.pre_vote);
  }
  Meaning meaning() const { return {MessageRole::vote, pre_vote ? "pre-vote" : "election", term}; }
};

/// AppendEntries: `entries` follow the entry (previous_index, previous_term). Without entries it is a heartbeat.
struct RaftAppendEntries : RecordOf<RaftAppendEntries> {
  static constexpr std::string_view kName = "append_entries";
  std::uint64_t term = 0;
  std::uint64_t previous_index = 0;
  std::uint64_t previous_term = 0;
  std::uint64_t commit = 0;  ///< the leader's commit index
  std::vector<RaftEntry> entries;
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("previous_index", self.previous_index);
    field("previous_term", self.previous_term);
    field("commit", self.commit);
    field("entries", self.entries);
  }
  Meaning meaning() const {
    return {entries.empty() ? MessageRole::none : MessageRole::proposal, entries.empty() ? "heartbeat" : "append", term,
            previous_index + 1};
  }
};

/// The answer. When it has failed because of the log, it says where the leader should try next (section 5.3, end).
struct RaftAppendEntriesReply : RecordOf<RaftAppendEntriesReply> {
  static constexpr std::string_view kName = "append_entries_reply";
  std::uint64_t term = 0;
  bool success = false;
  std::uint64_t previous_index = 0;  ///< that of the question: tells answers apart
  std::uint64_t match = 0;           ///< on success: the log is the leader's up to here
  std::uint64_t conflict_term = 0;   ///< on failure: the term of the entry at previous_index; 0 if there is none
  std::uint64_t conflict_index = 0;  ///< on failure: the first entry of that term, or the end of the log
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("success", self.success);
    field("previous_index", self.previous_index);
    field("match", self.match);
    field("conflict_term", self.conflict_term);
    field("conflict_index", self.conflict_index);
  }
  Meaning meaning() const { return {MessageRole::vote, "append", term, previous_index + 1}; }
};

/// InstallSnapshot (figure 13): one chunk of the state after the entry (last_index, last_term). The follower answers
/// the last chunk as it answers entries up to that index.
struct RaftInstallSnapshot : RecordOf<RaftInstallSnapshot> {
  static constexpr std::string_view kName = "install_snapshot";
  std::uint64_t term = 0;
  std::uint64_t last_index = 0;
  std::uint64_t last_term = 0;
  std::uint64_t offset = 0;  ///< of the chunk, in bytes
  Filler chunk;
  ServiceStatePtr state;  ///< only in the last chunk
  std::optional<RaftStage> stage{};  ///< at last_index, if the group has a plan
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("last_index", self.last_index);
    field("last_term", self.last_term);
    field("offset", self.offset);
    field("chunk", self.chunk);
    field("state", self.state);
    optional_part(field, "stage", self.stage);
  }
  Meaning meaning() const { return {MessageRole::none, "snapshot", term, last_index}; }
};

/// The answer to any other chunk, and to heartbeats while the follower writes the snapshot to its disk.
struct RaftInstallSnapshotReply : RecordOf<RaftInstallSnapshotReply> {
  static constexpr std::string_view kName = "install_snapshot_reply";
  std::uint64_t term = 0;
  std::uint64_t last_index = 0;
  std::uint64_t received = 0;  ///< bytes of that snapshot that the follower has
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("last_index", self.last_index);
    field("received", self.received);
  }
  Meaning meaning() const { return {MessageRole::none, "snapshot", term, last_index}; }
};

/// The heartbeat of ReadIndex and of leases (thesis, section 6.4). Checks are numbered from 1 in each term.
struct RaftLeaderCheck : RecordOf<RaftLeaderCheck> {
  static constexpr std::string_view kName = "leader_check";
  std::uint64_t term = 0;
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("number", self.number);
  }
  Meaning meaning() const { return {MessageRole::none, "heartbeat", term}; }
};

struct RaftLeaderCheckReply : RecordOf<RaftLeaderCheckReply> {
  static constexpr std::string_view kName = "leader_check_reply";
  std::uint64_t term = 0;
  std::uint64_t number = 0;  ///< of the check; 0 if it was of an earlier term
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("number", self.number);
  }
  Meaning meaning() const { return {MessageRole::vote, "read", term}; }
};

}  // namespace conclave
