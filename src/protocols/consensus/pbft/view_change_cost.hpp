// Estimates how long the parts of a view change take on the fault-free network, given the size of a VIEW-CHANGE.
//
// `extend_view_timeout` needs this estimate, because no fixed timeout suits both an empty and a full log.
#pragma once

#include <cstdint>
#include <vector>

#include "core/estimate.hpp"
#include "protocols/consensus/pbft/messages.hpp"

namespace conclave {

struct PbftViewChangeCost {
  /// The size and the signatures of one VIEW-CHANGE.
  MessageEstimate change;
  /// The number of slots for which that VIEW-CHANGE holds a certificate.
  std::uint64_t slots = 0;

  /// The cost of this view change, which must be valid.
  static PbftViewChangeCost of(const PbftViewChange& change);
  /// The cost of the largest of these valid view changes.
  static PbftViewChangeCost of(const std::vector<PbftViewChangePtr>& changes);
  /// The cost of a view change with `slots` certificates of this many signatures each.
  static PbftViewChangeCost predicted(std::uint64_t slots, std::uint64_t signatures, std::uint32_t replicas);

  /// Every replica sends its VIEW-CHANGE to all and verifies those of the others.
  Duration exchange(const PathEstimate& peers) const;
  /// The primary sends NEW-VIEW to all, who verify it. A short one includes a fetch of missing view changes.
  Duration new_view(const PathEstimate& peers, std::uint32_t quorum, bool shortened) const;
  /// All replicas prepare and commit the slots again.
  Duration repeated_votes(const PathEstimate& peers) const;
};

}  // namespace conclave
