// The events of a protocol that orders a DAG of blocks. The report draws the DAG from them.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/digest.hpp"
#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// A replica has made its block of a round.
struct DagBlockMade : RecordOf<DagBlockMade> {
  static constexpr std::string_view kName = "dag_block_made";
  std::uint64_t round = 0;
  Digest digest;
  std::uint64_t requests = 0;
  /// The ranks of the authors of the block's parents in the previous round.
  std::vector<std::uint32_t> parents;
  /// The number of the block's parents in earlier rounds than that.
  std::uint64_t older_parents = 0;
  static void fields(auto& self, auto& field) {
    field("round", self.round);
    field("digest", self.digest);
    field("requests", self.requests);
    field("parents", self.parents);
    field("older_parents", self.older_parents);
  }
};

/// A replica has output the decision on a leader's slot.
struct DagLeaderDecided : RecordOf<DagLeaderDecided> {
  static constexpr std::string_view kName = "dag_leader_decided";
  std::uint64_t round = 0;
  std::uint64_t sequence = 0;
  AgentId leader = kNobody;
  /// True if the leader's block is committed, and false if the slot is skipped.
  bool committed = false;
  /// True if the direct rule has decided the slot, and false if a later leader has.
  bool direct = false;
  /// The number of blocks that the commit has ordered.
  std::uint64_t blocks = 0;
  static void fields(auto& self, auto& field) {
    field("round", self.round);
    field("sequence", self.sequence);
    field("leader", self.leader);
    field("committed", self.committed);
    field("direct", self.direct);
    field("blocks", self.blocks);
  }
};

/// A replica has received a second block of one author and round.
struct DagEquivocationSeen : RecordOf<DagEquivocationSeen> {
  static constexpr std::string_view kName = "dag_equivocation_seen";
  std::uint64_t round = 0;
  AgentId author = kNobody;
  static void fields(auto& self, auto& field) {
    field("round", self.round);
    field("author", self.author);
  }
};

}  // namespace conclave
