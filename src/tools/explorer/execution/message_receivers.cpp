#include "tools/explorer/execution/message_receivers.hpp"

#include <array>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// Counts the messages of one injection point, in all and for each receiver.
class LinkOrdinals {
 public:
  /// Counts a message. Returns whether it is among the first ones to any of its receivers.
  bool count(AgentSet receivers) {
    messages_++;
    const bool is_early = (receivers & ~with_more_than_.back()) != 0;
    for (AgentSet& level : with_more_than_) receivers &= std::exchange(level, level | receivers);
    return is_early;
  }

  std::uint64_t messages() const { return messages_; }

 private:
  std::uint64_t messages_ = 0;
  std::array<AgentSet, kFirstMessagesPerLink> with_more_than_{};  ///< Entry i has the receivers of over i messages.
};

}  // namespace

MessageReceivers::Sent& MessageReceivers::entry_of(AgentId sender, std::uint64_t number) {
  if (by_sender_.size() <= index(sender)) by_sender_.resize(index(sender) + 1);
  std::vector<Sent>& sent = by_sender_[index(sender)];
  if (sent.size() <= number) sent.resize(number + 1);
  return sent[number];
}

void MessageReceivers::note_sent(const Event& event, std::size_t point) {
  Sent& sent = entry_of(event.agent, event.message);
  sent.point = point;
  sent.at = event.time;
  if (event.peer != kNobody) sent.receivers |= only(event.peer);
}

void MessageReceivers::note_copy(const Event& event) {
  entry_of(event.peer, event.message).receivers |= only(event.agent);
}

std::vector<std::vector<EarlyMessage>> MessageReceivers::early_messages(std::size_t points) const {
  std::vector<std::vector<EarlyMessage>> early(points);
  std::vector<LinkOrdinals> ordinals(points);
  for (std::size_t sender = 0; sender < by_sender_.size(); sender++) {
    for (const Sent& sent : by_sender_[sender]) {
      if (!sent.point) continue;
      const std::size_t point = *sent.point;
      CONCLAVE_ASSERT(point < points);

      // A message to the sender itself is no target, but a fault counts it.
      const AgentSet receivers = sent.receivers & ~only(agent(sender));
      if (ordinals[point].count(receivers)) early[point].push_back({ordinals[point].messages(), sent.at, receivers});
    }
  }
  return early;
}

}  // namespace conclave
