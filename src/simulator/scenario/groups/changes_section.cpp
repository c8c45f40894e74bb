#include "simulator/scenario/groups/changes_section.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "core/groups/group_stake.hpp"
#include "core/member_plan.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "simulator/import/datasets/stake_table.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/groups/selection.hpp"
#include "simulator/scenario/groups/stake_section.hpp"

namespace conclave {

namespace {

/// The maximum of a group's `count` times its changes, because each configuration has a weight for every replica.
constexpr std::uint64_t kPlannedWeightsMax = 10'000'000;

bool check_changes_members(const Value& entry, const GroupSection& group, Diagnostics& diagnostics) {
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol.name);
  if (!protocol) return false;  // the unknown protocol has been reported
  if (protocol->traits.replica.changes_members) return true;

  std::vector<std::string_view> names;
  for (const ComponentInfo& component : all_components())
    if (component.traits.replica.changes_members) names.push_back(component.name);
  const std::string_view key = group.changes ? "changes" : "members";
  diagnostics.error(place_of(entry, key),
                    fmt::format("`{}` cannot use `{}`: its members are fixed", protocol->name, key),
                    fmt::format("protocols that declare `changes_members`: {}", join_text(names, ", ")));
  return false;
}

/// Reports the options of the protocol that assume fixed members.
void check_options_with_plan(const Value& options, const Group& group, Diagnostics& diagnostics) {
  const auto reject = [&](std::string_view key, std::string_view reason) {
    if (const Value* given = options.find(key); given && (given->is_scalar() || !given->items.empty()))
      diagnostics.error(given->at, fmt::format("`{}` cannot be combined with `members` or `changes`", key),
                        fmt::format("remove `{}`: {}", key, reason));
  };

  reject("f", "each configuration has its own fault bound");
  reject("leaders", "the configurations determine the leaders");
  if (traits_of(ProtocolKind::kName, group.protocol).replica.rotates_leader)
    return reject("first_leader", "the configurations determine the leaders");

  const Value* first = options.find("first_leader");
  Diagnostics already_checked;
  const auto rank = first ? ParamType<std::uint32_t>::read(*first, already_checked) : std::nullopt;
  if (rank && *rank < group.agents.count && !group.plan->is_member(*rank, 0))
    diagnostics.error(first->at, fmt::format("the first leader {}[{}] is not in `members`", group.name, *rank),
                      fmt::format("expected the rank of a member, such as {}", group.plan->first_member(0)));
}

/// Applies the changes in order. It stops after one with an error, because the later members are then unknown.
class PlanBuilder {
 public:
  PlanBuilder(const GroupSection& section, Draft& draft)
      : section_(section),
        roster_(draft.scenario.roster),
        group_(roster_.groups().back()),
        diagnostics_(draft.diagnostics),
        errors_before_(diagnostics_.count()),
        joining_(group_),
        weights_(section.count) {}

  /// Returns the plan, or null after an error.
  std::shared_ptr<const MemberPlan> build(const Value& entry, std::vector<ChangeSection>& changes) {
    const Value members = section_.members ? section_.members->written : Value::scalar(group_.name);
    for (const std::uint32_t rank : ranks(members)) weights_[rank] = joining_.weight(rank);
    add_configuration(kStartOfRun, members.at);

    for (std::size_t i = 0; i < changes.size() && !failed(); i++) apply(changes[i], entry.find("changes")->items[i]);
    if (failed()) return nullptr;
    return std::make_shared<const MemberPlan>(std::move(configurations_), decides_by_majority(group_));
  }

 private:
  bool failed() const { return diagnostics_.count() > errors_before_; }

  /// Only the first error of a plan is reported: a range would repeat it for each rank.
  void report(Location at, std::uint32_t rank, std::string_view problem, std::string hint) {
    if (!failed()) diagnostics_.error(at, fmt::format("{}[{}] {}", group_.name, rank, problem), std::move(hint));
  }

