// The order in which a link serves what waits for it.
//
// Flows take turns and get equal bytes (start-time fair queueing, Goyal, Vin and Cheng 1996). A higher priority goes
// first. Packets of no flow wait in one lane, first in, first out. They overtake older items of flows by up to
// kPieceBytesMax after each turn, and no newer item overtakes them.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

/// Messages have the priorities from 0 to one less than this.
inline constexpr std::uint8_t kPriorities = 8;

struct FlowKey {
  /// A priority for the messages of a pair, and a higher number for each transfer.
  std::uint64_t channel;
  AgentId from;
  AgentId to;

  auto operator<=>(const FlowKey&) const = default;
};

class TurnQueue {
 public:
  struct Item {
    std::uint32_t slot = 0;    ///< Where the owner keeps the item.
    std::uint32_t copies = 0;  ///< The copies of messages that are complete when it has been served.
    std::uint64_t bytes = 0;
    std::uint64_t number = 0;  ///< The number of its message.
    Time since{};
  };

  bool empty() const { return items_ == 0; }
  std::uint64_t bytes() const { return bytes_; }
  /// The bytes that the link will carry until the present items of a flow, or of the lane, are served, if no others
  /// come. Both are estimates.
  std::uint64_t bytes_until_served(const FlowKey& key) const;
  std::uint64_t bytes_until_lane_is_served() const;
  /// True if the flow has an item.
  bool has(const FlowKey& key) const;
  /// True if a flow of this sender in channel 0 may have an item.
  bool has_sender(AgentId from) const;
  std::size_t flows() const { return flows_.size(); }

  void add_to_lane(const Item& item);
  /// Requires that all items of a flow have one priority.
  void add(const FlowKey& key, std::uint8_t priority, const Item& item);
  /// Like add() with priority 0, but the item goes before those of its flow that have a higher `number`.
  void insert(const FlowKey& key, const Item& item);

  /// Chooses the item whose turn it is. Requires one. Call serve() or discard() before any other change.
  const Item& choose();
  /// Takes so many bytes from the chosen item, and removes it if none is left.
  void serve(std::uint64_t bytes);
  /// Removes the chosen item, at no cost to its flow.
  void discard();

  /// Empties the queue, and returns its items in the order in which they were added.
  std::vector<Item> take_all();
  /// The time in seconds for which the copies in the queue have waited by `until`.
  double waited_s(Time until) const;

 private:
  static constexpr std::uint32_t kNone = UINT32_MAX;

  struct Node {
    Item item;
    std::uint64_t order = 0;  ///< It is 0 if the node is free.
    std::uint32_t next = kNone;
  };
  struct List {
    std::uint32_t first = kNone;
    std::uint32_t last = kNone;
    std::uint64_t bytes = 0;
  };
  using Flows = std::map<FlowKey, List>;
  /// A flow keeps its turn after its last item, so that it gains nothing by running empty.
  struct Turn {
    std::uint8_t priority;
    std::uint64_t start;  ///< The bytes that each flow has had when this turn is due.
    std::uint64_t order;
    Flows::iterator flow;
  };

  static bool is_later(const Turn& a, const Turn& b);
  List& list_of(const FlowKey& key, std::uint8_t priority);
  void link(List& list, std::uint32_t after, const Item& item);
  void take(List& list, std::uint64_t bytes);
  List& chosen() { return is_lane_chosen_ ? lane_ : turns_.front().flow->second; }

  std::vector<Node> nodes_;
  std::vector<std::uint32_t> free_nodes_;
  List lane_;
  Flows flows_;
  std::vector<Turn> turns_;                          ///< A heap with one turn for each flow.
  std::array<std::uint64_t, kPriorities> served_{};  ///< The `start` of the latest turn at each priority.
  std::uint64_t overtaken_bytes_ = 0;                ///< The bytes of the lane since the latest turn.
  std::uint64_t orders_ = 0;
  std::size_t items_ = 0;
  std::uint64_t bytes_ = 0;
  bool is_lane_chosen_ = false;
};

}  // namespace conclave
