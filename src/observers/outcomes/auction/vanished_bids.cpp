#include "observers/outcomes/auction/vanished_bids.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/derivation.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"

namespace conclave {

void VanishedBids::observe(const Event& event) {
  if (const auto* begun = event.record->as<BundlesBegun>()) {
    if (begun->worth.journey) valuations_[event.agent] = std::static_pointer_cast<const BundlesBegun>(event.record);
  } else if (const auto* agreed = event.record->as<BundleAgreed>()) {
    on_agreed(event.agent, *agreed);
  } else if (const auto* won = event.record->as<BundleTaskWon>()) {
    // An agent bids only for tasks with a positive score, so only the discount can make their worth 0.
    Tally& tally = tally_of(event.agent);
    tally.wins++;
    if (won->worth > 0) return;
    tally.vanished++;
    waiting_[{event.agent, won->task}] = event.time;
  } else if (const auto* left = event.record->as<TaskLeft>(); left && left->auctioneer == kNobody) {
    const auto won_at = waiting_.extract({event.agent, left->task});
    if (!won_at) return;
    Tally& tally = tally_of(event.agent);
    tally.longest_wait = std::max(tally.longest_wait, event.time - won_at.mapped());
  }
}

void VanishedBids::on_agreed(AgentId agent, const BundleAgreed& agreed) {
  const auto valuation = valuations_.find(agent);
  if (valuation == valuations_.end()) return;

  const BundleWorth& worth = valuation->second->worth;
  const TaskRoute route = agreed.route();
  const std::vector<Millionths> worths = worth.each_of(route);
  const auto vanished = static_cast<std::uint64_t>(std::ranges::count(worths, 0));

  Tally& tally = tally_of(agent);
  tally.wins += route.size();
  tally.vanished += vanished;
  if (vanished > 0) tally.longest_wait = std::max(tally.longest_wait, worth.arrivals(route).back());
}

std::vector<Advisory> VanishedBids::notes(Time end) const {
  // After this many half-lives a bid keeps 0.1% of its score.
  constexpr std::int64_t kHalfLivesPerWait = 10;

  std::map<AgentId, Tally> tallies = tallies_;
  for (const auto& [holding, won_at] : waiting_) {
    Tally& tally = tallies.at(roster_.group_of(holding.first).agents.first);
    tally.longest_wait = std::max(tally.longest_wait, end - won_at);
  }

  std::vector<Advisory> all;
  for (const auto& [first, tally] : tallies) {
    if (tally.vanished == 0) continue;

    const Group& group = roster_.group_of(first);
    const std::string option = fmt::format("agents.{}.{}.half_life", group.name, group.protocol);
    const Duration wanted = rounded_up(tally.longest_wait / kHalfLivesPerWait);
    all.push_back({"bids_rounded_to_zero",
                   fmt::format("{} of {} went to the lowest rank with room, because the winning bid had rounded to 0; "
                               "they were held for up to {}, so set `{}` to at least {}",
                               tally.vanished, counted(tally.wins, "won task"), rounded(tally.longest_wait), option,
                               text(wanted)),
                   {{"option", option}, {"tasks", tally.vanished}, {"wanted_ns", wanted}}});
  }
  return all;
}

}  // namespace conclave
