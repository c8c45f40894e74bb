#include "observers/outcomes/auction/missing_rivals.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/estimate.hpp"
#include "core/text/wording.hpp"
#include "words/auction/configured_market.hpp"
#include "words/auction/missed.hpp"
#include "words/auction/planned_abilities.hpp"
#include "words/auction/rules.hpp"

namespace conclave {

MissingRivals::MissingRivals(const RunFacts& facts) : roster_(facts.roster), seed_(facts.seed) {
  for (const Group& group : roster_.groups())
    if (assumes_all_rivals_bid(facts.estimate, group))
      groups_[group.agents.first] = {.name = group.name, .abilities = planned_abilities(facts, group)};
}

bool MissingRivals::reads_record(const RecordType& kind) {
  return is_kind_among<AuctionOpened, TaskAwarded, TaskClosed, TaskPutOff>(kind);
}

void MissingRivals::observe(const Event& event) {
  if (groups_.empty()) return;
  if (const auto* call = event.record->as<AuctionOpened>()) on_opened(event.agent, *call);
  if (const auto* award = event.record->as<TaskAwarded>())
    if (const auto call = calls_.extract({event.agent, award->auction})) on_awarded(call.mapped());
  dispatch<TaskClosed, TaskPutOff>(*event.record, [&](const auto& end) { calls_.erase({event.agent, end.auction}); });
}

void MissingRivals::on_taken(AgentId auctioneer, const BidTaken& taken) {
  if (const auto call = calls_.find({auctioneer, taken.auction}); call != calls_.end()) call->second.bids.taken++;
}

/// The equilibrium allows for the rivals that do not bid because their cost exceeds the reserve.
void MissingRivals::on_opened(AgentId auctioneer, const AuctionOpened& call) {
  const auto group = call.bidders.size() == 1 ? groups_.find(call.bidders.front().first) : groups_.end();
  if (group == groups_.end()) return;
  const auto mechanism = make_by_name<MechanismCatalog>(call.terms.mechanism);
  if (!mechanism || mechanism->truthful() || mechanism->in_rounds()) return;

  OpenCall open{.first_bidder = group->first};
  for (std::uint32_t id = index(group->first); const BidderAbility& ability : group->second.abilities) {
    const Stream draws = bidder_draws(seed_, roster_.random_key(agent(id++)));
    open.bids.assumed += std::ranges::any_of(call.tasks, [&](const AuctionTask& task) {
      const std::optional<Millionths> cost = ability.cost(draws, roster_.random_key(auctioneer), task);
      return !cost || best_done(call.terms, *cost, ability.quality).cost <= task.reserve;
    });
  }
  calls_[{auctioneer, call.auction}] = open;
}

void MissingRivals::on_awarded(const OpenCall& call) {
  StrategicGroup& group = groups_.at(call.first_bidder);
  group.awarded_auctions++;
  if (call.bids.taken >= call.bids.assumed) return;
  group.short_auctions++;
  group.in_short_auctions.assumed += call.bids.assumed;
  group.in_short_auctions.taken += call.bids.taken;
}

std::vector<Advisory> MissingRivals::notes() const {
  constexpr std::uint64_t kAuctionsPerShortOneMost = 100;  // fewer hardly change the mean price
  std::vector<Advisory> all;
  for (const auto& [first, group] : groups_) {
    const std::uint64_t auctions = group.short_auctions;
    if (auctions == 0 || auctions * kAuctionsPerShortOneMost < group.awarded_auctions) continue;

    const auto mean = [auctions](std::uint64_t bids) {
      return static_cast<double>(bids) / static_cast<double>(auctions);
    };
    const double taken = mean(group.in_short_auctions.taken);
    const double assumed = mean(group.in_short_auctions.assumed);
    all.push_back({"fewer_rivals",
                   fmt::format("{} of {} had fewer bids than the `equilibrium` of `{}` assumes, on average {:.1f} "
                               "instead of {:.1f}, so its prices are too low; it also counts the bidders that are "
                               "busy, down or unheard as rivals (`capacity`)",
                               auctions, counted(group.awarded_auctions, "auction"), group.name, taken, assumed),
                   {{"group", group.name}, {"auctions", auctions}, {"bids_mean", taken}, {"assumed_mean", assumed}}});
  }
  return all;
}

}  // namespace conclave
