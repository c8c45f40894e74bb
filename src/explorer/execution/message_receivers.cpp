#include "explorer/execution/message_receivers.hpp"

#include <algorithm>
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

void MessageReceivers::note_sent(const Event& event, std::size_t point) {
  if (by_sender_.size() <= index(event.agent)) by_sender_.resize(index(event.agent) + 1);
  std::vector<Sent>& sent = by_sender_[index(event.agent)];
  CONCLAVE_ASSERT(sent.empty() || sent.back().number < event.message);
  sent.push_back({event.message, point, event.time, event.peer == kNobody ? 0 : only(event.peer)});
}

void MessageReceivers::note_copy(const Event& event) {
  if (by_sender_.size() <= index(event.peer)) return;
  std::vector<Sent>& sent = by_sender_[index(event.peer)];
  const auto found = std::ranges::lower_bound(sent, event.message, {}, &Sent::number);
  if (found != sent.end() && found->number == event.message) found->receivers |= only(event.agent);
}

std::vector<std::vector<EarlyMessage>> MessageReceivers::early_messages(std::size_t points) const {
  std::vector<std::vector<EarlyMessage>> early(points);
  std::vector<LinkOrdinals> ordinals(points);
  for (std::size_t sender = 0; sender < by_sender_.size(); sender++) {
    for (const Sent& sent : by_sender_[sender]) {
      CONCLAVE_ASSERT(sent.point < points);

      // A message to the sender itself is no target, but a fault counts it.
      const AgentSet receivers = sent.receivers & ~only(agent(sender));
      if (ordinals[sent.point].count(receivers))
        early[sent.point].push_back({ordinals[sent.point].messages(), sent.at, receivers});
    }
  }
  return early;
}

}  // namespace conclave
