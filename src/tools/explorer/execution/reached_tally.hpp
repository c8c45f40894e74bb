// Counts the code and the kinds of records that the executions of a search have reached. It needs no knowledge of the
// protocol.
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
    std::uint64_t executions = 0;  ///< the executions that reached it
    std::uint64_t count = 0;       ///< the total over those executions
    bool is_counter = false;
    auto members() { return std::tie(name, executions, count, is_counter); }
  };
  std::vector<Entry> all;  ///< sorted by name

  void add_execution(const std::vector<ReachedCode>& reached) {
    for (const ReachedCode& code : reached) merge({code.name, code.count > 0 ? 1U : 0U, code.count, code.is_counter});
  }
  void merge(const Entry& entry) {
    const auto known = std::ranges::lower_bound(all, entry.name, {}, &Entry::name);
    if (known == all.end() || known->name != entry.name) {
      all.insert(known, entry);
      return;
    }
    known->executions += entry.executions;
    known->count += entry.count;
  }
  auto members() { return std::tie(all); }
};

}  // namespace conclave
