// What the root has seen of its workers' abilities. A profile is only a claim, so the root compares the work that a
// worker has needed for its tasks with the work that the claimed ability explains. It does not compare times, because a
// machine may be slow or shared.
//
// This type owns the evidence for each worker and kind of task, the abilities that it has disproved, and the workers
// that have become unfit for their roles. The profiles belong to RootOffice.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/outbox.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/profile.hpp"

namespace conclave {

/// Invariant: no method raises an ability in a profile.
class ObservedAbilities {
 public:
  /// Adds a result to the evidence about its worker, who has `profile`. If the worker has needed far more work than its
  /// ability explains, this lowers the ability in `profile` and emits AbilityObserved. Tasks without a role, and those
  /// whose time does not depend on ability, are ignored.
  /// Returns true if it has lowered an ability.
  bool note_result(const HierarchyResult& result, const JobTask& task, const std::vector<RoleSection>& roles,
                   Profile& profile, Outbox& out);
  /// Lowers the abilities that `member` claims to those that have been observed.
  void correct_claim(AgentId member, Profile& claimed) const;
  /// The workers whose ability has fallen below the minimum of a role since the last call.
  std::vector<AgentId> take_unfit() { return std::exchange(unfit_, {}); }

 private:
  using WorkerAndKind = std::pair<AgentId, std::uint32_t>;
  /// The tasks of one worker and kind since that ability was last lowered.
  struct Evidence {
    /// The most work that the worker's ability explains.
    double explained_flops = 0;
    double needed_flops = 0;
    std::uint32_t tasks = 0;

    bool disproves_ability() const;
  };

  std::map<WorkerAndKind, Evidence> evidence_;
  /// The latest observation of each ability that was less than claimed.
  std::map<WorkerAndKind, std::uint32_t> lowered_;
  std::vector<AgentId> unfit_;
};

}  // namespace conclave
