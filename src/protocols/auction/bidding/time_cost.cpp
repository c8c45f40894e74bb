#include "protocols/auction/bidding/time_cost.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/groups/group_stack.hpp"
#include "core/groups/host_price.hpp"
#include "core/variants.hpp"
#include "protocols/auction/auction_options.hpp"

namespace conclave {

namespace {

bool states_own_cost(const BidderMember& member) {
  return member.cost || member.cost_least || member.cost_most;
}

/// Returns the fewest operations of the tasks that are listed for this group of bidders, or nothing if none computes.
std::optional<std::uint64_t> smallest_task(const Deployment& deployment) {
  const NetworkEstimate& estimate = deployment.estimate;
  std::optional<std::uint64_t> smallest;
  for (const Group& group : deployment.roster.groups()) {
    const auto seller =
        stack_options<AuctioneerOptions>(estimate, group.name, version_in_stack(estimate, group.name, "auctioneer"));
    if (!seller || std::ranges::count(seller->bidders.names, deployment.group.name) == 0) continue;

    for (const TaskOptions& task : seller->tasks)
      if (const std::uint64_t operations = task.operations.flops; operations > 0)
        smallest = std::min(smallest.value_or(operations), operations);
  }
  return smallest;
}

/// Amounts are whole millionths, so the rounding of a very small cost would choose the winners and distort the sums.
void check_unit_of_money(const BidderOptions& options, const Deployment& deployment, const Value& written,
                         Diagnostics& diagnostics) {
  constexpr Millionths kCostLeast = 50;  // Rounding changes this cost by at most 1%.
  const std::optional<std::uint64_t> operations = smallest_task(deployment);
  if (!operations || options.time_cost->millionths_per_hour == 0) return;

  for (const AgentId bidder : deployment.group.agents) {
    BidderAbility ability;
    apply_time_cost(options, deployment.group, bidder, deployment.estimate, ability);
    if (!ability.time_cost || ability.time_cost->of(*operations) >= kCostLeast) continue;

    diagnostics.error(written.at,
                      fmt::format("by its `host_price` or `time_cost`, a task costs {} less than {:.5f}, which is too "
                                  "little for amounts with six decimals",
                                  deployment.roster.name(bidder), static_cast<double>(kCostLeast) / kOne),
                      "expected all prices and reserves in a smaller unit of money, such as `400/h` for `0.4/h`");
    return;
  }
}

}  // namespace

void derive_time_cost(BidderOptions& options, const Deployment& deployment, Derivation& derivation) {
  const std::optional<PriceRate> price = host_price_of(deployment.estimate, deployment.group);
  const bool states_range = derivation.given("cost_least") || derivation.given("cost_most");
  const bool samples_default_costs = !states_range && options.costs.empty() && !options.caller;
  if (!options.time_cost && samples_default_costs) options.time_cost = price;

  if (price && options.time_cost != price)
    derivation.no_effect("time_cost",
                         "is not the group's `host_price`, which has no effect on bidders with stated costs");
}

void check_time_cost(const BidderOptions& options, const Deployment& deployment, const Value& written,
                     Diagnostics& diagnostics) {
  if (!options.time_cost) return;
  check_unit_of_money(options, deployment, written, diagnostics);

  if (options.strategy != Strategy::equilibrium) return;
  const Value* strategy = written.is_map() ? written.find("strategy") : nullptr;
  diagnostics.error(strategy ? strategy->at : written.at,
                    "no equilibrium is known for costs that follow from `host_price` or `time_cost`",
                    "expected `strategy: truthful`, or `cost_least` and `cost_most`");
}

void apply_time_cost(const BidderOptions& options, const Group& group, AgentId bidder, const NetworkEstimate& estimate,
                     BidderAbility& ability) {
  const std::size_t rank = group.agents.rank(bidder);
  if (!options.time_cost || (rank < options.members.size() && states_own_cost(options.members[rank]))) return;

  // The ideal network of scripted tests knows no hosts.
  const AgentsEstimate host = estimate.of({bidder, 1});
  const std::uint64_t core_flops =
      host.speed.flops > 0 ? host.speed.flops : static_cast<std::uint64_t>(ability.performance);
  ability.cost_least = 0;
  ability.cost_most = 0;
  ability.time_cost = {.price = static_cast<Millionths>(options.time_cost->millionths_per_hour),
                       .performance = std::max<std::uint64_t>(1, core_flops * std::max(1U, host.host_cores))};
}

}  // namespace conclave
