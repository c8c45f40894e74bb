#include "simulator/run/judge/run_work.hpp"

#include <algorithm>
#include <utility>

#include "core/component.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/judge/checker_set.hpp"

namespace conclave {

std::vector<const EventWork*> make_event_work(const Scenario& scenario, const RunFacts& facts) {
  const auto is_users = [](const GroupSection& group) {
    return !find_component(ProtocolKind::kName, group.protocol.name)->built_in ||
           std::ranges::any_of(
               group.layers, [](const auto& layer) { return !find_component(LayerKind::kName, layer.name)->built_in; });
  };
  const bool has_users_code = !scenario.python.empty() || std::ranges::any_of(scenario.groups, is_users);

  std::vector<const EventWork*> sources;
  for (const EventWorkInfo& kind : event_work_kinds())
    if (has_users_code || has_family(scenario, kind.family)) sources.push_back(&kind.source(facts));
  return sources;
}

std::vector<const WorkAccount*> all_accounts(const NamedOutcomes& outcomes, const UserWork& user_work,
                                             std::span<const EventWork* const> event_work) {
  std::vector<const WorkAccount*> all = user_work.accounts();
  for (const auto& [name, outcome] : outcomes)
    for (const WorkAccount* account : outcome->work_accounts()) all.push_back(account);
  for (const EventWork* source : event_work) all.push_back(&source->account());
  return all;
}

bool has_work_settled(const Scenario& scenario, const NamedOutcomes& outcomes, const UserWork& user_work) {
  const RunEnd end{Time(scenario.stop_at), false};
  std::vector<WorkCount> counts;
  const auto add = [&](const std::vector<const WorkAccount*>& accounts) {
    for (const WorkAccount* account : accounts)
      if (account->kind().role != WorkRole::auxiliary) counts.push_back(account->owed().count(end.at));
  };
  const auto offered = [](const WorkCount& count) { return count.offered > 0; };

  add(user_work.accounts());
  // Nothing shows when the requests of a workload end, if its protocol neither declares nor marks its work.
  for (std::size_t i = 0; i < scenario.groups.size() && std::ranges::none_of(counts, offered); i++)
    if (scenario.groups[i].workload && served_by(scenario.roster.groups()[i]).empty()) return false;
  for (const auto& [name, outcome] : outcomes) {
    add(outcome->work_accounts());
    for (WorkCount& count : outcome->work(end)) counts.push_back(std::move(count));
  }

  const auto has_in_flight = [&](const WorkAccount* account) {
    bool found = false;
    account->owed().each_with_in_flight(end.at, [&](const WorkUnit& unit) { found = found || unit.in_flight; });
    return found;
  };
  return std::ranges::any_of(counts, offered) &&
         std::ranges::none_of(counts, [](const WorkCount& count) { return count.open() > 0; }) &&
         std::ranges::none_of(all_accounts(outcomes, user_work), has_in_flight);
}

std::optional<Time> last_work(const Scenario& scenario, const NamedOutcomes& outcomes, const UserWork& user_work) {
  if (!has_work_settled(scenario, outcomes, user_work)) return std::nullopt;
  std::optional<Time> last;
  for (const WorkAccount* account : all_accounts(outcomes, user_work))
    if (account->kind().role != WorkRole::auxiliary)
      account->owed().each(Time(scenario.stop_at),
                           [&](const WorkUnit& unit) { last = std::max(last.value_or(unit.ended), unit.ended); });
  return last;
}

WorkLedger collect_work(const NamedOutcomes& outcomes, const UserWork& user_work,
                        std::span<const EventWork* const> event_work, std::span<const WorkAssessment> instances,
                        WorkResources resources, const FinishedRun& run, Advisories& advisories) {
  WorkLedger ledger(run, resources);
  const auto add = [&](const WorkAccount& account) {
    const auto has_kind = [&](const WorkAssessment& instance) { return instance.timing.contains(account.kind().name); };
    ledger.add(account,
               std::ranges::any_of(instances, has_kind) ? WorkLedger::Scope::divided : WorkLedger::Scope::plain);
  };

  for (const auto& [name, outcome] : outcomes)
    for (const WorkAccount* account : outcome->work_accounts())
      if (run.detail.auxiliary_work || account->kind().role != WorkRole::auxiliary) add(*account);
  for (const WorkAccount* account : user_work.accounts()) add(*account);
  for (const EventWork* source : event_work) ledger.add(source->account(), WorkLedger::Scope::undeclared);

  for (auto& warning : user_work.warnings()) advisories.warnings.emplace_back(std::move(warning));
  return ledger;
}

}  // namespace conclave
