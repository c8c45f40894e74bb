#include "protocols/auction/bidding/time_cost.hpp"

#include <algorithm>

#include "core/groups/host_price.hpp"

namespace conclave {

namespace {

bool states_own_cost(const BidderMember& member) {
  return member.cost || member.cost_least || member.cost_most;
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

void check_time_cost(const BidderOptions& options, const Value& written, Diagnostics& diagnostics) {
  if (!options.time_cost || options.strategy != Strategy::equilibrium) return;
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
