// Stores units of work for a source that has no records of its own, and finds the open ones by a key.
#pragma once

#include <cstddef>
#include <deque>
#include <map>

#include "core/reporting.hpp"
#include "observe/work_account.hpp"

namespace conclave {

class KeyedUnits {
 public:
  using Key = WorkLog::Key;

  bool is_open(const Key& key) const { return open_.contains(key); }
  /// A former unit with this key stays unfinished.
  void start(const Key& key, const WorkUnit& unit) {
    open_[key] = units_.size();
    units_.push_back(unit);
  }
  /// Has no effect unless the unit is open.
  void end(const Key& key, Time at, bool completed) {
    if (const auto open = open_.extract(key)) units_[open.mapped()].end(at, completed);
  }
  /// For a unit that has ended already.
  void add(const WorkUnit& unit) { units_.push_back(unit); }

  /// In the order of their starts.
  void each(const WorkAccount::Visit& visit) const {
    for (const WorkUnit& unit : units_) visit(unit);
  }

 private:
  std::deque<WorkUnit> units_;
  std::map<Key, std::size_t> open_;
};

}  // namespace conclave
