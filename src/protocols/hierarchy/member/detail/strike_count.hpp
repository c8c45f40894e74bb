// A manager's count of how often each subordinate has kept a task too long.
#pragma once

#include <cstdint>
#include <map>

#include "core/ids.hpp"

namespace conclave {

class StrikeCount {
 public:
  /// Counts one task. Returns true if the subordinate has reached the limit, so that it is to be accused.
  bool add(AgentId subordinate) { return ++strikes_[subordinate] >= kStrikesMax; }
  void clear(AgentId subordinate) { strikes_.erase(subordinate); }

 private:
  static constexpr std::uint32_t kStrikesMax = 2;

  std::map<AgentId, std::uint32_t> strikes_;
};

}  // namespace conclave
