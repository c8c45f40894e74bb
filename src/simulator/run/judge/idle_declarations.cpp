#include "simulator/run/judge/idle_declarations.hpp"

#include <fmt/format.h>

#include <vector>

#include "core/text/join_text.hpp"
#include "core/units.hpp"

namespace conclave {

IdleDeclarations::IdleDeclarations(const Scenario& scenario) {
  for (const GroupSection& group : scenario.groups) {
    add(ProtocolKind::kName, group.protocol.name);
    for (const LayerCatalog::Chosen& layer : group.layers) add(LayerKind::kName, layer.name);
  }
  for (const BehaviourFault& fault : scenario.faults) add(BehaviourKind::kName, fault.behaviour.name);
  for (const CheckerCatalog::Chosen& check : scenario.checks) add(CheckerKind::kName, check.name);
}

void IdleDeclarations::add(std::string_view kind, std::string_view name) {
  const std::optional<bool> idle = traits_of(kind, name).idle_when_silent;
  if (!idle.has_value()) undeclared_.emplace(name);
  refused_ = refused_ || idle == false;
}

std::optional<Advisory> IdleDeclarations::note(const RunResult& result, Time last_emitted) const {
  constexpr std::uint64_t kIdleEventsNoted = 500;
  if (undeclared_.empty() || result.settled.at == kNever || last_emitted >= result.settled.at) return std::nullopt;
  const std::uint64_t idle = result.events - result.settled.events;
  if (idle < kIdleEventsNoted || idle < result.settled.events) return std::nullopt;

  const std::vector<std::string> names(undeclared_.begin(), undeclared_.end());
  return Advisory("idle_run",
                  fmt::format("{}% of the events were timers and messages after the run fell silent at {}; it can end "
                              "there if `{}` {} the trait `idle_when_silent`",
                              100 * idle / result.events, rounded(result.settled.at - kStartOfRun),
                              join_text(names, "`, `"), names.size() == 1 ? "declares" : "declare"),
                  {{"components", names}, {"time_ns", result.settled.at}});
}

}  // namespace conclave
