#include "protocols/delivery/total/atomic_receipts.hpp"

#include <algorithm>

namespace conclave::atomic {
namespace {

constexpr std::string_view kDelivered = "delivered";
constexpr std::string_view kGivenUp = "dead_lettered";
/// Confirmations that are kept in case the reliable layer turns out to have `confirm`.
constexpr std::size_t kEarlyConfirmationsMax = 1024;

}  // namespace

const Position& Receipts::position(AgentId member) const {
  static constexpr Position kUnreported;
  const auto found = positions_.find(member);
  return found == positions_.end() ? kUnreported : found->second;
}

void Receipts::sent(const BundlePtr& bundle) {
  for (const AgentId member : members_) {
    const auto reaches = [member](const BundledMessage& message) { return message.to.contains(member); };
    if (member != bundle->author && std::any_of(bundle->messages.begin(), bundle->messages.end(), reaches))
      open_.emplace(std::pair(member, bundle->number), Copy{bundle});
  }
}

void Receipts::ordered(std::uint64_t number, std::uint64_t index) {
  for (const AgentId member : members_) {
    const auto copy = open_.find({member, number});
    if (copy == open_.end()) continue;
    copy->second.index = index;
    settle(member, position(member));
  }
}

void Receipts::reported(AgentId member, const Position& position) {
  settle(member, position);
  Position& known = positions_[member];
  if (position.delivered > known.delivered) known = position;
}

void Receipts::transmitted(const DeliveryNotice& notice, const Bundle& bundle) {
  const bool arrived = notice.state == kDelivered;
  if (arrived && !std::exchange(confirms_, true)) {
    notices_.insert(notices_.end(), early_.begin(), early_.end());
    early_.clear();
  }

  const auto copy = open_.find({notice.to, bundle.number});
  if (copy == open_.end()) return;
  copy->second.attempts = notice.attempts;
  if (!arrived) end(copy, notice.state);
}

void Receipts::abandon(std::uint64_t number) {
  for (const AgentId member : members_)
    if (const auto copy = open_.find({member, number}); copy != open_.end()) end(copy, kGivenUp);
}

void Receipts::forget(std::uint64_t floor) {
  for (const AgentId member : members_) settle(member, {floor, floor});
}

void Receipts::settle(AgentId member, const Position& position) {
  auto copy = open_.lower_bound({member, 0});
  while (copy != open_.end() && copy->first.first == member && copy->second.index > 0 &&
         copy->second.index <= position.delivered)
    copy = end(copy, copy->second.index > position.skipped ? kDelivered : kGivenUp);
}

Receipts::Copies::iterator Receipts::end(Copies::iterator copy, std::string_view state) {
  const AgentId receiver = copy->first.first;
  const bool early = state == kDelivered && !confirms_;
  if (early && early_.size() >= kEarlyConfirmationsMax) return open_.erase(copy);

  for (const BundledMessage& message : copy->second.bundle->messages) {
    if (!message.to.contains(receiver)) continue;
    DeliveryNotice notice;
    notice.to = receiver;
    notice.state = state;
    notice.attempts = copy->second.attempts;
    notice.body = message.body;
    std::vector<RecordPtr>& queue = early ? early_ : notices_;
    queue.push_back(share(std::move(notice)));
  }
  return open_.erase(copy);
}

}  // namespace conclave::atomic
