#include "simulator/run/waits/loss_log.hpp"

#include <algorithm>

#include "core/faults/delay_effects.hpp"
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
  if (event.kind == EventKind::dropped)
    return add(event.agent,
               {event.time, event.peer, event.agent, event.message, true, circumstance_of_drop(event, fault)});

  const auto* injected = event.record->as<FaultInjected>();
  if (!injected) return;
  const FaultEffect effect = effect_of(injected->what);
  if (effect == FaultEffect::crashed) return note_state(What::down, event, fault);
  if (effect == FaultEffect::paused) return note_state(What::paused, event, fault);
  if (effect == FaultEffect::slowed) return note_state(What::slow, event, fault);

  const bool is_cut_off = effect == FaultEffect::cut_off;
  if (!is_cut_off && (injected->message.empty() || only_delays(injected->what))) return;
  const Circumstance circumstance{is_cut_off ? What::cut : What::misbehaved, is_cut_off ? kNobody : event.agent, fault};
  add(event.agent, {event.time, event.agent, injected->peer, event.number, false, circumstance});
}

void LossLog::add(AgentId reporter, const MessageLoss& loss) {
  if (next_kept_.size() <= index(reporter)) next_kept_.resize(index(reporter) + std::size_t{1});
  Time& next = next_kept_[index(reporter)];
  if (loss.time < next) return;

  next = loss.time + kLossSpacing;
  losses_.push_back(loss);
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
