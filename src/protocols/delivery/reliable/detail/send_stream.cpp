#include "protocols/delivery/reliable/detail/send_stream.hpp"

namespace conclave {

void SendStream::give_up(std::uint64_t sequence) {
  close(messages_[sequence]);
  messages_[sequence].gone_ = true;
  settle_floor();
}

void SendStream::settle_floor() {
  bool gone = false;
  while (!messages_.empty() && !messages_[first()].body_) {
    gone = gone || messages_[first()].gone_;
    messages_.pop();
  }

  untried_ = std::max(untried_, first());
  missing_ = std::max(missing_, first());
  const auto is_known = [](const Pending& message) { return !message.body_ || message.stage_ == Stage::held; };
  while (contains(missing_) && is_known(messages_[missing_])) missing_++;
  if (gone) floor_ = first();
}

void SendStream::note_receiver_restart() {
  floor_ = missing_ = first();
  for (std::uint64_t i = first(); i < next(); i++)
    if (!messages_[i].body_) messages_[i].gone_ = true;
}

void SendStream::restore(std::uint64_t oldest, std::uint64_t below) {
  messages_ = SequenceBuffer<Pending>(oldest);
  untried_ = missing_ = resumed_ = floor_ = stored_ = oldest;
  recovered_ = below;
}

void SendStream::restore_ended() {
  messages_[messages_.push(Pending())].gone_ = true;
}

}  // namespace conclave
