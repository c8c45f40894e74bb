// A broadcast of one thin segment whose copies cross core links, as one object.
//
// Each copy takes its own turn at every link, at the time and in the order of a bypassing burst (direct_sends.hpp). So
// a batch changes no result. But it has no event and no allocation for each copy, and it reaches its receivers as a
// broadcast, whose votes they count together.
//
// Only the windowed executor uses batches, which leaves the exact one as their reference.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "simulator/engine/tcp/burst.hpp"

namespace conclave {

struct SegmentBatch {
  struct Copy {
    Time head;        ///< When the copy reaches its next link, on the clock of the core links.
    Duration queued;  ///< How long it has waited at core links so far.
    AgentId to;
    std::uint32_t serial;  ///< As a burst, the copy would have the batch's `number` plus this.
  };
  /// The copies for one zone. They take the same links, and keep their order.
  struct Route {
    std::span<const CoreHop> hops;  ///< It is empty if the copies meet no core link.
    Duration ahead;                 ///< The latency from the last hop to the receivers' access links.
    std::vector<Copy> copies;
  };

  CopyId id;
  AgentRange to;  ///< All receivers of the broadcast, including those whose copies travel as bursts.
  std::uint64_t bytes = 0;
  RecordPtr body;
  Time first_leaves;
  Duration turn{};  ///< The time for which each copy occupies the sender's link.
  std::uint64_t number = 0;
  std::vector<Route> routes{};
};

}  // namespace conclave
