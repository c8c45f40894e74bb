// The records that a replica of Raft writes to its disk. Replaying any prefix of them gives a state that it has been
// in.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "protocols/consensus/raft/messages.hpp"

namespace conclave {

/// The current term and the vote in it (etcd's HardState, without the commit index).
struct RaftStoredTerm : RecordOf<RaftStoredTerm> {
  static constexpr std::string_view kName = "raft_stored_term";
  std::uint64_t term = 0;
  AgentId voted_for = kNobody;
  static void fields(auto& self, auto& field) {
    field("term", self.term);
    field("voted_for", self.voted_for);
  }
};

/// An entry of the log. It replaces all entries from its index on.
struct RaftStoredEntry : RecordOf<RaftStoredEntry> {
  static constexpr std::string_view kName = "raft_stored_entry";
  std::uint64_t index = 0;
  RaftEntry entry;
  static void fields(auto& self, auto& field) {
    field("index", self.index);
    field("entry", self.entry);
  }
};

/// The state after the entry (last_index, last_term). It replaces the whole log.
struct RaftStoredSnapshot : RecordOf<RaftStoredSnapshot> {
  static constexpr std::string_view kName = "raft_stored_snapshot";
  std::uint64_t last_index = 0;
  std::uint64_t last_term = 0;
  ServiceStatePtr state;
  Filler application_state;
  /// The stage that is in force at `last_index`, if the group has a plan.
  std::optional<RaftStage> stage{};
  static void fields(auto& self, auto& field) {
    field("last_index", self.last_index);
    field("last_term", self.last_term);
    field("state", self.state);
    field("application_state", self.application_state);
    optional_part(field, "stage", self.stage);
  }
};

}  // namespace conclave
