#include "protocols/hierarchy/root/detail/observed_abilities.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

/// Three tasks must have needed 50% more work than is explained. No estimate is wrong by a factor of 2.5, so a single
/// task is enough beyond that.
bool ObservedAbilities::Evidence::disproves_ability() const {
  constexpr std::uint32_t kTasksMin = 3;
  constexpr double kCertainFactor = 2.5;
  const bool is_certain = needed_flops > explained_flops * kCertainFactor;
  return (tasks >= kTasksMin || is_certain) && needed_flops * 2 >= explained_flops * 3;
}

bool ObservedAbilities::note_result(const HierarchyResult& result, const JobTask& task,
                                    const std::vector<RoleSection>& roles, Profile& profile, Outbox& out) {
  if (task.kind >= roles.size() || !details_of(task).follows_speed()) return false;
  const RoleSection& role = roles[task.kind];
  const WorkerAndKind key(result.worker, task.kind);
  std::uint32_t& ability = profile.abilities[task.kind + 1];
  Evidence& evidence = evidence_[key];

  // The task's estimate may be wrong, and its result shows by how much.
  const double most = std::max(static_cast<double>(task.flops) * (1 + task.uncertainty / 1000.0),
                               static_cast<double>(task.actual_flops));
  evidence.explained_flops += most * role.needs / static_cast<double>(std::clamp(ability, 1U, role.needs));
  evidence.needed_flops += static_cast<double>(result.flops);
  evidence.tasks++;
  if (!evidence.disproves_ability()) return false;

  CONCLAVE_ASSERT(evidence.explained_flops <= evidence.needed_flops);
  const double share = evidence.explained_flops / evidence.needed_flops;
  const auto seen = static_cast<std::uint32_t>(static_cast<double>(std::min(ability, role.needs)) * share);
  out.emit(AbilityObserved{.agent = result.worker, .skill = task.kind + 1, .claimed = ability, .observed = seen});
  if (ability >= role.least && seen < role.least) unfit_.push_back(result.worker);
  ability = lowered_[key] = seen;
  evidence_.erase(key);
  return true;
}

void ObservedAbilities::correct_claim(AgentId member, Profile& claimed) const {
  for (std::uint32_t kind = 0; kind + 1 < claimed.abilities.size(); kind++)
    if (const auto seen = lowered_.find({member, kind}); seen != lowered_.end())
      claimed.abilities[kind + 1] = std::min(claimed.abilities[kind + 1], seen->second);
}

}  // namespace conclave
