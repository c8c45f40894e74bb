#include "simulator/run/waits/loss_log.hpp"

#include <algorithm>

#include "core/faults/fault_events.hpp"

namespace conclave {

namespace {

Circumstance circumstance_of_drop(const Event& drop, std::uint32_t fault) {
  const auto reason = static_cast<DropReason>(drop.amount);
  if (reason == DropReason::host_off) return {Circumstance::What::down, drop.agent, fault};
  return {is_cut(reason) ? Circumstance::What::cut : Circumstance::What::lost, kNobody, fault};
}

}  // namespace

void LossLog::observe(const Event& event) {
  using What = Circumstance::What;
  const std::uint32_t fault = event.faults.empty() ? kNoFaultEntry : *event.faults.begin();
  first_fault_ = std::min(first_fault_, event.time);
  if (event.kind == EventKind::dropped) {
    // The copies that a link rule has added are not among those that the sender has counted.
    if (event.copy == 0) add_stopped_copy(event, circumstance_of_drop(event, fault));
    return;
  }

  const FaultEffect effect = effect_of(event.record->as<FaultInjected>()->what);
  if (effect == FaultEffect::crashed) note_state(What::down, event, fault);
  if (effect == FaultEffect::paused) note_state(What::paused, event, fault);
  if (effect == FaultEffect::slowed) note_state(What::slow, event, fault);
}

void LossLog::add_stopped_copy(const Event& drop, const Circumstance& reason) {
  if (stopped_.size() <= index(drop.peer)) stopped_.resize(index(drop.peer) + std::size_t{1});
  std::vector<StoppedMessage>& own = stopped_[index(drop.peer)];
  auto known = std::ranges::lower_bound(own, drop.message, {}, &StoppedMessage::number);
  if (known == own.end() || known->number != drop.message) {
    known = own.insert(known, {drop.message, drop.time, drop.agent, drop.type});
  } else {
    known->receiver = kNobody;
  }
  known->copies.add(reason);
}

StoppedAttempt LossLog::stopped_copies(AgentId sender, std::uint64_t first, std::uint64_t after,
                                       const StopAt& stop_at) const {
  StoppedAttempt all;
  if (index(sender) >= stopped_.size()) return all;
  const std::vector<StoppedMessage>& own = stopped_[index(sender)];
  for (auto each = std::ranges::lower_bound(own, first, {}, &StoppedMessage::number);
       each != own.end() && each->number < after; ++each) {
    // The loss of a message has no effect if its receiver is down.
    const Circumstance stop = each->receiver == kNobody ? Circumstance() : stop_at(each->receiver, each->time);
    if (stop.what == Circumstance::What::down) {
      all.copies.add(stop);
    } else {
      all.copies.add(each->copies);
    }
    all.kinds.push_back(each->type);
  }
  return all;
}

void LossLog::note_state(Circumstance::What what, const Event& event, std::uint32_t fault) {
  auto& changes = states_[{event.agent, what}];
  if (changes.empty() || changes.back().second != fault) changes.emplace_back(event.time, fault);
}

std::uint32_t LossLog::fault_behind(Circumstance::What what, AgentId agent, Time time) const {
  const auto known = states_.find({agent, what});
  if (known == states_.end()) return kNoFaultEntry;

  const auto& changes = known->second;
  const auto after = std::ranges::upper_bound(changes, time, {}, &std::pair<Time, std::uint32_t>::first);
  return after == changes.begin() ? kNoFaultEntry : (after - 1)->second;
}

}  // namespace conclave
