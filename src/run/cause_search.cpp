#include "run/cause_search.hpp"

#include <algorithm>
#include <iterator>
#include <numeric>

namespace conclave {

namespace {

FaultSet faults_without(const FaultSet& faults, const FaultSet& removed) {
  FaultSet rest;
  std::ranges::set_difference(faults, removed, std::back_inserter(rest));
  return rest;
}

/// Removes ever smaller blocks while the check still fails, as delta debugging does, but never one of `kept`.
FaultSet minimal_faults(FaultSet faults, const FaultSet& kept, const FailsWith& fails_with) {
  FaultSet removable = faults_without(faults, kept);
  for (std::size_t block = removable.size(); block > 0; block = block == 1 ? 0 : (block + 1) / 2) {
    for (std::size_t first = 0; first < removable.size();) {
      const auto begin = removable.begin() + static_cast<std::ptrdiff_t>(first);
      const auto end = begin + static_cast<std::ptrdiff_t>(std::min(block, removable.size() - first));
      FaultSet rest = faults_without(faults, {begin, end});
      if (fails_with(rest).value_or(false)) {
        faults = std::move(rest);
        removable.erase(begin, end);
      } else {
        first += block;
      }
    }
  }
  return faults;
}

}  // namespace

FaultRoles find_fault_roles(std::size_t faults, std::size_t runs, const FailsWith& fails_with) {
  FaultRoles roles{.fails_without_faults = fails_with({})};
  if (roles.fails_without_faults != false) return roles;
  FaultSet all(faults);
  std::iota(all.begin(), all.end(), std::size_t{0});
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
    (redundant ? roles.redundant : roles.untested).push_back(fault);
  }
  return roles;
}

}  // namespace conclave
