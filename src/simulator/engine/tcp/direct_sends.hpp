// The thin messages that an agent has sent past its connections, while they are in flight.
//
// A thin message (connection.hpp) leaves at once, changes no window, and is acknowledged at a time that its sender can
// compute. Unless a link fault selects it, it can therefore take the path of the message model, where a broadcast is
// one object, and all-to-all voting needs no memory for each pair. A connection that is needed later takes its share of
// this log over, and is then in the state that it would have had all along.
//
// A copy that queues at core links travels as a burst, but also needs no connection and no acknowledgement: the last of
// these links enters the time of the acknowledgement here. The copies of a broadcast can share one object even then
// (segment_batch.hpp).
//
// This path needs `queue: fifo`, and direct_path.cpp has the other conditions.
//
// This is only an optimisation: tests/unit/runs/tcp_paths_test.cpp requires the same fingerprint and metrics without
// it. With a separate approximation for small messages, a run would differ from its baseline as soon as it had any
// fault, even one that never acts. On both paths, the acknowledgement of a thin burst ignores the queue at the
// receiver's link, and only a sample of thin messages is reported as read.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/assert.hpp"
#include "core/outbox.hpp"
#include "simulator/engine/agents/agent.hpp"
#include "simulator/engine/departure.hpp"

namespace conclave {

class DirectSends {
 public:
  /// Each send searches the log. While it has so many entries, messages use their connections.
  static constexpr std::size_t kEntriesMax = 128;

  /// Copies of one message for its receivers from `first` to `last`. Unless they are `listed`, all of them have left
  /// back to back.
  struct Copies {
    Recipients to;
    AgentId first;
    AgentId last;
    std::uint64_t number;   ///< the number of the message
    std::uint64_t payload;  ///< the payload in bytes
    Time head;              ///< when the first segment of the first copy has left
    Duration turn;          ///< the time between two copies
    Time acknowledged;      ///< no copy is in flight from this time on, unless some are `unknown`
    /// The time of each copy's acknowledgement: kNever while it is unknown, and the start of the run for a copy that is
    /// not in this log.
    std::vector<Time> listed{};
    std::uint32_t unknown = 0;

    bool in_flight(Time now) const { return acknowledged > now || unknown > 0; }
  };

  bool full() const { return log_.size() >= kEntriesMax; }
  void forget_acknowledged(Time now) {
    while (!log_.empty() && !log_.front().in_flight(now)) log_.drop(1);
  }
  void add(Copies copies) { log_.push(std::move(copies)); }
  /// The latest entry. Requires one.
  Copies& latest() { return log_.back(); }

  /// Adds a listed copy. Requires that the copies of one message come in the order of their receivers.
  void list(const Departure& message, std::uint64_t payload, AgentId to, Time acknowledged) {
    if (log_.empty() || latest().number != message.id.number) {
      add({message.to, to, to, message.id.number, payload, {}, {}, {}});
      latest().listed.reserve(message.to.count(message.id.from));
    }

    Copies& copies = latest();
    copies.last = to;
    copies.listed.resize(position_of(copies, message.id.from, to));
    copies.listed.push_back(acknowledged);
    if (acknowledged == kNever)
      copies.unknown++;
    else
      copies.acknowledged = std::max(copies.acknowledged, acknowledged);
  }
  /// Requires a listed copy whose time is unknown.
  void set_acknowledged(AgentId sender, std::uint64_t number, AgentId to, Time acknowledged) {
    std::size_t end = log_.size();
    while (end > 0 && log_[end - 1].number != number) end--;
    CONCLAVE_ASSERT(end > 0);

    Copies& copies = log_[end - 1];
    copies.listed[position_of(copies, sender, to)] = acknowledged;
    copies.unknown--;
    copies.acknowledged = std::max(copies.acknowledged, acknowledged);
  }

  template <class Visit>
  void each(Visit&& visit) const {
    log_.each(visit);
  }
  /// Calls visit(copies, time of the acknowledgement) for each message in flight to this peer, oldest first.
  template <class Visit>
  void each_in_flight(AgentId sender, AgentId peer, Duration round_trip, Time now, Visit&& visit) const {
    log_.each([&](const Copies& copies) {
      if (peer < copies.first || peer > copies.last || !copies.in_flight(now)) return;
      const auto ahead = copies_ahead(copies, sender, peer);
      if (!ahead) return;
      const Time acknowledged = copies.listed.empty() ? copies.head + *ahead * copies.turn + round_trip
                                                      : copies.listed[static_cast<std::size_t>(*ahead)];
      if (acknowledged > now) visit(copies, acknowledged);
    });
  }

 private:
  /// Returns the number of copies that leave before the peer's, or nothing if the peer gets no copy. Requires a peer
  /// between `first` and `last`.
  [[gnu::always_inline]] static std::optional<std::int64_t> copies_ahead(const Copies& copies, AgentId sender,
                                                                         AgentId peer) {
    const bool passes_sender = copies.first < sender && sender < peer;
    const auto& list = copies.to.as_list();
    if (!list) return std::int64_t{index(peer)} - index(copies.first) - (passes_sender ? 1 : 0);

    const auto found = std::ranges::lower_bound(*list, peer);
    if (*found != peer) return std::nullopt;
    const bool skipped = passes_sender && std::ranges::binary_search(*list, sender);
    return found - std::ranges::lower_bound(*list, copies.first) - (skipped ? 1 : 0);
  }
  static std::size_t position_of(const Copies& copies, AgentId sender, AgentId receiver) {
    return static_cast<std::size_t>(copies_ahead(copies, sender, receiver).value());
  }

  Fifo<Copies> log_;
};

}  // namespace conclave
