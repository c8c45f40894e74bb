#include "protocols/delivery/causal/causal_unicasts.hpp"

#include <algorithm>

namespace conclave {

CausalCounts OverdueUnicasts::all() const {
  CausalCounts counts;
  counts.reserve(counts_.size());
  for (const auto& [stream, count] : counts_)
    counts.push_back({std::get<0>(stream), std::get<1>(stream), std::get<2>(stream), count});
  return counts;
}

CausalCounts OverdueUnicasts::sent_by(AgentId sender) const {
  CausalCounts counts = all();
  std::erase_if(counts, [sender](const CausalCount& count) { return count.from != sender; });
  return counts;
}

void OverdueUnicasts::add(const CausalCount& count) {
  if (retired(count)) return;
  std::uint64_t& known = counts_[count.stream()];
  known = std::max(known, count.count);
}

void OverdueUnicasts::retire(const CausalCount& count) {
  std::uint64_t& delivered = retired_[count.stream()];
  delivered = std::max(delivered, count.count);
  const auto known = counts_.find(count.stream());
  if (known != counts_.end() && known->second <= delivered) counts_.erase(known);
}

bool OverdueUnicasts::retired(const CausalCount& count) const {
  const auto delivered = retired_.find(count.stream());
  return delivered != retired_.end() && count.count <= delivered->second;
}

void OverdueUnicasts::forget_former_lives(const CausalKnowledge& knowledge) {
  std::erase_if(counts_, [&](const auto& entry) { return entry.second <= knowledge.life(std::get<2>(entry.first)); });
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
