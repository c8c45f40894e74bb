// What the executions of a search have reached, for protocols that the search knows nothing about.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "core/reporting.hpp"

namespace conclave {

struct ReachedTally {
  struct Entry {
    std::string name;
    std::uint64_t executions = 0;  ///< in which it was reached
    std::uint64_t count = 0;       ///< in all of them
    bool is_counter = false;
    auto members() { return std::tie(name, executions, count, is_counter); }
  };
  std::vector<Entry> all;  ///< by name

  void add_execution(const std::vector<ReachedCode>& reached) {
    for (const ReachedCode& code : reached) merge({code.name, code.count > 0 ? 1U : 0U, code.count, code.is_counter});
  }
  void merge(const Entry& entry) {
    const auto known = std::ranges::lower_bound(all, entry.name, {}, &Entry::name);
    if (known == all.end() || known->name != entry.name) return static_cast<void>(all.insert(known, entry));
    known->executions += entry.executions;
    known->count += entry.count;
  }
  auto members() { return std::tie(all); }
};

}  // namespace conclave
