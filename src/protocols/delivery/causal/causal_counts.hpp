// How many messages each has sent to whom, in the knowledge of somebody: what the layer `causal` goes by.
//
// Messages are counted in streams. A stream is all that one agent sends to one receiver alone, or all that it sends at
// once to one range of receivers: who gets one message of a range's stream gets them all.
//
// Who has lost its memory does not know how many messages it has sent. It begins its numbers after the time of its
// start in nanoseconds, which is more than it can have sent before, and tells that time with its counts: as the count
// of a stream to nobody. So whoever hears of its new life stops waiting for what was lost with the old one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "core/ids.hpp"

namespace conclave {

/// Names a stream: the first receiver, how many there are, the sender.
using CausalStream = std::tuple<AgentId, std::uint32_t, AgentId>;

struct CausalCount {
  AgentId to = kNobody;
  std::uint32_t receivers = 0;
  AgentId from = kNobody;
  std::uint64_t count = 0;
  static void fields(auto& self, auto& field) {
    field("to", self.to);
    field("receivers", self.receivers);
    field("from", self.from);
    field("count", self.count);
  }
  CausalStream stream() const { return {to, receivers, from}; }
  bool reaches(AgentId id) const { return from != id && AgentRange{to, receivers}.contains(id); }
};

/// In the order of their streams, each stream once.
using CausalCounts = std::vector<CausalCount>;

/// Of counts in that order; 0 if the stream is not among them.
std::uint64_t count_of(const CausalCounts& counts, const CausalStream& stream);
/// Stands for the streams of counts, whatever they have counted; 0 if they are not in order.
std::uint64_t shape_of(const CausalCounts& counts);

/// What a message has to wait for: a number of a stream, and all before it.
struct CausalNeed {
  CausalStream stream;
  std::uint64_t number = 0;
};

/// Where a message stands in its own stream, and what it waits for.
struct CausalPlace {
  std::uint64_t number = 0;
  std::uint64_t expected = 0;
  std::optional<CausalNeed> missing{};
};

class CausalKnowledge {
 public:
  explicit CausalKnowledge(AgentId self) : self_(self) {}

  /// All that this agent knows to have been sent. It belongs into each of its messages.
  const CausalCounts& sent() const { return sent_; }
  /// The last number of a stream to this agent that it was handed or does not wait for.
  std::uint64_t had(const CausalStream& stream) const;

  /// Counts a message of this agent; the first of a stream has number `base` + 1.
  void send(const CausalStream& stream, std::uint64_t base);
  /// Judges a message of the stream `own` by its counts, of which `shape` is the shape.
  CausalPlace judge(const CausalCounts& counts, std::uint64_t shape, const CausalStream& own) const;
  /// Everything up to that number has been handed over, or will never come.
  void pass(const CausalStream& stream, std::uint64_t number);
  /// The same. Unless `counted`, the stream is one of unicasts to this agent and is not added to sent().
  void pass(const CausalStream& stream, std::uint64_t number, bool counted);
  /// When the latest known life of an agent began.
  std::uint64_t life(AgentId id) const { return count_of(sent_, life_of(id)); }
  /// Learns what the sender of a message knew.
  void learn(const CausalCounts& counts, std::uint64_t shape);
  /// An agent has begun a life at that time; true if that is news.
  bool meet(AgentId id, std::uint64_t life);
  /// The same for all lives of which a message tells.
  bool meet_all(const CausalCounts& counts);

 private:
  static CausalStream life_of(AgentId id) { return {kNobody, 0, id}; }
  std::uint64_t had_outside(const CausalStream& stream) const;
  std::size_t find(const CausalStream& stream) const;
  std::size_t place(const CausalStream& stream);
  void extend(const CausalCounts& counts);
  std::uint64_t at_first(const CausalCount& count) const;

  AgentId self_;
  CausalCounts sent_;
  std::vector<std::uint64_t>
      had_;  ///< by position in sent_; of streams that do not reach this agent more than any count
  std::map<AgentId, std::uint64_t> uncounted_;  ///< what is had of unicast streams outside sent_, by sender
  std::uint64_t shape_ = shape_of({});
};

}  // namespace conclave
