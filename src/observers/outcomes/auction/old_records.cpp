#include "observers/outcomes/auction/old_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "words/auction/missed.hpp"
#include "words/auction/rules.hpp"

namespace conclave {

namespace {

/// A record is old once the auctioneer has made this many awards to other bidders.
constexpr std::uint64_t kAwardsUntilRecordIsOld = 10;

/// Returns the value of a criterion for a bidder that is believed, and is as reliable as the winner.
Millionths measure_without_record(const Criterion& criterion, std::size_t column, const BidScored& bid,
                                  const BidScored& winner) {
  if (criterion.of == Measure::reliability) return winner.measured[column];

  std::optional<Millionths> promised;
  if (criterion.of == Measure::quality) promised = bid.promised_quality;
  if (criterion.of == Measure::performance) promised = bid.promised_performance;
  return promised ? std::clamp(*promised, criterion.least, criterion.most) : bid.measured[column];
}

/// Returns the position of the best of the first `contenders` bids if no record counts. The first bid is the winner's,
/// and stays ahead of equal ones.
std::size_t best_without_records(const AuctionTerms& terms, const ScoringRule& rule, std::span<const BidScored> bids,
                                 std::size_t contenders) {
  CriteriaMatrix measured(std::ssize(bids), std::ssize(terms.criteria));
  for (std::size_t row = 0; row < bids.size(); row++)
    for (std::size_t column = 0; column < terms.criteria.size(); column++)
      measured(static_cast<Eigen::Index>(row), static_cast<Eigen::Index>(column)) =
          measure_without_record(terms.criteria[column], column, bids[row], bids.front());

  const Scores scores = checked_scores(terms, rule, measured);
  Eigen::Index best = 0;
  for (Eigen::Index row = 1; row < static_cast<Eigen::Index>(contenders); row++)
    if (scores.total(row) > scores.total(best)) best = row;
  return static_cast<std::size_t>(best);
}

}  // namespace

bool OldRecords::reads_record(const RecordType& kind) const {
  return scored_.reads_record(kind) || is_kind_among<AuctionOpened, TaskAwarded, TaskClosed, TaskPutOff>(kind);
}

void OldRecords::observe(const Event& event) {
  scored_.observe(event);
  if (const auto* call = event.record->as<AuctionOpened>()) {
    calls_[{event.agent, call->auction}] = std::static_pointer_cast<const AuctionOpened>(event.record);
  } else if (const auto* award = event.record->as<TaskAwarded>()) {
    on_awarded(event.agent, *award);
  } else if (const auto* closed = event.record->as<TaskClosed>()) {
    forget({event.agent, closed->auction});
  } else if (const auto* later = event.record->as<TaskPutOff>()) {
    forget({event.agent, later->auction});
  }
}

void OldRecords::forget(const Name& name) {
  calls_.erase(name);
  scored_.forget(name);
}

void OldRecords::on_awarded(AgentId auctioneer, const TaskAwarded& award) {
  const Name name{auctioneer, award.auction};
  if (const auto call = calls_.find(name); call != calls_.end()) {
    if (call->second->tasks.size() == 1 && roster_.truthful(auctioneer))
      count_auction(name, call->second->terms, award.bidder);
    forget(name);
  }

  Awards& awards = awards_[auctioneer];
  awards.latest[award.bidder] = ++awards.count;
}

bool OldRecords::has_old_record(const Awards& awards, AgentId bidder) const {
  const auto latest = awards.latest.find(bidder);
  const std::uint64_t since = awards.count - (latest == awards.latest.end() ? 0 : latest->second);
  return since >= kAwardsUntilRecordIsOld && roster_.truthful(bidder);
}

void OldRecords::count_auction(const Name& name, const AuctionTerms& terms, AgentId winner) {
  const ScoredBids scored = scored_.of(name);
  const auto rows = scored.rows();
  const auto is_scored = [&](const ScoredBids::Row& row) {
    return row.is_feasible() && row.measures == terms.criteria.size();
  };
  const auto won = std::ranges::find(rows, winner, &ScoredBids::Row::bidder);
  if (won == rows.end() || !is_scored(*won)) return;

  Tally& tally = tallies_[roster_.group_of(name.first).agents.first];
  tally.auctions++;
  tally.prices += static_cast<double>(won->price);

  const Awards& awards = awards_[name.first];
  const auto contends = [&](const ScoredBids::Row& row) {
    return row.price < won->price && is_scored(row) && has_old_record(awards, row.bidder);
  };
  if (std::ranges::none_of(rows, contends)) return;

  const auto mechanism = make_by_name<MechanismCatalog>(terms.mechanism);
  const auto rule = make_by_name<ScoringCatalog>(terms.scoring);
  if (!mechanism || !rule || !mechanism->by_score()) return;

  // The other bids matter only to a rule that compares bids with each other.
  std::vector<BidScored> bids{scored.record(*won)};
  for (const ScoredBids::Row& row : rows)
    if (contends(row)) bids.push_back(scored.record(row));
  const std::size_t contenders = bids.size();
  if (!rule->independent())
    for (const ScoredBids::Row& row : rows)
      if (row.bidder != winner && is_scored(row) && !contends(row)) bids.push_back(scored.record(row));

  const std::size_t best = best_without_records(terms, *rule, bids, contenders);
  tally.dearer_auctions += best != 0;
  tally.extra_cost += static_cast<double>(won->price - bids[best].price);
}

std::vector<Advisory> OldRecords::notes() const {
  constexpr std::uint64_t kDearerAuctionsLeast = 10;
  constexpr double kExtraShareLeast = 0.05;

  std::vector<Advisory> all;
  for (const auto& [first, tally] : tallies_) {
    if (tally.dearer_auctions < kDearerAuctionsLeast || tally.extra_cost < kExtraShareLeast * tally.prices) continue;

    const std::string& group = roster_.group_of(first).name;
    const double extra_cost = tally.extra_cost / kOne;
    all.push_back(
        {"old_records",
         fmt::format(
             "in {} of {} of `{}`, a cheaper bidder lost only by its record, which was old or empty; that cost "
             "{} more, {:.0f}% of all winning prices. A record changes only with contracts, and counts less with "
             "`risk_aversion: 0` and without the criterion `reliability`",
             tally.dearer_auctions, counted(tally.auctions, "auction"), group, rounded_number(extra_cost, 4),
             100 * tally.extra_cost / tally.prices),
         {{"group", group}, {"auctions", tally.dearer_auctions}, {"extra_cost", extra_cost}}});
  }
  return all;
}

}  // namespace conclave
