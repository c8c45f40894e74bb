#include "simulator/run/judge/settled_end.hpp"

#include <algorithm>
#include <utility>

#include "core/faults/fault_traits.hpp"
#include "core/groups/agent_options.hpp"
#include "core/messages/message_selected.hpp"
#include "core/offers.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
#include "simulator/scenario/faults/link_loss.hpp"

namespace conclave {

namespace {

constexpr Duration kQuietAfterFaultsLeast = std::chrono::seconds(10);
constexpr unsigned kTimerRoundsLeast = 2;
/// Looks are at least the quiet period divided by the first number apart, and the time since the first look divided by
/// the second. So their count grows with the logarithm of the run's length.
constexpr std::int64_t kLooksPerQuietPeriod = 4, kLooksPerLength = 64;

bool is_final_crash(const BehaviourFault& fault) {
  return benign_fault(fault.behaviour.name) == BenignFault::stop;
}

std::optional<Time> planned_end_of_faults(const Scenario& scenario) {
  if (scenario.faults.empty() && scenario.link_faults.empty()) return std::nullopt;
  Time end = kStartOfRun;
  for (const BehaviourFault& fault : scenario.faults)
    end = std::max(end, is_final_crash(fault) ? fault.behaviour.window.from : fault.behaviour.window.until);
  for (const LinkFault& fault : scenario.link_faults) end = std::max(end, fault.until);
  return end;
}

bool has_unbounded_delays(const Scenario& scenario) {
  const auto delays = [&](const LinkFault& fault) { return !loses_messages(fault, scenario.roster); };
  return scenario.network.tcp() || std::ranges::any_of(scenario.link_faults, delays);
}

Duration longest_duration_in(const Value& options) {
  Duration longest{};
  if (options.is_scalar() && parse(options.text, longest)) return {};
  for (const Value& item : options.items) longest = std::max(longest, longest_duration_in(item));
  for (const Value::Entry& entry : options.entries) longest = std::max(longest, longest_duration_in(entry.value));
  return longest;
}

/// A bound counts with its declared default. A run folder states the derived one, and must end at the same time.
Duration longest_duration_of_check(const CheckerCatalog::Chosen& check) {
  Duration longest{};
  for (const ParamTable::Param& param : find_component(CheckerKind::kName, check.name)->params->params()) {
    const bool is_bound = param.name == kSilenceOption || std::ranges::count(kBoundOptions, param.name) > 0;
    const Value* value = check.options.find(param.name);
    if (value) longest = std::max(longest, longest_duration_in(is_bound ? Value::scalar(param.default_value) : *value));
  }
  return longest;
}

}  // namespace

SettledEnd::SettledEnd(const Scenario& scenario, const RunFacts& facts, const EndDemands& demands,
                       std::function<bool()> work_settled, const SettlingTimes& quiet)
    : scenario_(scenario),
      estimate_(facts.estimate),
      demands_(demands),
      timeline_(facts),
      work_settled_(std::move(work_settled)),
      quiet_(quiet),
      faults_end_(quiet.faults_end ? quiet.faults_end : planned_end_of_faults(scenario)),
      unbounded_delays_(has_unbounded_delays(scenario)),
      first_look_(std::max(facts.heal_at, faults_end_.value_or(kStartOfRun))) {
  for (const Group& group : facts.roster.groups())
    if (const OfferedLoad* load = offered_load(estimate_, group.agents))
      first_look_ = std::max(first_look_, load->last_offer());
  if (!estimate_.perfect_clocks()) first_look_ = kNever;  // their errors can grow for ever
}

void SettledEnd::observe(const Event& event) {
  if (event.kind == EventKind::emitted && event.record->as<MessageSelected>()) return;
  timeline_.observe(event);
  last_event_ = event.time;
}

std::optional<Time> SettledEnd::look(Time now, const PendingInputs& pending) {
  const Time changes_end = pending.platform_changes.value_or(kStartOfRun);
  if (changes_end >= now) return changes_end;

  const Time soon = now + std::max(quiet_.without_faults / kLooksPerQuietPeriod, (now - first_look_) / kLooksPerLength);
  const Time active_until = std::max({last_event_, first_look_, changes_end});
  if (std::exchange(last_look_, now) <= active_until || pending.activities) {
    silence_.reset();
    return soon;
  }
  if (!pending.until && pending.busy.empty()) return kNever;  // the run is over by itself

  if (!silence_) silence_.emplace(pending);
  if (!has_drained(now, pending)) return std::max(soon, silence_->round_ends);

  const bool faults = faults_end_ || pending.platform_changes;
  const Time quiet_until = active_until + (faults ? quiet_after_faults() : quiet_.without_faults);
  if (now < quiet_until) return quiet_until;
  if (!silence_->settled) silence_->settled = is_settled(now);
  return silence_->settled == true ? std::nullopt : std::optional(soon);
}

bool SettledEnd::has_drained(Time now, const PendingInputs& pending) {
  if (!silence_) return false;
  Silence& silence = *silence_;
  std::erase_if(silence.busy, [&](AgentId id) { return !std::ranges::binary_search(pending.busy, id); });
  silence.drained = silence.drained || !pending.messages;
  if (!silence.busy.empty() || (unbounded_delays_ && !silence.drained) || now <= silence.round_ends) return false;

  // Rounds that grow belong to a backoff, which may end with an event.
  const Duration round = pending.until.value_or(now) - now;
  if (silence.rounds >= kTimerRoundsLeast && round <= silence.longest_round + silence.longest_round / 4) return true;

  silence.rounds++;
  silence.round_ends = now + round;
  silence.longest_round = std::max(silence.longest_round, round);
  return false;
}

bool SettledEnd::is_settled(Time now) const {
  // A crash that waits for a protocol step has no planned time.
  const auto awaits_trigger = [&](const BehaviourFault& fault) {
    const auto up = [&](AgentId id) { return !timeline_.down(id, now); };
    return is_final_crash(fault) && fault.behaviour.window.from == kStartOfRun && std::ranges::any_of(fault.agents, up);
  };
  if (!quiet_.faults_end && std::ranges::any_of(scenario_.faults, awaits_trigger)) return false;

  const auto needs_time = [&](const EndDemand& demand) {
    return demand.waits_until(kStartOfRun, Time(scenario_.stop_at)) > kStartOfRun;
  };
  return std::ranges::none_of(demands_, needs_time) && work_settled_();
}

Duration SettledEnd::quiet_after_faults() const {
  if (quiet_.after_faults) return *quiet_.after_faults;

  Duration longest{};
  for (const GroupSection& group : scenario_.groups)
    for (const std::string& component : group.stack)
      for (const Value* options : AgentOptions(estimate_, *scenario_.roster.find(group.name)).all(component))
        longest = std::max(longest, longest_duration_in(*options));
  for (const CheckerCatalog::Chosen& check : scenario_.checks)
    longest = std::max(longest, longest_duration_of_check(check));
  return kQuietAfterFaultsLeast + longest;
}

}  // namespace conclave
