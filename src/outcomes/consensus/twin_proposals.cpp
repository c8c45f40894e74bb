#include "outcomes/consensus/twin_proposals.hpp"

#include <fmt/format.h>

#include "core/component.hpp"
#include "core/fault_events.hpp"
#include "observe/consensus/short_digest.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

/// A behaviour for all families can start a twin for other purposes.
bool starts_second_face(const FaultInjected& fault) {
  if (fault.what != kTwinStarted) return false;
  const ComponentInfo* behaviour = find_component(BehaviourKind::kName, fault.behaviour);
  return behaviour && behaviour->family == "consensus";
}

}  // namespace

void TwinProposals::observe(const Event& event) {
  if (const auto* fault = event.record->as<FaultInjected>(); fault && starts_second_face(*fault)) {
    twins_.insert(event.agent);
    behaviour_ = fault->behaviour;
  }
  const auto* proposed = event.record->as<Proposed>();
  has_proposals_ = has_proposals_ || proposed;
  if (!proposed || have_differed_ || !twins_.contains(event.agent)) return;
  const std::uint64_t value = digest_hash(proposed->digest);
  const auto [first, added] = unmatched_.try_emplace({event.agent, proposed->view, proposed->sequence}, value);
  if (added) return;
  have_differed_ = first->second != value;
  unmatched_.erase(first);
}

std::optional<Advisory> TwinProposals::note() const {
  if (twins_.empty() || !has_proposals_ || have_differed_) return std::nullopt;
  return Advisory("no_equivocation",
                  fmt::format("no `{}` replica of `{}` proposed two values for one slot. That needs one of them as "
                              "the leader, and requests of two clients at once",
                              behaviour_, roster_.group_of(*twins_.begin()).name),
                  {{"replicas", twins_.size()}});
}

}  // namespace conclave
