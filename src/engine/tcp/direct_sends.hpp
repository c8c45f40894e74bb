// The thin messages that an agent has sent past its connections, while they are in flight.
//
// A thin message (connection.hpp) leaves at once, changes no window, and is acknowledged at a time that its sender can
// compute. On a network without faults, it can therefore take the path of the message model, where a broadcast is one
// object, and all-to-all voting needs no memory for each pair. A connection that is needed later takes its share of
// this log over, and is then in the state that it would have had all along.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "core/outbox.hpp"
#include "engine/agent.hpp"

namespace conclave {

class DirectSends {
 public:
  /// Each send searches the log. While it has so many entries, messages use their connections.
  static constexpr std::size_t kEntriesMax = 128;

  /// Copies of one message that have left back to back: those for its receivers from `first` to `last`.
  struct Copies {
    Recipients to;
    AgentId first;
    AgentId last;
    std::uint64_t number;   ///< of the message
    std::uint64_t payload;  ///< bytes
    Time head;              ///< when the first segment of the first copy has left
    Duration turn;          ///< between two copies
    Time acknowledged;      ///< no copy is in flight from then on
  };

  bool full() const { return log_.size() >= kEntriesMax; }
  void forget_acknowledged(Time now) {
    while (!log_.empty() && log_.front().acknowledged <= now) log_.drop(1);
  }
  void add(Copies copies) { log_.push(std::move(copies)); }
  /// The latest entry. Requires one.
  Copies& latest() { return log_.back(); }

  template <class Visit>
  void each(Visit&& visit) const {
    log_.each(visit);
  }
  /// Calls visit(copies, head) for each message to this peer, oldest first, with the `head` of the peer's copy.
  template <class Visit>
  void each_to(AgentId sender, AgentId peer, Visit&& visit) const {
    log_.each([&](const Copies& copies) {
      if (peer < copies.first || peer > copies.last) return;
      if (const auto ahead = copies_ahead(copies, sender, peer)) visit(copies, copies.head + *ahead * copies.turn);
    });
  }

 private:
  /// Nothing if the peer gets no copy. Requires that it is between `first` and `last`.
  static std::optional<std::int64_t> copies_ahead(const Copies& copies, AgentId sender, AgentId peer) {
    const bool passes_sender = copies.first < sender && sender < peer;
    const auto& list = copies.to.as_list();
    if (!list) return std::int64_t{index(peer)} - index(copies.first) - (passes_sender ? 1 : 0);
    const auto found = std::ranges::lower_bound(*list, peer);
    if (*found != peer) return std::nullopt;
    const bool skipped = passes_sender && std::ranges::binary_search(*list, sender);
    return found - std::ranges::lower_bound(*list, copies.first) - (skipped ? 1 : 0);
  }

  Fifo<Copies> log_;
};

}  // namespace conclave
