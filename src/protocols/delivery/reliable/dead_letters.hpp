// The gaps that dead letters have left in the numbering of the ordering layer. A sender keeps them unless that layer
// skips gaps, because later messages must then never be delivered.
//
// A gap outlasts the state of the receiver. Under `hold`, the sender retransmits each held message once per `cap`, and
// `conservation` counts it. Under `give_up`, the sender cannot know whether the dead letter has arrived, so it gives up
// the later messages anyway, and its protocol is told of each. The order's checker fails a delivery past a gap, except
// under `skip`, where its verdict counts them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/delivery/gone_numbers.hpp"
#include "protocols/delivery/positions.hpp"
#include "words/delivery/ordering_facts.hpp"

namespace conclave {

class DeadLetters {
 public:
  /// The gap that this message leaves if it is given up; nothing if it has no place in an order.
  static std::optional<StoredRange> gap_of(AgentId to, const Record& body) {
    const OrderingFacts::Place place = ordering_facts(body).place;
    if (place.sequence == 0) return std::nullopt;
    return StoredRange{StoredSet::dead, to, place.lane, place.epoch, place.sequence, place.sequence + 1};
  }

  void add(const StoredRange& gap) { gaps_[{gap.peer, gap.lane}].add(gap.first, gap.below); }

  /// True if the message is ordered directly after a gap. Indirect dependants follow once this one is a gap too.
  bool block(AgentId to, const Record& body) const {
    const OrderingFacts::Place place = ordering_facts(body).place;
    const auto lane = gaps_.find({to, place.lane});
    if (place.sequence == 0 || lane == gaps_.end()) return false;
    const auto is_dead = [&lane](std::uint64_t number) { return lane->second.contains(number); };
    return lane->second.lowest() <= place.requires_up_to || std::ranges::any_of(place.requires_also, is_dead);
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
  /// The dead numbers of each receiver and lane. No entry is empty.
  std::map<std::pair<AgentId, std::uint32_t>, GoneNumbers> gaps_;
};

}  // namespace conclave
