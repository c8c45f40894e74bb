// The receiver's side of a connection that has lost a burst in a queue.
//
// The sender puts each message into the burst that completes it, as far as it knows when that burst leaves. A later
// loss leaves a gap in the stream, and the messages behind the gap wait here until a retransmission fills it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "simulator/engine/tcp/burst.hpp"
#include "simulator/engine/tcp/stream_ranges.hpp"

namespace conclave {

class Reassembly {
 public:
  /// Replaces the burst's messages by those that are now complete and in order. Returns the sum of their waits for
  /// retransmissions.
  Duration accept(Burst& burst) {
    for (std::uint32_t i = 0; i < burst.segments; i++) {
      if ((burst.lost_segments >> i & 1) != 0) continue;
      gaps_.subtract(burst.range_of_segment(i));
      if (burst.is_cut) gaps_.add(burst.range_of_segment(i));
    }

    for (TcpMessage& message : std::exchange(burst.messages, {})) {
      const std::uint64_t end = message.end;
      waiting_.emplace(end, Waiting{std::move(message), burst.sent});
    }

    Duration waited{};
    while (!waiting_.empty() && (gaps_.empty() || waiting_.begin()->first <= gaps_.front().first)) {
      Waiting& first = waiting_.begin()->second;
      waited += std::max(burst.sent - first.sent, Duration::zero());
      burst.messages.push_back(std::move(first.message));
      waiting_.erase(waiting_.begin());
    }
    return waited;
  }

  bool has_gap() const { return !gaps_.empty(); }
  std::size_t waiting_messages() const { return waiting_.size(); }

  /// Records that the sender has closed the connection, so that it fills no gap any more.
  void abandon(DropReason reason) { abandoned_ = abandoned_.value_or(reason); }
  std::optional<DropReason> abandoned() const { return abandoned_; }
  /// Removes and returns the messages behind the first gap.
  std::vector<TcpMessage> take_waiting() {
    std::vector<TcpMessage> messages;
    messages.reserve(waiting_.size());
    for (auto& [end, each] : std::exchange(waiting_, {})) messages.push_back(std::move(each.message));
    return messages;
  }

 private:
  struct Waiting {
    TcpMessage message;
    Time sent;  ///< When the window admitted the burst that brought the message.
  };

  StreamRanges gaps_;
  std::map<std::uint64_t, Waiting> waiting_;  ///< The key is the end of the message in the stream.
  std::optional<DropReason> abandoned_;
};

}  // namespace conclave
