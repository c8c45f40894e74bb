#include "simulator/engine/queues/parcel.hpp"

namespace conclave {

Duration LinkParcel::pass(Time start, Duration takes, Duration whole) {
  const auto mean_left = [this] {
    return is_batch() ? first_left + (std::max(left, own_link_left) - first_left) / 2 : left;
  };
  const Time before = mean_left();

  head = start;
  left = std::min(std::max(left, start + takes), kFarFuture);
  if (is_batch()) first_left = std::min(std::max(first_left, start + takes / count()), left);

  // A slower link lengthens the message's time even on an idle route, which is no wait.
  const Duration longer = std::max(whole - alone, Duration::zero());
  alone += longer;
  if (lost) return {};
  return std::clamp(mean_left() - before - longer, Duration::zero(), kLongestDuration) * count();
}

void LinkParcel::set_estimate(std::uint32_t rank, Duration lasts, std::uint64_t bytes_left) {
  const auto fresh = std::make_shared<MessagePart>(part->message, rank, part->began, lasts);
  fresh->bytes_left = bytes_left;
  part = fresh.get();
  id.copy = rank;
  if (!is_batch()) {
    body = fresh;
    return;
  }

  const BatchedBroadcast& old = *broadcast;
  broadcast = std::make_shared<BatchedBroadcast>(
      BatchedBroadcast{id, old.to, old.host, 0, old.first_leaves, old.turn, fresh, {}, broadcast});
}

TimeWindow LinkParcel::leaving_of_copy(std::size_t receiver, const Colocation& colocation) const {
  const Time through = std::max(broadcast->own_link_left(receivers[receiver], colocation),
                                first_left + static_cast<std::int64_t>(receiver) * spacing());
  return {through - broadcast->turn, through};
}

LinkParcel LinkParcel::copy_of_batch(std::size_t receiver, const Colocation& colocation) const {
  const TimeWindow leaving = leaving_of_copy(receiver, colocation);
  LinkParcel copy = *this;
  copy.to = receivers[receiver];
  copy.serial += receiver;
  copy.head = leaving.from;
  copy.left = leaving.until;
  copy.body = broadcast->body;
  copy.broadcast.reset();
  copy.receivers = {};
  return copy;
}

LinkParcel LinkParcel::split_off(std::span<const AgentId> first, const Colocation& colocation) {
  const Duration apart = spacing(), lasts = std::max(apart, broadcast->turn);

  LinkParcel front = *this;
  front.receivers = first;
  front.first_left = std::max(first_left, broadcast->own_link_left(first.front(), colocation));
  front.left = std::max(front.first_left, first_left + (std::ssize(first) - 1) * apart);
  front.own_link_left = broadcast->own_link_left(first.back(), colocation);

  receivers = receivers.subspan(first.size());
  if (receivers.empty()) return front;
  to = receivers.front();
  serial += first.size();
  first_left += std::ssize(first) * apart;
  head = std::max(head, std::max(first_left, broadcast->own_link_left(to, colocation)) - lasts);
  return front;
}

}  // namespace conclave
