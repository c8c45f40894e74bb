// The slots of a DAG protocol, by their first honest decision: a leader is committed or skipped, directly or through a
// later leader.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <string>

#include "words/consensus/dag_events.hpp"

namespace conclave {

class LeaderSlots {
 public:
  /// `group` is the first agent of the replica's group. Replicas decide their slots in order.
  void add(AgentId group, const DagLeaderDecided& decided) {
    std::uint64_t& highest = highest_[group];
    if (decided.sequence <= highest) return;
    highest = decided.sequence;

    Count& count = decided.committed ? committed_ : skipped_;
    std::uint64_t& slots = decided.direct ? count.direct : count.indirect;
    slots++;
  }

  bool empty() const { return highest_.empty(); }
  nlohmann::ordered_json value() const { return {{"committed", committed_.value()}, {"skipped", skipped_.value()}}; }
  std::string summary() const { return committed_.summary("committed") + ", " + skipped_.summary("skipped"); }

 private:
  struct Count {
    std::uint64_t direct = 0, indirect = 0;

    nlohmann::ordered_json value() const {
      return {{"total", direct + indirect}, {"direct", direct}, {"indirect", indirect}};
    }
    std::string summary(std::string_view verb) const {
      if (direct + indirect == 0) return fmt::format("0 {}", verb);
      return fmt::format("{} {} ({} directly, {} indirectly)", direct + indirect, verb, direct, indirect);
    }
  };

  std::map<AgentId, std::uint64_t> highest_;
  Count committed_, skipped_;
};

}  // namespace conclave
