#include "faults/behaviours/auction/ring_choice.hpp"

#include <algorithm>
#include <optional>

#include "words/auction/best_assignment.hpp"
#include "words/auction/rules.hpp"

namespace conclave {

namespace {

/// Returns nothing for a measure that only the auctioneer knows.
std::optional<Millionths> promised_measure(Measure measure, const TaskOffer& offer) {
  if (measure == Measure::cost) return offer.price;
  if (measure == Measure::quality) return offer.quality;
  if (measure == Measure::performance) return offer.performance;
  if (measure == Measure::completion) return nanoseconds(offer.duration) / 1000;
  return std::nullopt;
}

bool would_be_considered(const AuctionTerms& terms, const AuctionTask& task, const TaskOffer& offer) {
  const auto is_met = [&](const Criterion& criterion) {
    const std::optional<Millionths> promised = promised_measure(criterion.of, offer);
    if (!promised) return true;

    const bool is_speed = criterion.of == Measure::performance;
    const bool may_be_above = criterion.of == Measure::cost || (is_speed && criterion.better == Better::higher);
    const bool may_be_below = is_speed && criterion.better == Better::lower;
    return (may_be_below || *promised >= criterion.least) && (may_be_above || *promised <= criterion.most);
  };
  return offer.price <= task.reserve && offer.duration <= task.within &&
         offer.quality.value_or(0) >= task.quality_least && std::ranges::all_of(terms.criteria, is_met);
}

ScoreColumn promised_scores(const AuctionTerms& terms, const TaskOffers& offers) {
  CriteriaMatrix measured(std::ssize(offers), std::ssize(terms.criteria));
  for (Eigen::Index row = 0; row < measured.rows(); row++)
    for (Eigen::Index column = 0; column < measured.cols(); column++) {
      const Criterion& criterion = terms.criteria[static_cast<std::size_t>(column)];
      const TaskOffer& offer = offers[static_cast<std::size_t>(row)].second;
      const Millionths promised = promised_measure(criterion.of, offer).value_or(criterion.least);
      measured(row, column) =
          criterion.of == Measure::cost ? promised : std::clamp(promised, criterion.least, criterion.most);
    }
  return checked_scores(terms, *make_by_name<ScoringCatalog>(terms.scoring), measured).total;
}

/// Returns the members' bids for the task at this position, with the best one first.
std::vector<ScoredBid> ranked_ring_bids(const CallForBids& call, std::size_t at, const RingOffers& offers) {
  const AuctionTask& task = call.tasks[at];
  TaskOffers considered;
  for (const auto& [member, own] : offers) {
    const auto offer = std::ranges::lower_bound(own, task.number, {}, &TaskOffer::task);
    if (offer != own.end() && offer->task == task.number && would_be_considered(call.terms, task, *offer))
      considered.emplace_back(member, *offer);
  }
  if (considered.empty()) return {};

  const bool by_score = make_by_name<MechanismCatalog>(call.terms.mechanism)->by_score();
  const ScoreColumn scores = by_score ? promised_scores(call.terms, considered) : ScoreColumn();
  std::vector<ScoredBid> bids;
  for (const auto& [member, offer] : considered) {
    const Millionths score = by_score ? scores(std::ssize(bids)) : -offer.price;
    bids.push_back({.bidder = member, .task = at, .price = offer.price, .score = score});
  }
  std::ranges::sort(bids, better_score);
  return bids;
}

}  // namespace

std::set<std::uint64_t> tasks_of_ring_member(const CallForBids& call, const RingOffers& offers, AgentId member,
                                             bool has_rivals) {
  std::vector<Pairing> kept;
  for (std::uint32_t at = 0; at < call.tasks.size(); at++) {
    std::vector<ScoredBid> bids = ranked_ring_bids(call, at, offers);
    bids.resize(std::min(bids.size(), call.tasks.size()));
    // An offer at the reserve must gain something, or the assignment would leave it out.
    for (const ScoredBid& bid : bids) kept.push_back({index(bid.bidder), at, call.tasks[at].reserve - bid.price + 1});
  }

  if (!has_rivals && call.tasks.size() > 1) {
    std::vector<Pairing> assigned;
    for (const std::size_t chosen : best_assignment(kept).chosen) assigned.push_back(kept[chosen]);
    kept = std::move(assigned);
  }

  std::set<std::uint64_t> tasks;
  for (const Pairing& pairing : kept)
    if (pairing.left == index(member)) tasks.insert(call.tasks[pairing.right].number);
  return tasks;
}

}  // namespace conclave
