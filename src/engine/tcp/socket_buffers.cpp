#include "engine/tcp/socket_buffers.hpp"

#include <utility>

namespace conclave {

void SocketBuffers::write(std::uint64_t written) {
  const bool blocked = buffered_ < std::exchange(written_, written);
  if (!blocked) buffered_ = std::min(written_, acknowledged_ + options_.send_buffer.bytes);
}

void SocketBuffers::acknowledge(std::uint64_t in_order) {
  acknowledged_ = std::max(acknowledged_, in_order);
  // Linux wakes a blocked writer when a third of the buffer is free.
  const std::uint64_t size = options_.send_buffer.bytes;
  if (buffered_ - acknowledged_ <= size - size / 3) buffered_ = std::min(written_, acknowledged_ + size);
  consume();
}

void SocketBuffers::read(std::uint64_t number) {
  while (!awaited_.empty() && awaited_.front().number <= number) awaited_.drop(1);
  consume();
}

void SocketBuffers::consume() {
  consumed_ = awaited_.empty() ? acknowledged_ : std::min(acknowledged_, awaited_.front().end);
}

void SocketBuffers::tune(Time now, std::uint64_t read_bytes, Duration round_trip) {
  // Two round trips of data, and room for a sender in slow start to double its rate twice meanwhile.
  constexpr std::uint64_t kRoundsOfRoom = 6;
  if (now >= round_ends_) {
    round_ends_ = now + round_trip;
    read_in_round_ = 0;
  }
  read_in_round_ += read_bytes;
  window_ = std::clamp(kRoundsOfRoom * read_in_round_, window_, options_.receive_buffer.bytes);
}

}  // namespace conclave
