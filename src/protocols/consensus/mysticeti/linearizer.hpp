// The total order of Mysticeti's blocks: each committed leader orders its history, as far as no earlier one has.
//
// A leader orders blocks back to its horizon, which lies `gc_depth` rounds before its own round. So a validator that
// starts from a snapshot can compute the horizon without any history. The horizon could instead follow the last
// committed leader, or snapshots could list the ordered blocks, but either would need a snapshot format of its own.
//
// The horizon threatens distant validators, because a nearby quorum makes many rounds while their blocks travel. The
// default `gc_depth` allows for that.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocols/consensus/mysticeti/dag.hpp"

namespace conclave {

/// The last round that a leader of this round leaves out of its history. It depends on nothing but the round, so all
/// validators order the same blocks, whenever they have received them.
inline std::uint64_t last_collected_round(std::uint64_t leader_round, std::uint32_t gc_depth) {
  return leader_round - std::min<std::uint64_t>(leader_round, gc_depth);
}

/// Marks the unordered blocks in the leader's history as ordered, and returns them by round, author and digest.
/// Requires that the DAG has collected exactly the rounds that this leader leaves out.
inline std::vector<MysticetiBlockPtr> linearize(MysticetiDag& dag, const MysticetiRef& leader) {
  std::vector<MysticetiBlockPtr> blocks;
  if (leader.round <= dag.collected()) return blocks;
  if (const MysticetiDag::Vertex* vertex = dag.mark_ordered(leader)) blocks.push_back(vertex->block);
  for (std::size_t next = 0; next < blocks.size(); next++) dag.mark_parents_ordered(*blocks[next], blocks);
  std::ranges::sort(blocks, [](const MysticetiBlockPtr& one, const MysticetiBlockPtr& other) {
    if (one->round != other->round) return one->round < other->round;
    return one->author != other->author ? one->author < other->author : one->ref() < other->ref();
  });
  return blocks;
}

}  // namespace conclave
