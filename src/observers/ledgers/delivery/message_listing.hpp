// A copy of one listing of messages. The results list them many times, and reading this copy takes a fraction of the
// time of unpacking the CopyBook again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "observers/ledgers/work_account.hpp"

namespace conclave {

class MessageListing {
 public:
  static constexpr std::size_t kUnitsMax = 1 << 19;

  /// A longer listing would take over 24 MiB, and an unfinished unit takes several times the room of a completed one.
  static bool is_worth_its_memory(std::size_t units, std::size_t unfinished) {
    return units <= kUnitsMax && unfinished <= units / 16;
  }

  explicit MessageListing(std::size_t expected_units) { received_.reserve(expected_units); }

  /// Requires that a completed unit has only its names and its three times.
  void add(const WorkUnit& unit) {
    if (unit.state == WorkState::completed) {
      received_.push_back({unit.owner, unit.peer, unit.number, unit.part, unit.offered, unit.started, unit.ended});
    } else {
      others_.emplace_back(received_.size(), unit);
    }
  }

  /// Visits the units in the order in which they were added.
  void each(const WorkAccount::Visit& visit) const {
    std::size_t next = 0;
    for (const auto& [received_before, unit] : others_) {
      each_received(next, received_before, visit);
      next = received_before;
      visit(unit);
    }
    each_received(next, received_.size(), visit);
  }

 private:
  struct Received {
    AgentId owner, peer;
    std::uint64_t number, part;
    Time offered, started, ended;
  };

  void each_received(std::size_t first, std::size_t after, const WorkAccount::Visit& visit) const {
    WorkUnit unit{.state = WorkState::completed};
    for (std::size_t at = first; at < after; at++) {
      const Received& copy = received_[at];
      unit.owner = copy.owner;
      unit.peer = copy.peer;
      unit.number = copy.number;
      unit.part = copy.part;
      unit.offered = copy.offered;
      unit.started = copy.started;
      unit.ended = copy.ended;
      visit(unit);
    }
  }

  std::vector<Received> received_;
  /// Each has the number of completed units that precede it.
  std::vector<std::pair<std::size_t, WorkUnit>> others_;
};

}  // namespace conclave