  std::set<std::uint32_t> ranks(const Value& selection) {
    for (const Value& term : selection.is_list() ? selection.items : std::vector{selection})
      if (term.text.substr(0, term.text.find('[')) != group_.name)
        diagnostics_.error(term.at, fmt::format("`{}` is not in the group `{}`", term.text, group_.name),
                           fmt::format("expected such as `{0}[3]` or `{0}[0..2]`", group_.name));
      else if (term.text.ends_with("[leader]"))
        diagnostics_.error(term.at, "a plan is fixed before the run, when the leader is not known",
                           "name a replica; where leaders are elected, `first_leader` makes it the first one");

    std::set<std::uint32_t> all;
    if (failed()) return all;
    for (const AgentRange range : select_agents(selection, roster_, diagnostics_))
      for (const AgentId id : range) all.insert(group_.agents.rank(id));
    return all;
  }

  void apply(ChangeSection& change, const Value& written) {
    if (const Duration previous = configurations_.back().at - kStartOfRun; change.at < previous)
      return diagnostics_.error(place_of(written, "at"),
                                fmt::format("a change at {} follows one at {}", text(change.at), text(previous)),
                                "list the changes in the order of their times");

    const std::vector<std::uint64_t> before = weights_;
    const auto added = change.add ? ranks(change.add->written) : std::set<std::uint32_t>();
    const auto removed = change.remove ? ranks(change.remove->written) : std::set<std::uint32_t>();

    for (const std::uint32_t rank : removed) {
      const Location at = place_of(written, "remove");
      if (added.contains(rank)) report(at, rank, "is both added and removed", "write two changes");
      if (before[rank] == 0) report(at, rank, "is not a member before this change", "only a member can be removed");
      weights_[rank] = 0;
    }

    for (const std::uint32_t rank : added) {
      if (before[rank] > 0)
        report(place_of(written, "add"), rank, "is already a member",
               "`members` lists the members at the start, by default the whole group");
      weights_[rank] = joining_.weight(rank);
    }

    set_stake(change.stake.written, added);
    for (const std::uint32_t rank : added)
      if (weights_[rank] == 0)
        report(place_of(written, "add"), rank, "would join with a stake of 0", "give it a `stake` in this change");

    if (!failed() && weights_ == before)
      diagnostics_.error(written.at, "this change has no effect", "expected `add`, `remove`, or a different `stake`");
    add_configuration(Time(change.at), written.at);
  }

  void set_stake(Value& amounts, const std::set<std::uint32_t>& added) {
    if (!amounts.entries.empty() && !section_.stake)
      return diagnostics_.error(
          amounts.at, fmt::format("the group `{}` has no `stake` to change", group_.name),
          traits_of(ProtocolKind::kName, group_.protocol).replica.counts_stake
              ? "give the group a `stake` with one amount per replica"
              : fmt::format("`{}` has no weighted votes; use `add` and `remove`", group_.protocol));

    std::set<std::uint32_t> named;
    for (Value::Entry& amount : amounts.entries) {
      const std::uint64_t weight = read_weight(amount.value, section_.stake->exponent, diagnostics_);
      amount.value = ParamType<std::uint64_t>::write(weight);
      for (const std::uint32_t rank : ranks(Value::scalar(amount.key, true, amount.at))) {
        if (!named.insert(rank).second) report(amount.at, rank, "has two amounts in this change", "expected one");
        if (weights_[rank] == 0 && !added.contains(rank))
          report(amount.at, rank, "is not a member after this change", "name it in `add`, or give it no stake");
        weights_[rank] = weight;
      }
    }
  }

