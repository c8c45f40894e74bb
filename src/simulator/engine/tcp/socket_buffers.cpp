#include "simulator/engine/tcp/socket_buffers.hpp"

#include <utility>

namespace conclave {

void SocketBuffers::await(std::uint64_t number, std::uint64_t end) {
  unread_end_ = std::min(unread_end_, end);
  awaited_.push({number, end});
}

void SocketBuffers::withdraw(StreamRange bytes) {
  unread_end_ = kAllRead;
  std::exchange(awaited_, {}).each([&](const Awaited& message) {
    if (message.end <= bytes.first) await(message.number, message.end);
    if (message.end > bytes.end) await(message.number, message.end - bytes.size());
  });
}

void SocketBuffers::read(std::uint64_t number) {
  while (!awaited_.empty() && awaited_.front().number <= number) awaited_.drop(1);
  unread_end_ = awaited_.empty() ? kAllRead : awaited_.front().end;
}

void SocketBuffers::tune(Time now, std::uint64_t read_bytes, Duration round_trip) {
  // Two round trips of data, and room for a sender in slow start to double its rate twice meanwhile.
  constexpr std::uint64_t kRoundsOfRoom = 6;
  if (read_bytes == 0) return;

  if (now >= round_ends_) {
    // One report can cover the bytes that a slow reader has read in many round trips.
    read_bytes /= static_cast<std::uint64_t>(1 + (now - round_ends_) / std::max(round_trip, Duration(1)));
    round_ends_ = now + round_trip;
    read_in_round_ = 0;
  }

  read_in_round_ += read_bytes;
  window_ = std::clamp(kRoundsOfRoom * read_in_round_, window_, window_max_);
}

}  // namespace conclave
