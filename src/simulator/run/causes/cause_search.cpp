#include "simulator/run/causes/cause_search.hpp"

#include <algorithm>
#include <iterator>

#include "simulator/run/causes/minimiser.hpp"

namespace conclave {

namespace {

FaultSet faults_without(const FaultSet& faults, const FaultSet& removed) {
  FaultSet rest;
  std::ranges::set_difference(faults, removed, std::back_inserter(rest));
  return rest;
}

/// Returns a minimal failing set that contains `kept`. The first faults are removed first.
FaultSet minimal_faults(const FaultSet& faults, const FaultSet& kept, const FailsWith& fails_with) {
  const auto with_kept = [&](const Positions& descending) {
    FaultSet all;
    std::merge(kept.begin(), kept.end(), descending.rbegin(), descending.rend(), std::back_inserter(all));
    return all;
  };
  const FaultSet removable = faults_without(faults, kept);
  return with_kept(minimise({removable.rbegin(), removable.rend()},
                            [&](const Positions& rest) { return fails_with(with_kept(rest)).value_or(false); }));
}

}  // namespace

FaultRoles find_fault_roles(std::size_t faults, std::size_t runs, const FailsWith& fails_with) {
  FaultRoles roles{.fails_without_faults = fails_with({})};
  if (roles.fails_without_faults != false) return roles;

  const FaultSet all = all_positions(faults);
  std::vector<std::optional<bool>> fails_without(faults);
  const auto leave_out_each = [&](const FaultSet& candidates) {
    for (const std::size_t fault : candidates) {
      if (fails_without[fault]) continue;
      fails_without[fault] = fails_with(faults_without(all, {fault}));
      if (fails_without[fault] == false) roles.necessary.push_back(fault);
    }
  };

  // With more faults than runs, halving finds the few that matter, and only those are left out one by one.
  if (faults < runs) leave_out_each(all);
  roles.sufficient = minimal_faults(all, roles.necessary, fails_with);
  leave_out_each(roles.sufficient);

  for (const std::size_t fault : faults_without(all, roles.necessary)) {
    const bool redundant = fails_without[fault] || !std::ranges::binary_search(roles.sufficient, fault);
    FaultSet& role = redundant ? roles.redundant : roles.untested;
    role.push_back(fault);
  }
  return roles;
}

}  // namespace conclave
