#include "observers/ledgers/run_context.hpp"

#include <algorithm>
#include <utility>

namespace conclave {

Subscription RunContext::hold_open(const EndDemand& demand) {
  return demand_ ? demand_->add(demand, waits_) : Subscription();
}

Subscription RunContext::follow(ComputationReader& reader) {
  return listeners_.computations.add(&reader);
}

Subscription RunContext::on_idle_end(std::function<void()> listener) {
  return listeners_.idle_end.add(std::move(listener));
}

std::span<const TimeWindow> temporary_faults_of(const RunFacts& facts) {
  if (!facts.run) return {};
  return facts.run->times().temporary_faults;
}

Time warm_up_end_of(const RunFacts& facts) {
  return facts.run ? facts.run->times().warm_up_end : kStartOfRun;
}

StagedHealing staged_healing_of(const RunFacts& facts, std::string_view family) {
  if (!facts.run) return StagedHealing(facts.heal_at);
  const RunTimes& times = facts.run->times();
  return StagedHealing(std::max(facts.heal_at, times.start_of_own_bound(family)), times.temporary_faults);
}

RunFacts facts_for_own_bound(const RunFacts& facts, std::string_view family) {
  RunFacts healed = facts;
  healed.heal_at = staged_healing_of(facts, family).last_stage();
  return healed;
}

Subscription hold_open(const RunFacts& facts, const EndDemand& demand) {
  return facts.run ? facts.run->hold_open(demand) : Subscription();
}

Subscription follow_computations(const RunFacts& facts, ComputationReader& reader) {
  return facts.run ? facts.run->follow(reader) : Subscription();
}

Subscription on_idle_end(const RunFacts& facts, std::function<void()> listener) {
  return facts.run ? facts.run->on_idle_end(std::move(listener)) : Subscription();
}

}  // namespace conclave
