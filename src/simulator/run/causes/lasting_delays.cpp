#include "simulator/run/causes/lasting_delays.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/hosting/host_sockets.hpp"
#include "core/link_rule.hpp"
#include "core/units.hpp"

namespace conclave {

namespace {

bool is_delaying_rule(const LinkFault& fault, const Scenario& scenario) {
  const std::unique_ptr<const LinkRule> rule = fault.rule.make({scenario.roster, Stream(0, "check")});
  return !rule->loses() && !rule->doubles() && !rule->bandwidth() && !dynamic_cast<const StreamResetRule*>(rule.get());
}

bool has_delayed_messages(const BehaviourFault& fault, const RunResult& result) {
  const FaultTraits& traits = traits_of(BehaviourKind::kName, fault.behaviour.name).fault;
  return traits.only_omits && !traits.loses_messages && std::ranges::any_of(fault.agents, [&](AgentId id) {
           const auto change = result.first_changes.find({fault.entry, id});
           return change != result.first_changes.end() && change->second != kNever;
         });
}

RunCause lasting_delay_cause(std::string_view name, std::uint32_t entry, Time from, RunCause::Fault fault) {
  return {.text = fmt::format("`{}` (`faults[{}]`) delayed messages from {} until the end", name, entry,
                              from == kStartOfRun ? "the start" : rounded(from - kStartOfRun)),
          .kind = RunCause::circumstance,
          .fault = fault};
}

}  // namespace

void add_lasting_delays(const RunEvidence& evidence, RunCauses& causes) {
  const Scenario& scenario = evidence.run.scenario;
  const RunResult& result = evidence.run.result;
  const auto is_explanation = [](const RunCause& cause) { return cause.kind <= RunCause::waits; };
  if (!evidence.measurements.undone.is_overdue || std::ranges::any_of(causes, is_explanation)) return;

  for (std::size_t i = 0; i < scenario.link_faults.size(); i++) {
    const LinkFault& fault = scenario.link_faults[i];
    if (fault.until >= result.end.at && !result.first_link_effects.at(i).empty() && is_delaying_rule(fault, scenario))
      causes.push_back(lasting_delay_cause(fault.rule.name, fault.entry, fault.from, RunCause::Fault::link_delay));
  }

  for (const BehaviourFault& fault : scenario.faults) {
    const TimeWindow window = fault.behaviour.window;
    if (window.until >= result.end.at && has_delayed_messages(fault, result))
      causes.push_back(lasting_delay_cause(fault.behaviour.name, fault.entry, window.from, RunCause::Fault::of_agents));
  }
}

}  // namespace conclave
