#include "protocols/auction/timing/task_limits.hpp"

#include <algorithm>
#include <limits>

#include "core/derivation.hpp"
#include "core/groups/group_stack.hpp"
#include "core/variants.hpp"
#include "protocols/auction/bidder_options.hpp"
#include "protocols/auction/bidding/default_capacity.hpp"

namespace conclave {

namespace {

/// Bidders that are slower than their hosts by more than 2 to this power need a given `within`.
constexpr std::uint32_t kLimitDoublingsMax = 8;
constexpr Duration kDefaultLimitMax = std::chrono::hours(24 * 365);

}  // namespace

TaskLimits::TaskLimits(const AuctioneerOptions& options, const Deployment& deployment) {
  constexpr ComputeSpeed kUnknownHost{1'000'000'000};
  const BidderTraits plain;
  for (const std::string& group : options.bidders.names) {
    const Value* bidder = version_options(deployment.estimate, group, "bidder");
    const AgentRange agents = deployment.roster.find(group)->agents;
    const ComputeSpeed host = deployment.estimate.of(agents).speed;

    std::uint32_t capacity = highest_capacity(bidder, deployment.estimate.of(agents));
    ComputeSpeed speed = option_in<ComputeSpeed>(bidder, "speed").value_or(host.flops > 0 ? host : kUnknownHost);
    if (const Value* members = bidder ? bidder->find("members") : nullptr)
      for (const Value& member : members->items) {
        speed = std::min(speed, option_in<ComputeSpeed>(&member, "speed").value_or(speed));
        capacity = std::max(capacity, option_in<std::uint32_t>(&member, "capacity").value_or(capacity));
      }
    capacity_ += std::uint64_t{capacity} * agents.count;
    if (bidder) group_capacities_.emplace_back(agents, capacity);

    const PathEstimate path = deployment.estimate.between(deployment.group.agents, agents);
    const Bandwidth route = narrower(path.pair_bandwidth(), path.reversed().pair_bandwidth());
    if (link_.bandwidth == Bandwidth{0} || (route > Bandwidth{0} && route < link_.bandwidth)) link_.bandwidth = route;

    const Factor slack = option_in<Factor>(bidder, "slack").value_or(plain.slack);
    seconds_per_operation_ = std::max(seconds_per_operation_, slack.value() / static_cast<double>(speed.flops));
    margin_ = std::max(margin_, option_in<Duration>(bidder, "margin").value_or(plain.margin));
  }
}

std::uint32_t TaskLimits::capacity_of(AgentId bidder) const {
  for (const auto& [agents, capacity] : group_capacities_)
    if (agents.contains(bidder)) return capacity;
  return std::numeric_limits<std::uint32_t>::max();
}

Duration TaskLimits::slowest_promise(std::uint64_t operations) const {
  const double work = static_cast<double>(operations) * seconds_per_operation_ * (1U << doublings_);
  return Duration(static_cast<std::int64_t>(std::min(work, seconds(kDefaultLimitMax)) * 1e9)) + margin_;
}

Duration TaskLimits::within(const TaskOptions& plan, std::uint64_t operations) const {
  if (plan.given_within) return *plan.given_within;
  const Duration promise = slowest_promise(operations);
  return promise <= plan.within ? plan.within : rounded_up(2 * std::min(promise, kDefaultLimitMax / 2));
}

bool TaskLimits::relax(const TaskOptions& plan, std::uint64_t operations, Duration needed) {
  TaskLimits slower = *this;
  while (slower.within(plan, operations) < needed)
    if (slower.doublings_++ == kLimitDoublingsMax) return false;
  *this = slower;
  return true;
}

Duration TaskLimits::shared_transfer(std::uint64_t bytes) const {
  return repeated(transmission(bytes), 2 * capacity_);
}

}  // namespace conclave
