// The copy of a multicast that its author gets at the message's place in a total order.
//
// The author sends the copy to itself, so the layers inside the total order pass it on without an envelope. An event
// announces it, and the multicast follows it:
//
//   emit(own_copy_follows), send(self, body), multicast(receivers, body)
//
// The layer of total order takes the event and the copy, and keeps the copy until the multicast has its place.
//
// `witness` counts it like any other copy. The author is notified if it is given up, but gets no confirmation. A `send`
// to oneself, and the own copy of a best-effort multicast, arrive at once.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "core/outbox.hpp"

namespace conclave {

/// Appends the event and the copy. The multicast must be the next message.
void announce_own_copy(AgentId self, RecordPtr body, Outbox& out);

/// Takes announced copies out of the effects that pass a layer.
class AnnouncedCopies {
 public:
  /// Returns true if the effect is an announcement or its copy, which the layer must not pass on.
  bool take(AgentId self, const Effect& effect);
  /// Returns the copy that belongs to the message that is passing now, or null.
  RecordPtr pair_with_message();
  /// Returns the copies whose multicast an inner layer has dropped or delayed. Call it at the end of a step.
  std::vector<RecordPtr> take_unpaired() { return std::exchange(copies_, {}); }

 private:
  bool is_announced_ = false;
  std::vector<RecordPtr> copies_;
};

/// The copies that wait for their place in the order.
class OwnCopies {
 public:
  /// The number under which the layer orders a message, and the message's position among those with that number.
  using Name = std::pair<std::uint64_t, std::size_t>;

  explicit OwnCopies(AgentId self) : self_(self) {}

  void keep(const Name& name, RecordPtr copy);
  /// The message has its turn. `ordered` is the message as it has travelled, and stands for a copy that an earlier
  /// incarnation has kept. With `follows_earlier`, the copy also waits for the author's earlier ones.
  void place(const Name& name, const RecordPtr& ordered, bool follows_earlier);
  /// Notifies the author once that its copy is given up. The copy is still delivered if it gets a place after all.
  void give_up(const Name& name, std::string_view state, std::uint32_t attempts);
  /// Gives up all copies with lower numbers.
  void give_up_before(std::uint64_t number);
  /// The present copies may never get a place, so no copy waits for them any more.
  void stop_waiting();

  /// Returns the next copy or notice that the author gets as a message from itself, or null.
  RecordPtr next();

 private:
  struct Waiting {
    RecordPtr copy;
    bool has_place = false;
  };

  void release_placed();

  AgentId self_;
  std::map<Name, Waiting> waiting_;
  std::map<Name, RecordPtr> unexpected_;  ///< the copies that nothing waits for any more
  std::deque<RecordPtr> ready_;
};

}  // namespace conclave
