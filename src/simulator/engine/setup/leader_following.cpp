#include "simulator/engine/setup/leader_following.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>

#include "core/assert.hpp"
#include "core/hosting/host_sockets.hpp"
#include "simulator/engine/network/link_faults.hpp"
#include "simulator/scenario/faults/link_leaders.hpp"

namespace conclave {

namespace {

/// Applies the rule of a fault to the links that it would select with the present leaders. Requires one thread.
class LeaderFollowingRule final : public LinkRule {
 public:
  LeaderFollowingRule(const LinkFault& fault, const LinkContext& context, const TrialLeaders& trial)
      : fault_(fault), groups_(groups_with_unnamed_leader(fault)), rule_(fault.rule.make(context)), trial_(trial) {}

  void judge(std::span<const Befallen> befallen, std::span<const Envelope> envelopes,
             std::span<Fate> fates) const override {
    const LinkScope& scope = present_scope();
    for (const Befallen& each : befallen) {
      const Envelope& envelope = envelopes[each.position];
      if (scope.covers_link(envelope.from, envelope.to)) rule_->judge({&each, 1}, envelopes, fates);
    }
  }

  bool loses() const override { return rule_->loses(); }
  bool doubles() const override { return rule_->doubles(); }
  bool reads_time() const override { return rule_->reads_time(); }
  bool interrupts() const override { return rule_->interrupts(); }

 private:
  const LinkScope& present_scope() const {
    const auto leader_of = [this](AgentRange group) { return trial_.leader_at(group, fault_.from); };
    if (scope_ && std::ranges::equal(leaders_, groups_, {}, {}, leader_of)) return *scope_;

    LinkFault named = fault_;
    leaders_.clear();
    for (const AgentRange group : groups_) name_leader(named, group, leaders_.emplace_back(leader_of(group)));

    const Placement& placement = trial_.placement;
    return scope_.emplace(named, interrupts(), static_cast<std::uint32_t>(placement.host_of_agent.size()),
                          placement.hosts, std::make_shared<const std::vector<std::uint32_t>>(placement.host_of_agent));
  }

  const LinkFault fault_;
  const std::vector<AgentRange> groups_;
  const std::unique_ptr<const LinkRule> rule_;
  const TrialLeaders& trial_;
  mutable std::vector<AgentId> leaders_;  ///< The leaders of `groups_` for which `scope_` was made.
  mutable std::optional<LinkScope> scope_;
};

bool judges_each_message(const LinkFault& fault, const Scenario& scenario) {
  const auto rule = fault.rule.make({scenario.roster, Stream(scenario.seed, "link")});
  return !rule->bandwidth() && !dynamic_cast<const StreamResetRule*>(rule.get());
}

/// The side keeps its unnamed leaders, so that the trial observes them.
void select_all_possible_leaders(LinkSide& side, std::uint32_t agents) {
  if (!side.leaders_of.empty()) side.agents = {AgentRange{AgentId{0}, agents}};
}

}  // namespace

AgentId TrialLeaders::leader_at(AgentRange group, Time at) const {
  const auto history = std::ranges::find(histories, group, &LeaderHistory::group);
  CONCLAVE_ASSERT(history != histories.end());
  return (*history)->leader_at(at);
}

void follow_leaders(LinkFault& fault, const Scenario& scenario, const TrialLeaders& leaders) {
  if (!judges_each_message(fault, scenario)) return;

  fault.rule.make = [written = fault, &leaders](const LinkContext& context) {
    return std::make_unique<LeaderFollowingRule>(written, context, leaders);
  };
  for (LinkDirection& direction : fault.directions) {
    select_all_possible_leaders(direction.senders, scenario.roster.size());
    for (LinkSide& side : direction.receivers) select_all_possible_leaders(side, scenario.roster.size());
  }
}

}  // namespace conclave
