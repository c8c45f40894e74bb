// The state that a replica keeps around the entry into a view: the messages that came too early, and the NEW-VIEW
// itself.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "protocols/consensus/pbft/messages.hpp"

namespace conclave {

/// Messages of views that the replica has not entered yet.
class PbftHeldMessages {
 public:
  struct Held {
    AgentId from;
    std::uint64_t view;
    RecordPtr body;
  };

  /// Each sender has room for a proposal and two votes for each slot of the window.
  explicit PbftHeldMessages(std::uint32_t window) : PbftHeldMessages(window, AgentId{0}) {}
  /// Requires that no sender comes before `first_sender`.
  PbftHeldMessages(std::uint32_t window, AgentId first_sender)
      : per_sender_(std::max(kPerSenderMin, std::uint64_t{3} * window)), first_sender_(first_sender) {}

  /// Returns false if the sender has no room left. The message is then lost, and retransmission repairs that.
  bool add(Held message) {
    CONCLAVE_ASSERT(message.from >= first_sender_);
    const std::size_t rank = index(message.from) - index(first_sender_);
    if (rank >= counts_.size()) counts_.resize(rank + 1);

    std::uint32_t& count = counts_[rank];
    if (count >= per_sender_) return false;
    count++;
    messages_.push_back(std::move(message));
    return true;
  }
  /// Removes all messages, and returns them in the order of arrival.
  std::vector<Held> take_all() {
    counts_ = std::vector<std::uint32_t>();  // frees the memory
    return std::exchange(messages_, {});
  }

 private:
  static constexpr std::uint64_t kPerSenderMin = 64;

  std::uint64_t per_sender_;
  AgentId first_sender_;
  std::vector<Held> messages_;
  /// The number of held messages of each sender, by rank.
  std::vector<std::uint32_t> counts_;
};

/// The NEW-VIEW with which the last active view began. Both forms are null in view 0.
struct PbftViewStart {
  /// The NEW-VIEW with its view changes. It is unsigned if it came in the short form.
  PbftNewViewPtr full;
  /// The short form of the NEW-VIEW, or null if it came in full.
  PbftShortNewViewPtr shortened;

  /// The NEW-VIEW in the form in which it is sent, and its size. Both require `full`.
  RecordPtr message() const { return shortened ? RecordPtr(shortened) : full; }
  std::uint64_t bytes() const { return shortened ? shortened->bytes() : full->bytes(); }
};

}  // namespace conclave
