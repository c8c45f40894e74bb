// Stores units of work for a source that has no records of its own, and finds the open ones by a key.
#pragma once

#include <cstddef>
#include <deque>
#include <map>

#include "core/reporting.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

class KeyedUnits {
 public:
  using Key = WorkLog::Key;

  bool is_open(const Key& key) const { return open_.contains(key); }
  /// A former unit with this key stays unfinished.
  void start(const Key& key, const WorkUnit& unit) {
    open_[key] = units_.size();
    add(unit);
  }
  /// Has no effect unless the unit is open.
  void end(const Key& key, const EventPlace& event, bool completed) {
    const auto open = open_.extract(key);
    if (!open) return;

    Row& row = units_[open.mapped()];
    row.ended = event.time;
    row.end_event = event.number;
    row.ender = event.agent;
    row.state = completed ? WorkState::completed : WorkState::failed;
  }
  /// Stores a unit without a key, such as one that has ended already.
  void add(const WorkUnit& unit) {
    units_.push_back({unit.owner, unit.peer, unit.number, unit.part, unit.offered, unit.started, unit.ended,
                      unit.event.number, unit.end_event.number, unit.end_event.agent, unit.state,
                      unit.event.agent != kNobody});
  }

  /// Visits the units in the order of their starts.
  void each(const WorkAccount::Visit& visit) const {
    for (const Row& row : units_) {
      WorkUnit unit{row.owner, row.number, row.part, row.peer, row.offered, row.started, row.ended, row.state};
      if (row.has_event) unit.started_in(row.event);
      unit.ended_in(row.ender, row.end_event);
      visit(unit);
    }
  }

 private:
  /// A unit that has started, in less memory.
  struct Row {
    AgentId owner, peer;
    std::uint64_t number, part;
    Time offered, started, ended;
    std::uint64_t event, end_event;
    AgentId ender;
    WorkState state;
    bool has_event;
  };

  std::deque<Row> units_;
  std::map<Key, std::size_t> open_;
};

}  // namespace conclave
