#include "simulator/scenario/groups/instances.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <tuple>
#include <utility>

#include "core/groups/group_stack.hpp"
#include "core/offers.hpp"
#include "core/overlay.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

constexpr std::string_view kJoinsNothing = "nothing";

/// Returns the option that names the groups which a component joins, or an empty text if it declares none. For clients
/// and replicas, it follows from their other traits.
std::string_view joining_option(const Traits& traits) {
  if (!traits.instance.joins.empty()) return traits.instance.joins;
  if (traits.instance.addresses_groups || traits.replica.quorum != QuorumRule::undeclared) return kJoinsNothing;
  return traits.client ? "replicas" : "";
}

void add_listed_checks(std::string_view list, std::set<std::string_view>& checks) {
  for (std::size_t at = 0; (at = list.find_first_not_of(", ", at)) != std::string_view::npos;) {
    const std::size_t end = std::min(list.find(',', at), list.size());
    checks.insert(list.substr(at, end - at));
    at = end;
  }
}

}  // namespace

/// A group's part in one family.
struct InstanceFinder::Member {
  bool belongs = false;
  bool declared = false;    ///< one of its components of the family says which groups it joins
  bool known_peers = true;  ///< all its components of the family have that trait, or run programs
  bool leads = false;
  bool serves = false;  ///< it has work of its own
  bool replicates = false;
};

/// Disjoint sets of groups.
class InstanceFinder::Links {
 public:
  explicit Links(std::size_t groups) : parents_(groups), joined_(groups) {
    std::iota(parents_.begin(), parents_.end(), std::size_t{0});
  }

  /// The first group of the set.
  std::size_t first_of(std::size_t group) {
    while (parents_[group] != group) group = parents_[group] = parents_[parents_[group]];
    return group;
  }
  void link(std::size_t one, std::size_t other) {
    const std::size_t first = first_of(one), second = first_of(other);
    parents_[std::max(first, second)] = std::min(first, second);
  }
  /// Links the two, and makes the second a member of the family whatever its protocol is.
  void join(std::size_t group, std::size_t named) {
    link(group, named);
    joined_[named] = true;
  }
  bool is_joined(std::size_t group) const { return joined_[group]; }

 private:
  std::vector<std::size_t> parents_;
  std::vector<bool> joined_;
};

InstanceFinder::InstanceFinder(const Scenario& scenario) : roster_(scenario.roster) {
  for (const GroupSection& group : scenario.groups) {
    stacks_.emplace_back();
    add(find_component(ProtocolKind::kName, group.protocol.name), &group.protocol.options);
    for (const auto& layer : group.layers) add(find_component(LayerKind::kName, layer.name), &layer.options);
    if (group.workload) offering_.insert(stacks_.size() - 1);
  }
}

InstanceFinder::InstanceFinder(const Roster& roster, const NetworkEstimate& estimate) : roster_(roster) {
  for (const Group& group : roster.groups()) {
    stacks_.emplace_back();
    add(find_component(ProtocolKind::kName, group.protocol), estimate.options(group.name, group.protocol));
    for (const ComponentInfo* layer : stack_layers(estimate, group))
      add(layer, estimate.options(group.name, layer->name));
    if (offered_load(estimate, group.agents)) offering_.insert(stacks_.size() - 1);
  }
}

void InstanceFinder::add(const ComponentInfo* info, const Value* options) {
  if (!info) return;
  stacks_.back().push_back({info, options});
  if (!options || info->traits.instance.addresses_groups) return;
  for (const Value::Entry& option : options->entries) {
    const ComponentInfo* embedded = option.value.is_map() ? find_component(ProtocolKind::kName, option.key) : nullptr;
    if (embedded && (embedded->traits.client || !embedded->traits.instance.joins.empty()))
      stacks_.back().push_back({embedded, &option.value});
  }
}

void InstanceFinder::find_groups(const Value& value, std::vector<std::size_t>& found) const {
  if (const Group* group = value.is_scalar() ? roster_.find(value.text) : nullptr)
    found.push_back(static_cast<std::size_t>(group - roster_.groups().data()));
  for (const Value& item : value.items) find_groups(item, found);
  for (const Value::Entry& entry : value.entries) find_groups(entry.value, found);
}

InstanceFinder::Member InstanceFinder::member_of(std::size_t group, std::string_view family, Links& links) const {
  const auto is_of_family = [&](std::size_t other) {
    return std::ranges::any_of(stacks_[other], [&](const Stacked& each) { return each.info->family == family; });
  };

  Member member;
  for (const auto& [info, options] : stacks_[group]) {
    const Traits& traits = info->traits;
    const std::string_view option = joining_option(traits);
    std::vector<std::size_t> named;
    if (const Value* value = options && options->is_map() ? options->find(option) : nullptr) find_groups(*value, named);

    // A protocol of no family belongs to that of the groups which it joins.
    if (info->family != family && (info->family != "any" || std::ranges::none_of(named, is_of_family))) continue;
    const bool replicates = traits.replica.quorum != QuorumRule::undeclared;
    if (traits.instance.addresses_groups && !replicates) continue;  // a guest of the instances that it addresses

    member.belongs = true;
    member.known_peers = member.known_peers && (traits.known_peers || traits.external);
    member.leads = member.leads || traits.instance.leads;
    member.serves = member.serves || !traits.serves.empty();
    member.replicates = member.replicates || replicates;
    member.declared = member.declared || option == kJoinsNothing || !named.empty();
    for (const std::size_t other : named) links.join(group, other);
  }
  return member;
}

