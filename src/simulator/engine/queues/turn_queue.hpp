// The order in which a link serves what waits for it.
//
// Flows take turns and get equal bytes (start-time fair queueing, Goyal, Vin and Cheng 1996). A higher priority goes
// first. Packets of no flow wait in one lane, first in, first out. They overtake older items of flows by up to
// kPieceBytesMax, and then by as many bytes as the turns take, so a long burst leaves half the link to those items. No
// newer item overtakes a packet.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "simulator/engine/queues/slot_list.hpp"
#include "simulator/engine/queues/slot_map.hpp"
#include "simulator/engine/queues/turn_order.hpp"

namespace conclave {

/// Messages have the priorities from 0 to one less than this.
inline constexpr std::uint8_t kPriorities = 8;

struct FlowKey {
  /// A priority for the messages of a pair, and a higher number for each transfer.
  std::uint64_t channel;
  AgentId from;
  AgentId to;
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

  /// A queue that can answer has_sender().
  static TurnQueue counting_senders();

  bool empty() const { return nodes_.empty(); }
  std::uint64_t bytes() const { return bytes_; }
  /// The bytes that the link will carry until the present items of a flow, or of the lane, are served, if no others
  /// come. Both are estimates.
  std::uint64_t bytes_until_served(const FlowKey& key) const;
  std::uint64_t bytes_until_lane_is_served() const;
  /// True if the flow has an item.
  bool has(const FlowKey& key) const;
  /// True if a flow of this sender in channel 0 may have an item. Requires counting_senders().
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
  /// Starts loading the memory of the coming turns. Returns the `slot` of the item that is probably chosen next, unless
  /// the queue is too short to leave the cache.
  std::optional<std::uint32_t> look_ahead() const;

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
  using Flows = SlotMap<2, List>;

  static Flows::Key words_of(const FlowKey& key);
  List& list_of(const FlowKey& key, std::uint8_t priority);
  void remove_flow(std::uint32_t flow);
  void link(List& list, std::uint32_t after, const Item& item);
  void take(List& list, std::uint64_t bytes);
  List& due_flow() { return flows_.at_slot(turns_.first().flow); }
  List& chosen() { return is_lane_chosen_ ? lane_ : due_flow(); }

  SlotList<Node> nodes_;
  List lane_;
  Flows flows_;
  /// One turn for each flow. A flow keeps it after its last item, so that it gains nothing by running empty.
  TurnOrder turns_;
  /// The number of each sender's flows in channel 0, if they are counted.
  std::unique_ptr<SlotMap<1, std::uint32_t>> senders_;
  std::array<std::uint64_t, kPriorities> served_{};  ///< The `start` of the latest turn at each priority.
  std::uint64_t overtaken_bytes_ = 0;                ///< The lane's lead over the turns.
  std::uint64_t orders_ = 0;
  std::uint64_t bytes_ = 0;
  bool is_lane_chosen_ = false;
};

}  // namespace conclave
