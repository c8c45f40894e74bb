#include "protocols/auction/timing/shortest_promise.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "core/groups/group_stack.hpp"
#include "core/variants.hpp"
#include "protocols/auction/bidder_options.hpp"

namespace conclave {

Duration promised_work(const AuctionTask& task, std::uint64_t speed, Factor slack) {
  const std::uint64_t per_core = task.operations / std::max(1U, task.needed().cores);
  const Millionths ideal = scaled(static_cast<Millionths>(per_core), 1'000'000'000, static_cast<Millionths>(speed));
  return Duration(scaled(ideal, static_cast<Millionths>(slack.millionths), kOne));
}

ShortestPromise::ShortestPromise(const AuctioneerOptions& options, const Deployment& deployment) {
  if (std::ranges::none_of(options.tasks, [](const TaskOptions& task) { return task.due.has_value(); })) return;

  std::vector<Bidders> groups;
  for (const std::string& group : options.bidders.names) {
    const auto bidder = stack_options<BidderOptions>(deployment.estimate, group,
                                                     version_in_stack(deployment.estimate, group, "bidder"));
    if (!bidder) return;

    Bidders bidders{deployment.roster.find(group)->agents, bidder->slack, bidder->margin};
    for (const AgentId id : bidders.agents) {
      const ComputeSpeed host = deployment.estimate.of({id, 1}).speed;
      const std::uint64_t speed = bidder->traits_of(bidders.agents.rank(id)).speed.value_or(host).flops;
      if (speed == 0) return;  // The host's speed is unknown.
      bidders.speeds.push_back(speed);
      bidders.sorted_speeds.insert(speed);
    }
    if (!bidders.speeds.empty()) groups.push_back(std::move(bidders));
  }

  if (groups.empty()) return;
  groups_ = std::move(groups);
  least_slack_ = std::max(kOne, millionths(std::ranges::min_element(groups_, {}, &Bidders::slack)->slack));
  least_margin_ = std::ranges::min_element(groups_, {}, &Bidders::margin)->margin;
}

void ShortestPromise::note_speed(AgentId bidder, Millionths declared) {
  for (Bidders& group : groups_) {
    if (declared <= 0 || !group.agents.contains(bidder)) continue;
    std::uint64_t& speed = group.speeds[group.agents.rank(bidder)];
    if (std::cmp_equal(speed, declared)) return;

    group.sorted_speeds.erase(group.sorted_speeds.find(speed));
    speed = static_cast<std::uint64_t>(declared);
    group.sorted_speeds.insert(speed);
  }
}

Duration ShortestPromise::of(const AuctionTask& task) const {
  Duration shortest = groups_.empty() ? Duration() : Duration::max();
  for (const Bidders& group : groups_) {
    const Duration work = task.calls ? Duration() : promised_work(task, *group.sorted_speeds.rbegin(), group.slack);
    shortest = std::min(shortest, std::min(work, kLongestDuration) + group.margin);
  }
  return shortest;
}

Duration ShortestPromise::computing_time(Duration promise) const {
  CONCLAVE_ASSERT(is_known());
  const Duration work = std::clamp(promise, least_margin_, least_margin_ + kLongestDuration) - least_margin_;
  return Duration(scaled(work.count(), kOne, least_slack_) + 1);  // rounded up
}

Duration ShortestPromise::promise_for(Duration computing) const {
  CONCLAVE_ASSERT(is_known());
  return std::min(Duration(scaled(computing.count(), least_slack_, kOne)), kLongestDuration) + least_margin_;
}

}  // namespace conclave
