// Describes the tasks in an auctioneer's options for observers.

#include <algorithm>

#include "core/groups/group_stack.hpp"
#include "protocols/auction/auction_options.hpp"
#include "words/auction/task_plan.hpp"
#include "words/auction/task_terms.hpp"

namespace conclave {
namespace {

std::optional<TaskPlan> plan_of_auctioneers(const RunFacts& facts, const Group& group) {
  const auto found = stack_options<AuctioneerOptions>(facts.estimate, group.name, group.protocol);
  if (!found) return std::nullopt;

  const auto waits = [first = found->plan(1).earliest](const TaskOptions& plan) {
    return plan.due || plan.earliest != first;
  };
  const auto describe = [options = *found, draws = Stream(facts.seed, "tasks")](std::uint64_t number) {
    const TaskOptions& plan = options.plan(number);
    AuctionTask task = options.task(number, draws);
    task.within = plan.given_within.value_or(Duration::max());  // the default excludes no bidder
    if (plan.calls) task.calls.emplace();
    return task;
  };

  const bool sold_at_once = found->busy_wait == Duration::zero() && std::ranges::none_of(found->tasks, waits);
  TaskPlan all{found->terms(), found->asked(facts.roster.whole()), sold_at_once ? found->lot : 1, describe};

  const AgentsEstimate link = facts.estimate.of(group.agents);
  for (const TaskOptions& plan : found->tasks) {
    const Duration start = plan.earliest + link.transmission(plan.input.bytes);
    all.times_until_due.push_back(plan.due ? *plan.due - start : Duration::max());
    if (plan.earliest > Duration::zero())
      all.planned_delay = std::max(all.planned_delay, start + found->bidding_most() + found->contract_most());
  }
  return all;
}

std::vector<AuctionTerms> terms_of_auctioneers(const RunFacts& facts, const Group& group) {
  const auto found = stack_options<AuctioneerOptions>(facts.estimate, group.name, group.protocol);
  const auto has_criteria = [](const TaskOptions& task) { return !task.criteria.entries.empty(); };
  if (!found || std::ranges::none_of(found->tasks, has_criteria)) return {};

  std::vector<AuctionTerms> cycle;
  for (const TaskOptions& task : found->tasks) cycle.push_back(found->terms_of(task));
  return cycle;
}

const bool registered =
    declare_task_plan("auctioneer", &plan_of_auctioneers) && declare_task_terms("auctioneer", &terms_of_auctioneers);

}  // namespace
}  // namespace conclave
