#include "protocols/auction/market_scales.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/groups/group_stack.hpp"
#include "core/options/implied_options.hpp"
#include "core/variants.hpp"
#include "protocols/auction/bidder_options.hpp"
#include "protocols/auction/bidding/model_bidding.hpp"
#include "protocols/auction/selling/model_tasks.hpp"

namespace conclave {

namespace {

/// The highest reserve is at most this many times the scale of cost, and at most as many derived decrements.
constexpr std::uint64_t kScalesPerReserveMax = 100'000;
/// The default `epsilon` is at most this part of the highest reserve.
constexpr std::uint64_t kStepsPerAmount = 1000;

Factor part_of_amount(Factor whole, std::uint64_t parts) {
  return Factor{std::max<std::uint64_t>(1, whole.millionths / parts)};
}

/// The highest values among the invited bidders.
struct BidderExtremes {
  Millionths cost = 0;
  Millionths quality = kOne;
  ComputeSpeed speed{0};
};

Millionths highest_cell(const CostRow& row) {
  Millionths highest = 0;
  for (const std::optional<Millionths>& cell : row.costs) highest = std::max(highest, cell.value_or(0));
  return highest;
}

Millionths highest_way_cost(const AuctioneerOptions& options, const BidderTraits& bidder) {
  if (!bidder.place) return 0;
  double longest = 0;
  for (const TaskOptions& task : options.tasks)
    if (const std::optional<Place> place = place_at(task.x, task.y))
      longest = std::max(longest, Place::distance(*bidder.place, *place));
  const double cost = longest * static_cast<double>(bidder.way_cost.millionths);
  return static_cast<Millionths>(std::min(cost, static_cast<double>(kMillionthsMax)));
}

/// Token counts can be random, so this prices a sample of each row of `tasks`, which is the same for all seeds.
Millionths highest_model_cost(const AuctioneerOptions& options, const CallerOptions& caller, Deployment deployment) {
  constexpr std::uint64_t kSamplesPerRow = 16;
  deployment.seed = 0;
  const ModelTasks model_tasks(options, deployment);
  const ModelBidding model(caller, deployment);

  Millionths highest = 0;
  for (std::uint64_t number = 1; number <= kSamplesPerRow * options.tasks.size(); number++) {
    AuctionTask task = options.task(number, Stream(deployment.seed, "tasks"));
    Outbox unused;
    model_tasks.prepare(task, options.plan(number), unused);
    highest = std::max(highest, model.ability(task).value_or(DoneSo()).cost);
  }
  return highest;
}

void add_bidder_group(const AuctioneerOptions& options, const Group& group, const Deployment& deployment,
                      BidderExtremes& highest) {
  const NetworkEstimate& estimate = deployment.estimate;
  const auto bidders =
      stack_options<BidderOptions>(estimate, group.name, version_in_stack(estimate, group.name, "bidder"));
  if (!bidders) {
    // A user's protocol does not declare its costs.
    highest.cost = std::max(highest.cost, millionths(options.highest_reserve()));
    for (const AgentId id : group.agents) highest.speed = std::max(highest.speed, estimate.of({id, 1}).speed);
    return;
  }

  Millionths listed_cost = 0;
  for (const CostRow& row : bidders->costs) listed_cost = std::max(listed_cost, highest_cell(row));
  if (bidders->qualities)
    for (const QualityRow& row : *bidders->qualities)
      highest.quality = std::max(highest.quality, highest_cell(row.cells));
  if (bidders->caller) highest.cost = std::max(highest.cost, highest_model_cost(options, *bidders->caller, deployment));

  for (const AgentId id : group.agents) {
    const BidderTraits own = bidders->traits_of(group.agents.rank(id));
    highest.speed = std::max(highest.speed, own.speed.value_or(estimate.of({id, 1}).speed));
    if (bidders->caller) continue;

    const Millionths cost = bidders->costs.empty() ? millionths(own.cost_most) : listed_cost;
    highest.cost = std::max(highest.cost, cost + highest_way_cost(options, own));
    if (!bidders->qualities) highest.quality = std::max(highest.quality, millionths(own.quality_most));
  }
}

/// Prices fall from the reserve. This default is implied, because the checks of a task's `due` depend on it.
Value epsilon_for_reserve(const AuctioneerOptions& options) {
  if (!options.make_mechanism()->in_rounds()) return {};
  return ParamType<Factor>::write(part_of_amount(options.highest_reserve(), kStepsPerAmount));
}

const bool kEpsilonImplied = declare_implied_option<AuctioneerOptions, epsilon_for_reserve>("epsilon");

}  // namespace

void derive_scales(AuctioneerOptions& options, const Deployment& deployment, Derivation& derivation) {
  const auto mechanism = options.make_mechanism();
  const auto rule = make_by_name<ScoringCatalog>(options.scoring.published());

  // Any larger amount would have to come from the market, whose other bidders would then choose the winner.
  if (mechanism->by_score() && rule->quasi_linear() && !derivation.given("risk_aversion"))
    options.risk_aversion = Factor{1};
  if (!rule->needs_scales() && !mechanism->in_rounds()) return;

  BidderExtremes highest;
  for (const std::string& group : options.bidders.names)
    add_bidder_group(options, *deployment.roster.find(group), deployment, highest);

  const Factor reserve = std::max(options.highest_reserve(), Factor{1});
  const Factor finest = part_of_amount(reserve, kScalesPerReserveMax);
  const Factor dearest =
      highest.cost == 0 ? reserve : std::clamp(Factor{static_cast<std::uint64_t>(highest.cost)}, finest, reserve);

  if (rule->needs_scales()) {
    if (!options.scales.cost) options.scales.cost = derivation.given("tasks.reserve") ? reserve : dearest;
    if (!options.scales.quality) options.scales.quality = Factor{static_cast<std::uint64_t>(highest.quality)};
    if (!options.scales.performance && highest.speed.flops > 0) options.scales.performance = highest.speed;
  }

  // Costs far below the reserve need finer steps, for whose rounds a task with `due` may have no time.
  constexpr std::uint64_t kStepsPerCostLeast = 100;
  const bool has_due = std::ranges::any_of(options.tasks, [](const TaskOptions& task) { return task.due.has_value(); });
  if (mechanism->in_rounds() && !has_due && !derivation.given("epsilon"))
    options.epsilon = std::min(options.epsilon, std::max(part_of_amount(dearest, kStepsPerCostLeast), finest));
}

void check_scales(const AuctioneerOptions& options, const Value& written, Diagnostics& diagnostics) {
  const Factor finest = part_of_amount(options.highest_reserve(), kScalesPerReserveMax);
  if (options.scales.cost.value_or(finest) >= finest) return;

  const Value* stated = written.is_map() ? written.find("scales") : nullptr;
  diagnostics.error(stated ? stated->at : written.at,
                    fmt::format("`scales.cost` is too small for a `reserve` of {}", text(options.highest_reserve())),
                    fmt::format("expected at least {}", text(finest)));
}

}  // namespace conclave