void InstanceFinder::link_named_groups(Links& links) const {
  std::map<const Overlay*, std::size_t> overlays;
  for (std::size_t group = 0; group < stacks_.size(); group++) {
    std::vector<std::size_t> named;
    for (const Stacked& component : stacks_[group])
      if (component.options) find_groups(*component.options, named);
    if (const Overlay* overlay = overlay_of(roster_, roster_.groups()[group].agents.first))
      named.push_back(overlays.try_emplace(overlay, group).first->second);
    for (const std::size_t other : named) links.link(group, other);
  }
}

const Group* InstanceFinder::undeclared_user(std::string_view family, const std::vector<Member>& members,
                                             const Links& links) const {
  const auto is_open = [&](std::size_t group) {
    return members[group].belongs && !members[group].declared && !links.is_joined(group);
  };
  bool carries = false;
  for (std::size_t group = 0; group < members.size(); group++)
    carries = carries || (is_open(group) && members[group].known_peers);
  const bool has_replicas = std::ranges::any_of(members, &Member::replicates);

  for (std::size_t group = 0; group < members.size(); group++)
    for (const auto& [info, options] : stacks_[group]) {
      const bool is_open_client = is_open(group) && info->traits.client && info->family == family;
      if (info->traits.known_peers && !is_open_client) continue;
      if (!info->traits.instance.joins.empty()) continue;
      // A protocol of no family can be a client that the user has written.
      const bool may_request = has_replicas && info->kind == ProtocolKind::kName && info->family == "any" &&
                               !links.is_joined(group) && !members[group].declared &&
                               (info->traits.client || offering_.contains(group)) &&
                               !info->traits.instance.addresses_groups;
      if (carries || is_open(group) || may_request) return &roster_.groups()[group];
    }
  return nullptr;
}

std::vector<FamilyInstance> InstanceFinder::collect(std::string_view family, const std::vector<Member>& members,
                                                    Links& links) const {
  std::map<std::size_t, std::vector<std::size_t>> sets;
  for (std::size_t group = 0; group < members.size(); group++) sets[links.first_of(group)].push_back(group);

  const auto rank = [&](std::size_t group) {
    const Member& member = members[group];
    return std::tuple(member.leads, member.replicates, links.is_joined(group), member.belongs);
  };
  const bool has_leaders = std::ranges::any_of(members, &Member::leads);
  const auto is_active = [&](std::size_t group) {
    // Where some groups lead, the others wait to be asked, as bidders do.
    return members[group].belongs && roster_.groups()[group].agents.count > 0 &&
           (!has_leaders || members[group].leads || members[group].serves);
  };

  const auto protocol = [&](std::size_t group) -> std::string_view { return roster_.groups()[group].protocol; };
  std::set<std::string_view> servers;  // protocols that work for groups of another protocol
  for (const auto& [first, groups] : sets) {
    const auto differs = [&, own = protocol(first)](std::size_t other) { return protocol(other) != own; };
    if (std::ranges::none_of(groups, differs)) continue;
    for (const std::size_t group : groups)
      if (!offering_.contains(group)) servers.insert(protocol(group));
  }
  // A server that nobody names, such as a backup provider, cannot give a check a case.
  const auto is_spare = [&](std::size_t group) {
    return !members[group].declared && !offering_.contains(group) && servers.contains(protocol(group));
  };

  std::vector<FamilyInstance> all;
  for (auto& [first, groups] : sets) {
    if (std::ranges::none_of(groups, is_active)) continue;
    FamilyInstance instance{roster_.groups()[*std::ranges::max_element(groups, {}, rank)].name, std::move(groups)};
    const bool spare = instance.groups.size() == 1 && is_spare(first);
    for (const std::size_t group : instance.groups)
      for (const auto& [info, options] : stacks_[group]) {
        if (spare || info->family != family) continue;
        add_listed_checks(info->traits.instance.own_checks, instance.own_checks);
        instance.only_own_checks = instance.only_own_checks && info->traits.instance.only_own_checks;
      }
    all.push_back(std::move(instance));
  }
  return all;
}

bool InstanceFinder::knows_joins(std::string_view family) const {
  for (const std::vector<Stacked>& stack : stacks_)
    for (const auto& [info, options] : stack)
      if (!options && info->family == family && joining_option(info->traits) != kJoinsNothing) return false;
  return true;
}

FamilyInstances InstanceFinder::of(std::string_view family) const {
  if (family == "any") return {};
  Links links(stacks_.size());
  std::vector<Member> members;
  members.reserve(stacks_.size());
  for (std::size_t group = 0; group < stacks_.size(); group++) members.push_back(member_of(group, family, links));

  bool all_declared = true;
  for (std::size_t group = 0; group < members.size(); group++)
    all_declared = all_declared && (!members[group].belongs || members[group].declared || links.is_joined(group));
  if (!all_declared) link_named_groups(links);

  FamilyInstances found{collect(family, members, links)};
  if (!found.has_several()) return found;

  const Group* user = undeclared_user(family, members, links);
  if (!user && knows_joins(family)) return found;

  const auto is_declared = [&](const FamilyInstance& instance) {
    return std::ranges::any_of(instance.groups, [&](std::size_t group) { return members[group].declared; });
  };
  const bool loses_instances = user && std::ranges::count_if(found.all, is_declared) > 1;
  for (std::size_t group = 1; group < members.size(); group++) links.link(0, group);
  return {collect(family, members, links), loses_instances ? user->name : ""};
}

}  // namespace conclave
