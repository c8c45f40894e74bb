// Stores units of work for a source that has no records of its own, and finds the open ones by a key.
#pragma once

#include <cstddef>
#include <deque>
#include <tuple>

#include "core/containers/flat_map.hpp"
#include "core/reporting.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

class KeyedUnits {
 public:
  using Key = WorkLog::Key;

  bool is_open(const Key& key) const { return open_.find(key) != nullptr; }
  /// A former unit with this key stays unfinished.
  void start(const Key& key, const WorkUnit& unit) {
    open_[key] = units_.size();
    add(unit);
  }
  /// Has no effect unless the unit is open.
  void end(const Key& key, const EventPlace& event, bool completed) {
    const std::size_t* position = open_.find(key);
    if (!position) return;

    Row& row = units_[*position];
    open_.erase(key);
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
    // Each figure of the results is one pass, which takes half of the time if it initialises no unit.
    WorkUnit unit;
    for (const Row& row : units_) {
      unit.owner = row.owner;
      unit.number = row.number;
      unit.part = row.part;
      unit.peer = row.peer;
      unit.offered = row.offered;
      unit.started = row.started;
      unit.ended = row.ended;
      unit.state = row.state;

      unit.event = {};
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
  FlatMap<std::tuple_size_v<Key>, std::size_t> open_;
};

}  // namespace conclave
