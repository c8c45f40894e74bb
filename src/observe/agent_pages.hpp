// A value for some agents, such as the bidders of one auction.
#pragma once

#include <array>
#include <cstdint>
#include <map>

#include "core/ids.hpp"

namespace conclave {

/// Consecutive agents share a page, so a group takes few allocations. Unlike an AgentTable, it takes no memory for
/// the rest of the roster. An agent that has not been written has the default value.
template <class Value>
class AgentPages {
 public:
  Value& operator[](AgentId id) { return pages_[index(id) / kPageAgents][index(id) % kPageAgents]; }
  Value get(AgentId id) const {
    const auto page = pages_.find(index(id) / kPageAgents);
    return page == pages_.end() ? Value() : page->second[index(id) % kPageAgents];
  }

 private:
  static constexpr std::uint32_t kPageAgents = 32;
  std::map<std::uint32_t, std::array<Value, kPageAgents>> pages_;
};

}  // namespace conclave
