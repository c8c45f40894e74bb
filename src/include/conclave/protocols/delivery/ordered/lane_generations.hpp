// The records by which `fifo` and `per_key` free settled lanes. sequenced_freeing.cpp describes the protocol.
// Lane 0, which has the messages without a conversation or key, is never freed and appears in none of them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/ids.hpp"
#include "core/record.hpp"
#include "words/delivery/ordering_facts.hpp"

namespace conclave {

/// A lane that begins in generation g numbers its messages from g * kGenerationSpan + 1.
inline constexpr std::uint64_t kGenerationSpan = 1'000'000'000'000;

constexpr std::uint64_t generation_of(std::uint64_t sequence) {
  return sequence / kGenerationSpan;
}
constexpr std::uint64_t first_number_of(std::uint64_t generation) {
  return generation * kGenerationSpan + 1;
}

/// The sender has freed all its lanes to this receiver that began before `generation`, except those in `open`.
struct SequencedRelease : RecordOf<SequencedRelease> {
  static constexpr std::string_view kName = "sequenced_release";
  struct OpenLane {
    std::uint32_t lane = 0;
    std::uint64_t generation = 0;
    static void fields(auto& self, auto& field) {
      field("lane", self.lane);
      field("generation", self.generation);
    }
  };
  std::uint64_t epoch = 0;
  std::uint64_t generation = 0;
  std::vector<OpenLane> open;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("generation", self.generation);
    field("open", self.open);
  }
  void describe_ordering(OrderingFacts& facts) const { facts.is_declaration = true; }
};

/// A sender's lanes to each receiver, and the generation in which new ones begin.
class SentLanes {
 public:
  /// So many new lanes to one receiver share the cost of a release.
  static constexpr std::size_t kLanesPerRelease = 256;

  std::uint64_t generation() const { return generation_; }
  void resume(std::uint64_t generation) { generation_ = generation; }

  void add(AgentId to, std::uint32_t lane) {
    Receiver& receiver = receivers_[to];
    receiver.lanes.push_back(lane);
    if (receiver.lanes.size() == receiver.crowded_at) crowded_.push_back(to);
  }
  /// The receivers whose lanes are due for a sweep.
  const std::vector<AgentId>& crowded() const { return crowded_; }

  /// If the receiver is crowded, begins a generation, removes the lanes for which is_freed(lane) returns true, and
  /// returns true. The next sweep waits for as many new lanes as this one had to consider `awaited` messages.
  template <class IsFreed>
  bool sweep(AgentId to, std::size_t awaited, const IsFreed& is_freed) {
    if (std::erase(crowded_, to) == 0) return false;
    CONCLAVE_ASSERT(generation_ + 1 < generation_of(UINT64_MAX));
    generation_++;

    Receiver& receiver = receivers_.at(to);
    std::erase_if(receiver.lanes, is_freed);
    receiver.crowded_at = 2 * receiver.lanes.size() + awaited + kLanesPerRelease;
    return true;
  }

 private:
  struct Receiver {
    std::vector<std::uint32_t> lanes;
    std::size_t crowded_at = kLanesPerRelease;
  };

  std::vector<AgentId> crowded_;
  std::uint64_t generation_ = 0;
  std::map<AgentId, Receiver> receivers_;
};

/// A receiver's lanes from each sender, and the latest release of that sender.
class ReceivedLanes {
 public:
  /// An epoch, and a generation within it.
  using Age = std::pair<std::uint64_t, std::uint64_t>;

  void add(AgentId from, std::uint32_t lane) { senders_[from].lanes.push_back(lane); }

  /// An unknown lane that began before this age has been freed.
  Age floor(AgentId from) const {
    const auto sender = senders_.find(from);
    return sender == senders_.end() ? Age() : sender->second.floor;
  }
  /// Requires an age above the floor. Removes the lanes for which is_freed(lane) returns true.
  template <class IsFreed>
  void raise_floor(AgentId from, const Age& floor, const IsFreed& is_freed) {
    Sender& sender = senders_[from];
    CONCLAVE_ASSERT(sender.floor < floor);
    sender.floor = floor;
    std::erase_if(sender.lanes, is_freed);
  }

 private:
  struct Sender {
    std::vector<std::uint32_t> lanes;
    Age floor;
  };

  std::map<AgentId, Sender> senders_;
};

}  // namespace conclave
