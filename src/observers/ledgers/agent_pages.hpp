// A value for some agents, such as the bidders of one auction.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "core/ids.hpp"

namespace conclave {

/// Consecutive agents share a page, so a group takes few allocations. Unlike an AgentTable, it takes only a pointer for
/// each page of the rest of the roster. An agent that has not been written has the default value.
template <class Value>
class AgentPages {
 public:
  [[gnu::always_inline]] Value& operator[](AgentId id) {
    const std::uint32_t page = index(id) / kPageAgents;
    return (page < near_.size() && near_[page] ? *near_[page] : page_at(page))[index(id) % kPageAgents];
  }
  [[gnu::always_inline]] Value get(AgentId id) const {
    const std::uint32_t page = index(id) / kPageAgents;
    if (page < near_.size()) return near_[page] ? (*near_[page])[index(id) % kPageAgents] : Value();
    const auto found = far_.find(page);
    return found == far_.end() ? Value() : found->second[index(id) % kPageAgents];
  }

 private:
  static constexpr std::uint32_t kPageAgents = 32, kNearPages = 512;
  using Page = std::array<Value, kPageAgents>;

  Page& page_at(std::uint32_t page) {
    if (page >= kNearPages) return far_[page];
    if (page >= near_.size()) near_.resize(page + 1);
    return *(near_[page] = std::make_unique<Page>());
  }

  std::vector<std::unique_ptr<Page>> near_;
  std::map<std::uint32_t, Page> far_;
};

}  // namespace conclave
