// Stores units of work for a source that has no records of its own, and finds the open ones by a key.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <tuple>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/containers/flat_map.hpp"
#include "core/reporting.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

class KeyedUnits {
 public:
  using Key = WorkLog::Key;

  bool is_open(const Key& key) const {
    const OpenPage* page = open_.find(page_of(key));
    return page != nullptr && (*page)[place_of(key)] != 0;
  }
  /// A former unit with this key stays unfinished.
  void start(const Key& key, const WorkUnit& unit) {
    add(unit);
    CONCLAVE_ASSERT(size_ <= UINT32_MAX);
    open_[page_of(key)][place_of(key)] = static_cast<std::uint32_t>(size_);
  }
  /// Has no effect unless the unit is open.
  void end(const Key& key, const EventPlace& event, bool completed) {
    OpenPage* page = open_.find(page_of(key));
    if (!page || (*page)[place_of(key)] == 0) return;

    const std::size_t position = std::exchange((*page)[place_of(key)], 0) - 1;
    // NOLINTNEXTLINE(readability-container-size-empty): an array is never empty, so this compares its places with 0.
    if (*page == OpenPage()) open_.erase(page_of(key));

    Row& row = blocks_[position / kBlockRows][position % kBlockRows];
    row.ended = event.time;
    row.end_event = event.number;
    row.ender = event.agent;
    row.state = completed ? WorkState::completed : WorkState::failed;
  }
  /// Stores a unit without a key, such as one that has ended already.
  void add(const WorkUnit& unit) {
    if (size_++ % kBlockRows == 0) blocks_.emplace_back();
    blocks_.back().push_back({unit.owner, unit.peer, unit.number, unit.part, unit.offered, unit.started, unit.ended,
                              unit.event.number, unit.end_event.number, unit.end_event.agent, unit.state,
                              unit.event.agent != kNobody});
  }

  /// Visits the units in the order of their starts.
  void each(const WorkAccount::Visit& visit) const {
    // Each figure of the results is one pass, which takes half of the time if it initialises no unit.
    WorkUnit unit;
    for (const std::vector<Row>& block : blocks_)
      for (const Row& row : block) {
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

  /// A pass over the small blocks of a deque would wait for the memory at each of them.
  static constexpr std::size_t kBlockRows = 4096;

  /// The positions, from 1, of the open units whose keys differ only in the last bits of their second word. Units
  /// mostly start and end in the order of their numbers, so a large backlog misses the cache only once for each page.
  static constexpr std::size_t kPageUnits = 8;
  using OpenPage = std::array<std::uint32_t, kPageUnits>;
  static Key page_of(Key key) {
    key[1] /= kPageUnits;
    return key;
  }
  static std::size_t place_of(const Key& key) { return key[1] % kPageUnits; }

  std::vector<std::vector<Row>> blocks_;
  std::size_t size_ = 0;
  FlatMap<std::tuple_size_v<Key>, OpenPage> open_;
};

}  // namespace conclave
