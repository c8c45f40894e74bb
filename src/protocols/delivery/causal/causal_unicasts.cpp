#include "protocols/delivery/causal/causal_unicasts.hpp"

#include <algorithm>
#include <iterator>

namespace conclave {

namespace {

std::uint64_t pair_of(const CausalCount& count) {
  return std::uint64_t{index(count.to)} << 32 | index(count.from);
}

}  // namespace

CausalCounts OverdueUnicasts::sent_by(AgentId sender) const {
  CausalCounts counts;
  std::ranges::copy_if(counts_, std::back_inserter(counts),
                       [sender](const CausalCount& count) { return count.from == sender; });
  return counts;
}

CausalCounts::iterator OverdueUnicasts::position_of(const CausalStream& stream) {
  return std::ranges::lower_bound(counts_, stream, {}, &CausalCount::stream);
}

void OverdueUnicasts::add(const CausalCount& count) {
  if (retired(count)) return;
  const auto known = position_of(count.stream());
  if (known != counts_.end() && known->stream() == count.stream()) {
    known->count = std::max(known->count, count.count);
  } else {
    counts_.insert(known, count);
  }
}

void OverdueUnicasts::retire(const CausalCount& count) {
  std::uint64_t& delivered = retired_.get(pair_of(count), [] { return std::uint64_t{0}; });
  delivered = std::max(delivered, count.count);
  const auto known = position_of(count.stream());
  if (known != counts_.end() && known->stream() == count.stream() && known->count <= delivered) counts_.erase(known);
}

bool OverdueUnicasts::retired(const CausalCount& count) const {
  const std::uint64_t* delivered = retired_.find(pair_of(count));
  return delivered && count.count <= *delivered;
}

void OverdueUnicasts::forget_former_lives(const CausalKnowledge& knowledge) {
  std::erase_if(counts_, [&](const CausalCount& count) { return count.count <= knowledge.life(count.from); });
}

std::uint64_t UnconfirmedUnicasts::add(AgentId to, Time now, OverdueUnicasts& overdue) {
  Receiver& receiver = receivers_[to];
  receiver.last = std::max(receiver.last, epoch_) + 1;
  if (receiver.silent) {
    expire(to, overdue);
  } else {
    open_[to] = receiver.last;
    copies_.push_back({serial_, &receiver, to, receiver.last, now});
  }
  return receiver.last;
}

std::uint64_t UnconfirmedUnicasts::last(AgentId to) const {
  const auto receiver = receivers_.find(to);
  return receiver == receivers_.end() ? 0 : receiver->second.last;
}

void UnconfirmedUnicasts::confirm(AgentId to, std::uint64_t number, OverdueUnicasts& overdue) {
  const auto known = receivers_.find(to);
  if (known == receivers_.end() || number <= epoch_ || number > known->second.last) return;
  Receiver& receiver = known->second;
  receiver.silent = false;
  if (receiver.overdue > 0) overdue.retire({to, 1, self_, number});
  if (receiver.overdue <= number) receiver.overdue = 0;
  close(to, receiver, number);
}

void UnconfirmedUnicasts::expire(AgentId to, OverdueUnicasts& overdue) {
  Receiver& receiver = receivers_[to];
  if (receiver.closed >= receiver.last) return;
  receiver.silent = true;
  receiver.overdue = receiver.last;
  overdue.add({to, 1, self_, receiver.last});
  close(to, receiver, receiver.last);
}

void UnconfirmedUnicasts::expire_until(Time sent, OverdueUnicasts& overdue) {
  while (!copies_.empty() && copies_.front().sent <= sent) expire(copies_.front().to, overdue);
}

void UnconfirmedUnicasts::close(AgentId to, Receiver& receiver, std::uint64_t number) {
  receiver.closed = std::max(receiver.closed, number);
  if (receiver.closed == receiver.last) open_.erase(to);
  while (!copies_.empty() && copies_.front().number <= copies_.front().receiver->closed) copies_.pop_front();
}

}  // namespace conclave