  void add_configuration(Time from, Location at) {
    if (failed()) return;
    std::uint64_t total = 0;
    for (const std::uint64_t weight : weights_) total = std::min(total + weight, kWrittenStakeMax + 1);
    if (total == 0)
      return diagnostics_.error(at, "this leaves the group without members", "expected at least one that can vote");
    if (total > kWrittenStakeMax)
      return diagnostics_.error(at, "the total weight after this change is too large",
                                fmt::format("expected at most {}; use fewer digits in `stake`", kWrittenStakeMax));

    configurations_.push_back({from, Stake(weights_)});
  }

  const GroupSection& section_;
  const Roster& roster_;
  const Group& group_;
  Diagnostics& diagnostics_;
  const std::size_t errors_before_;
  const Stake joining_;
  std::vector<std::uint64_t> weights_;  ///< the weight of each rank after the changes so far
  std::vector<PlannedConfiguration> configurations_;
};

void reject_late_changes(const std::string& group, const std::vector<ChangeSection>& changes, Draft& draft) {
  const Duration stop_at = draft.section.stop_at;
  const auto late = std::ranges::lower_bound(changes, stop_at, {}, &ChangeSection::at);
  if (late == changes.end()) return;
  draft.diagnostics.error(place_of(draft.document, "stop_at"),
                          fmt::format("`agents.{}.changes[{}]` is due at {}, when the run is over at {}", group,
                                      late - changes.begin(), text(late->at), text(stop_at)));
}

}  // namespace

const ParamTable& ChangeSection::params() {
  static const auto table =
      Params<ChangeSection>()
          .require("at", &ChangeSection::at, "time from which the change is due; it also waits for the previous change")
          .add("add", &ChangeSection::add, "replicas of the group that become members")
          .add("remove", &ChangeSection::remove, "members that leave; their processes continue to run")
          .add("stake", &ChangeSection::stake,
               "new amounts in the unit of the group's `stake`, as in `{ \"replica[1]\": 40 }`; 0 removes a member");
  return table;
}

std::optional<std::shared_ptr<const Selection>> ParamType<std::shared_ptr<const Selection>>::read(
    const Value& value, Diagnostics& diagnostics) {
  std::optional<Selection> members = ParamType<Selection>::read(value, diagnostics);
  if (!members) return std::nullopt;
  return std::make_shared<const Selection>(std::move(*members));
}

std::optional<std::shared_ptr<const ChangeList>> ParamType<std::shared_ptr<const ChangeList>>::read(
    const Value& value, Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  auto entries = ParamType<std::vector<ChangeSection>>::read(value, diagnostics);
  if (!entries || diagnostics.count() > errors_before) return std::nullopt;
  return entries->empty() ? nullptr : std::make_shared<const ChangeList>(ChangeList{std::move(*entries)});
}

void complete_plan(const Value& entry, GroupSection& group, Draft& draft) {
  if ((!group.members && !group.changes) || !check_changes_members(entry, group, draft.diagnostics)) return;
  Roster& roster = draft.scenario.roster;
  const bool unread =
      (entry.find("stake") && !roster.groups().back().stake) || (entry.find("members") && !group.members);
  if (unread && !draft.diagnostics.empty()) return;  // the unreadable key has been reported

  ChangeList changes = group.changes ? *group.changes : ChangeList();
  if (changes.entries.size() > kPlannedWeightsMax / group.count)
    return draft.diagnostics.error(
        place_of(entry, "changes"),
        fmt::format("{} changes are too many for {}", changes.entries.size(), counted(group.count, "replica")),
        fmt::format("expected at most {}", kPlannedWeightsMax / group.count));

  auto plan = PlanBuilder(group, draft).build(entry, changes.entries);
  if (!plan) return;
  roster.set_plan(roster.groups().size() - 1, std::move(plan));

  if (const Value* options = entry.find(group.protocol.name))
    check_options_with_plan(*options, roster.groups().back(), draft.diagnostics);
  reject_late_changes(group.name, changes.entries, draft);
  if (group.changes) group.changes = std::make_shared<const ChangeList>(std::move(changes));
}

}  // namespace conclave
