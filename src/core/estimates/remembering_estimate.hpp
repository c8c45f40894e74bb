// An estimate that keeps the facts which components compute from it about a group.
//
// Every client derives its timers from the load of all groups that use its replicas. If each computed that load itself,
// the start of a run would take time in proportion to the clients times their groups.
//
// An estimate that changes some facts of this one is not a RememberingEstimate, so it never sees these results.
#pragma once

#include <any>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <type_traits>
#include <typeindex>
#include <utility>

#include "core/estimates/transparent_estimate.hpp"
#include "core/roster.hpp"

namespace conclave {

class RememberingEstimate final : public TransparentEstimate {
 public:
  explicit RememberingEstimate(std::shared_ptr<const NetworkEstimate> whole)
      : TransparentEstimate(*whole), owned_(std::move(whole)) {}

  /// See remembered().
  template <class Compute, class Fact = std::invoke_result_t<Compute>>
  std::shared_ptr<const Fact> fact(const Group& group, const Compute& compute) const {
    // A computation can ask for other facts, so the lock is recursive.
    const std::scoped_lock lock(mutex_);
    std::any& known = facts_[{typeid(Compute), group.name}];
    if (!known.has_value()) known = std::make_shared<const Fact>(compute());
    return std::any_cast<std::shared_ptr<const Fact>>(known);
  }

  /// Call this when the options that the estimate shows have changed.
  void forget() { facts_.clear(); }

 private:
  const std::shared_ptr<const NetworkEstimate> owned_;
  mutable std::recursive_mutex mutex_;  ///< Agents that restart are constructed on the executor's threads.
  mutable std::map<std::pair<std::type_index, std::string>, std::any> facts_;
};

/// Returns the result of the lambda `compute`, which a RememberingEstimate calls only once for each group. The result
/// must depend only on the estimate, the roster and that group. It must not point into the roster, because the variants
/// of a search share one estimate.
template <class Compute, class Fact = std::invoke_result_t<Compute>>
std::shared_ptr<const Fact> remembered(const NetworkEstimate& estimate, const Group& group, const Compute& compute) {
  const auto* remembering = dynamic_cast<const RememberingEstimate*>(&estimate);
  return remembering ? remembering->fact(group, compute) : std::make_shared<const Fact>(compute());
}

}  // namespace conclave
