#include "simulator/engine/queues/outgoing_copies.hpp"

#include <utility>

namespace conclave {

bool OutgoingCopies::Message::describes(const LinkParcel& parcel) const {
  return id.number == parcel.id.number && id.departed == parcel.id.departed && id.copy == parcel.id.copy &&
         body == parcel.body && bytes == parcel.bytes && copies == parcel.copies && priority == parcel.priority &&
         is_transfer == parcel.is_transfer;
}

std::uint32_t OutgoingCopies::add(LinkParcel&& whole) {
  if (latest_ == kNone || !messages_[latest_].describes(whole))
    latest_ =
        messages_.add({whole.id, std::move(whole.body), whole.bytes, whole.copies, whole.priority, whole.is_transfer});

  messages_[latest_].waiting++;
  return copies_.add({.message = latest_, .to = whole.to, .left = whole.left, .radio = std::move(whole.radio)});
}

void OutgoingCopies::remove(std::uint32_t slot) {
  const std::uint32_t message = copies_[slot].message;
  copies_.remove(slot);
  if (--messages_[message].waiting > 0) return;

  messages_.remove(message);
  if (latest_ == message) latest_ = kNone;
}

LinkParcel OutgoingCopies::parcel(std::uint32_t slot) const {
  const Copy& copy = copies_[slot];
  const Message& message = messages_[copy.message];
  return {.id = message.id,
          .body = message.body,
          .to = copy.to,
          .copies = message.copies,
          .bytes = message.bytes,
          .offset = copy.offset,
          .size = message.bytes,
          .left = copy.left,
          .alone = copy.alone,
          .priority = message.priority,
          .is_transfer = message.is_transfer,
          .radio = copy.radio};
}

void OutgoingCopies::advance(std::uint32_t slot, std::uint64_t bytes, Duration takes) {
  copies_[slot].offset += bytes;
  copies_[slot].alone += takes;
}

}  // namespace conclave
