// Broadcasts in flight, kept so that each receiver can find in a moment which of them reach it in a given window.
//
// A lane holds the broadcasts of one kind and size to one group. Nothing is stored per receiver: when the copy for
// agent d arrives is computed from the sender's head start and d's rank. Sorted by head start, the broadcasts that can
// reach d in a window are neighbours.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/record.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

/// A broadcast that has left its sender, one object however many receive it. Each receiver reads it once, in the order
/// of time, which is none in memory: so it is one cache line.
struct alignas(64) Broadcast {
  CopyId id;
  AgentRange to;
  std::uint64_t bytes = 0;
  Time first_leaves;  ///< when the sender's link begins with the first copy
  RecordPtr body;
};
static_assert(sizeof(Broadcast) == 64);

/// What matters of it to a receiver's link, and to those who do no more than count it: half as much, never in two cache
/// lines.
struct alignas(32) Notice {
  Time departed;
  std::uint64_t number = 0;
  std::uint64_t bytes = 0;
  AgentId from{};
  std::uint32_t tally = 0;  ///< what it is a vote for, as its receivers say (core/absorber.hpp); 0 if they do not

  static Notice of(const Broadcast& whole) { return {whole.id.departed, whole.id.number, whole.bytes, whole.id.from}; }
  CopyId id() const { return {from, 0, number, departed}; }
};
static_assert(sizeof(Notice) == 32);

struct Lane {
  struct Entry {
    std::int64_t head;        ///< ns: when the first copy's first bit has crossed the sender's link
    std::uint32_t from;       ///< the sender
    std::uint32_t host;       ///< and its host
    std::uint32_t broadcast;  ///< slot of the broadcast
    std::uint64_t identity;   ///< of the message (core/link_rule.hpp)
    Time departed;            ///< when the step that sent it was done
  };

  AgentRange to;
  RecordPtr sample;  ///< all messages of the lane have its kind, and so do those that they enclose
  std::uint64_t bytes = 0;
  Duration serialisation{};    ///< of one copy on the sender's link
  std::vector<Entry> entries;  ///< ascending by head
  // Bounds on what comes after the head, over all receivers: when an entry can arrive at the earliest and at the
  // latest.
  Duration soonest{};
  Duration latest{};

  /// The receivers that a broadcast may reach from `begins` until before `ends`. Copies leave one after the other, so
  /// of a leader's many followers that is a few at a time. Up to `mates_max` of those before a receiver take no turn.
  AgentRange reached(Time begins, Time ends, std::int64_t mates_max) const {
    if (entries.empty()) return {};
    const Duration until_end = ends - Time(Duration(entries.front().head) + soonest);
    if (until_end <= Duration::zero()) return {};
    if (serialisation == Duration::zero()) return to;
    const Duration until_last = Time(Duration(entries.back().head) + latest) - begins;
    const std::int64_t count = to.count;
    const std::int64_t end = std::min(count, until_end / serialisation + mates_max);
    const std::int64_t first = std::clamp<std::int64_t>(count - until_last / serialisation, 0, end);
    return {agent(index(to.first) + first), static_cast<std::uint32_t>(end - first)};
  }
};

}  // namespace conclave
