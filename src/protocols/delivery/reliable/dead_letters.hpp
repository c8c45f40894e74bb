// The gaps that dead letters have left in the numbering of the ordering layer. A sender keeps them unless that layer
// skips gaps, because later messages must then never be delivered.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/delivery/gone_numbers.hpp"
#include "protocols/delivery/ordered/dag_envelope.hpp"
#include "protocols/delivery/positions.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {

class DeadLetters {
 public:
  /// The gap that this message leaves if it is given up; nothing if it has no place in an order.
  static std::optional<StoredRange> gap_of(AgentId to, const Record& body) {
    if (const auto* ordered = body.as<SequencedEnvelope>())
      return StoredRange{StoredSet::dead, to, ordered->lane, ordered->epoch, ordered->sequence, ordered->sequence + 1};
    if (const auto* ordered = body.as<DagEnvelope>())
      return StoredRange{StoredSet::dead, to, 0, ordered->epoch, ordered->sequence, ordered->sequence + 1};
    return std::nullopt;
  }

  void add(const StoredRange& gap) { gaps_[{gap.peer, gap.lane}].add(gap.first, gap.below); }

  /// True if the message is ordered directly after a gap. Indirect dependants follow once this one is a gap too.
  bool block(AgentId to, const Record& body) const {
    const auto* sequenced = body.as<SequencedEnvelope>();
    const auto lane = gaps_.find({to, sequenced ? sequenced->lane : 0});
    if (lane == gaps_.end()) return false;
    if (sequenced) return lane->second.lowest() < sequenced->sequence;
    const auto* dependent = body.as<DagEnvelope>();
    return dependent && dependent->required_among(lane->second) != 0;
  }

  /// Appends a DeliveryGap for each gap of this receiver.
  void list(AgentId to, std::vector<RecordPtr>& awaited) const {
    for (auto lane = gaps_.lower_bound({to, 0}); lane != gaps_.end() && lane->first.first == to; ++lane) {
      lane->second.each([&](std::uint64_t first, std::uint64_t below) {
        DeliveryGap gap;
        gap.lane = lane->first.second;
        gap.first = first;
        gap.below = below;
        awaited.push_back(share(std::move(gap)));
      });
    }
  }

 private:
  std::map<std::pair<AgentId, std::uint32_t>, GoneNumbers> gaps_;  ///< by receiver and lane; no entry is empty
};

}  // namespace conclave
