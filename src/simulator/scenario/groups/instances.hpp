// Finds the instances of a family: the sets of groups that work together, such as a shard with its clients.
//
// Checkers and outcomes are made for each instance, and get only the events of its agents. Keys by group in every
// checker are easy to forget, and renumbering the agents of an instance would need a translation of every event. The
// instances come from the scenario and not from the traffic, because a checker must see the first event. The totals
// come from a further outcome that sees the whole run, because percentiles cannot be added up, so outcomes then process
// each event twice. `belief`, `durability` and `certificates` still tell groups apart themselves, because one instance
// has several groups if a user's protocol does not declare which groups it uses.
//
// A component names the other groups of its instance in the option that its trait `joins` declares, and groups that are
// joined directly or through others form one instance. Where that trait is missing, the rules err towards one instance,
// because a checker that sees only a part of an exchange would report a violation:
//
//   - A built-in component, such as a delivery layer, carries whatever its group sends. Its group is joined with every
//     group that an option of its stack names, and with those of its overlay.
//   - A user's component can send to anybody, so its family has one instance.
//   - The same holds for a component whose options are not known, as in a driver without a scenario.
//
// Bidders that no auctioneer asks are no instance. A user's protocol without the trait makes its family one instance if
// it is of that family and no other group names it, if the family is consensus and the protocol has a workload but no
// family, or if the family's layers carry whatever it sends.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/component.hpp"
#include "core/roster.hpp"

namespace conclave {

struct Scenario;

struct FamilyInstance {
  std::string name;                 ///< the name of its leading group
  std::vector<std::size_t> groups;  ///< the positions of its groups in the roster, in ascending order
  /// The checks that its components list in the trait `own_checks`.
  std::set<std::string_view> own_checks{};
  bool only_own_checks = true;
};

struct FamilyInstances {
  /// The instances in the order of their first groups.
  std::vector<FamilyInstance> all;
  /// A user's group that does not say which groups it uses, if several instances have become one for that reason.
  std::string joined_by{};

  bool has_several() const { return all.size() > 1; }
};

class InstanceFinder {
 public:
  /// Borrows the scenario.
  explicit InstanceFinder(const Scenario& scenario);
  /// This constructor is for a driver without a scenario. It borrows both arguments.
  InstanceFinder(const Roster& roster, const NetworkEstimate& estimate);

  /// Returns the instances of a family. The family `any` has none.
  FamilyInstances of(std::string_view family) const;

 private:
  struct Stacked {
    const ComponentInfo* info;
    const Value* options;  ///< null if they are not known
  };
  struct Member;
  class Links;

  /// Adds a component to the last stack, with the protocols that it embeds, such as the client of `committed`.
  void add(const ComponentInfo* info, const Value* options);
  /// Appends the positions of the groups that a value names, at any depth.
  void find_groups(const Value& value, std::vector<std::size_t>& found) const;
  /// Returns the group's part in the family, and links the group with those that it joins.
  Member member_of(std::size_t group, std::string_view family, Links& links) const;
  void link_named_groups(Links& links) const;
  /// The first group that may use any instance of the family; null if there is none.
  const Group* undeclared_user(std::string_view family, const std::vector<Member>& members, const Links& links) const;
  /// False if a driver has not given the options that would name the other groups of an instance.
  bool knows_joins(std::string_view family) const;
  std::vector<FamilyInstance> collect(std::string_view family, const std::vector<Member>& members, Links& links) const;

  const Roster& roster_;
  std::vector<std::vector<Stacked>> stacks_;  ///< the components of each group
  std::set<std::size_t> offering_;            ///< the groups that have a workload
};

}  // namespace conclave
