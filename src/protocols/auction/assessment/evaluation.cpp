#include "protocols/auction/assessment/evaluation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "core/assert.hpp"
#include "core/units.hpp"
#include "words/auction/amounts.hpp"

namespace conclave {

namespace {

/// What the bid itself says of a measure; nothing if it is silent, or if that is not for it to say.
std::optional<Millionths> claimed(Measure measure, const TaskOffer& offer) {
  switch (measure) {
    case Measure::cost: return offer.price;
    case Measure::quality: return offer.quality;
    case Measure::performance: return offer.performance;
    case Measure::completion: return nanoseconds(offer.duration) / 1000;
    case Measure::reliability:
    case Measure::innovation:
    case Measure::custom: break;
  }
  return std::nullopt;
}

bool of_bidder(Measure measure) {
  return measure == Measure::cost || measure == Measure::quality || measure == Measure::performance;
}

/// No machine is too fast: performance beyond the better bound counts as the bound. Only the reserve limits a price.
bool within(const Criterion& criterion, Millionths value) {
  if (criterion.of == Measure::cost) return criterion.least <= value;
  if (criterion.of == Measure::performance)
    return criterion.better == Better::higher ? criterion.least <= value : value <= criterion.most;
  return criterion.least <= value && value <= criterion.most;
}

std::string over_reserve(const AuctionTerms& terms, const AuctionTask& task, const TaskOffer& offer) {
  return fmt::format("asks for {}, where the reserve is {}", money(terms, offer.price), money(terms, task.reserve));
}
std::string outside(const Criterion& criterion, Millionths value) {
  if (!has_scale(criterion) && value < criterion.least)
    return fmt::format("has a {} of {}, below {}", name(criterion), amount(value), amount(criterion.least));
  return fmt::format("has a {} of {}, outside of {} to {}", name(criterion), amount(value), amount(criterion.least),
                     amount(criterion.most));
}

/// Why the offer cannot be considered, whatever its score would be.
std::pair<BidLimit, std::string> why_infeasible(const AuctionTerms& terms, const AuctionTask& task,
                                                const TaskOffer& offer, const Assessment& assessment) {
  if (offer.price < 0) return {BidLimit::criteria, "asks for a negative price"};
  if (offer.price > task.reserve) return {BidLimit::reserve, over_reserve(terms, task, offer)};
  if (offer.duration <= Duration::zero() || offer.duration > task.within)
    return {BidLimit::within, fmt::format("takes {}, more than the {} allowed", rounded_for_record(offer.duration),
                                          rounded_for_record(task.within))};
  if (task.quality_least > 0 && offer.quality.value_or(0) < task.quality_least)
    return {BidLimit::quality_least, fmt::format("promises a quality of {}, where {} is due",
                                                 amount(offer.quality.value_or(0)), amount(task.quality_least))};
  for (const Criterion& criterion : terms.criteria) {
    const std::optional<Millionths> said = claimed(criterion.of, offer);
    if (of_bidder(criterion.of) && !said && criterion.missing == Missing::refused)
      return {BidLimit::criteria, fmt::format("does not say its {}", name(criterion.of))};
    const bool ability = criterion.of == Measure::quality || criterion.of == Measure::performance;
    if (said && !within(criterion, *said))
      return {ability ? BidLimit::ability : BidLimit::criteria, outside(criterion, *said)};
    // A trial affects only the score.
    const Millionths reliability = assessment.own_reliability.value_or(assessment.reliability);
    if (criterion.of == Measure::reliability && !within(criterion, reliability))
      return {BidLimit::criteria, outside(criterion, reliability)};
  }
  return {};
}

Millionths expected(const AuctionTerms& terms, const Criterion& criterion, const TaskOffer& offer,
                    const Assessment& assessment, const InnovationArchive& archive) {
  const Millionths worst = criterion.better == Better::higher ? criterion.least : criterion.most;
  // Ratios have no bound, so a low enough price or time would outweigh any record.
  if (assessment.distrusted && !has_scale(criterion)) return worst;

  const auto corrected = [&](const std::optional<Millionths>& said, Millionths calibration) {
    return said && !assessment.distrusted ? scaled(*said, calibration, kOne) : worst;
  };
  Millionths value = 0;
  switch (criterion.of) {
    case Measure::cost: return offer.price;
    case Measure::quality: value = corrected(offer.quality, assessment.quality_calibration); break;
    case Measure::performance: value = corrected(offer.performance, assessment.performance_calibration); break;
    case Measure::reliability: value = assessment.reliability; break;
    case Measure::innovation:
      value = assessment.forfeits_innovation ? 0 : archive.novelty(features(terms, offer));
      break;
    case Measure::completion: value = nanoseconds(offer.duration) / 1000; break;
    case Measure::custom: value = corrected(std::nullopt, kOne); break;  // until measure_custom() has a value
  }
  return std::clamp(value, criterion.least, criterion.most);
}

/// Sets the custom measures of a bid, or the reason why it cannot be considered.
void measure_custom(const AuctionTerms& terms, const AuctionTask& task, const Assessment& assessment,
                    const CustomMeasures& custom, Evaluated& bid) {
  for (const auto& [column, component] : custom) {
    const Criterion& criterion = terms.criteria[column];
    const std::optional<Millionths> value = component->measure({.task = task,
                                                                .bidder = bid.bidder,
                                                                .quality = bid.offer.quality,
                                                                .performance = bid.offer.performance,
                                                                .duration = bid.offer.duration,
                                                                .contracts = assessment.contracts,
                                                                .reliability = assessment.reliability});
    if (value ? within(criterion, *value) : criterion.missing == Missing::worst) {
      bid.measured[column] = value.value_or(bid.measured[column]);
      continue;
    }
    bid.infeasible = value ? outside(criterion, *value) : fmt::format("has no {}", name(criterion));
    bid.missed = BidLimit::criteria;
    return bid.measured.clear();
  }
}

/// Scores those that are considered, all at once: some rules compare them with each other.
void score(const AuctionTerms& terms, const ScoringRule& rule, std::vector<Evaluated>& all) {
  std::vector<Evaluated*> considered;
  considered.reserve(all.size());
  for (Evaluated& each : all)
    if (each.infeasible.empty()) considered.push_back(&each);
  if (considered.empty()) return;
  const auto columns = static_cast<Eigen::Index>(terms.criteria.size());
  CriteriaMatrix measured(static_cast<Eigen::Index>(considered.size()), columns);
  for (Eigen::Index i = 0; i < measured.rows(); i++)
    for (Eigen::Index j = 0; j < columns; j++)
      measured(i, j) = considered[static_cast<std::size_t>(i)]->measured[static_cast<std::size_t>(j)];
  const Scores scores = checked_scores(terms, rule, measured);
  for (Eigen::Index i = 0; i < measured.rows(); i++) {
    Evaluated& bid = *considered[static_cast<std::size_t>(i)];
    bid.parts.reserve(terms.criteria.size());
    for (Eigen::Index j = 0; j < columns; j++) bid.parts.push_back(scores.parts(i, j));
    bid.score = scores.total(i) - scaled(terms.risk_aversion, bid.risk, kOne);
  }
}

}  // namespace

CustomMeasures custom_measures(const AuctionTerms& terms) {
  CustomMeasures all;
  for (std::size_t column = 0; column < terms.criteria.size(); column++)
    if (terms.criteria[column].of == Measure::custom)
      all[column] = make_by_name<CriterionCatalog>(terms.criteria[column].custom);
  return all;
}

std::vector<Evaluated> evaluate(const AuctionTerms& terms, const ScoringRule& rule, const AuctionTask& task,
                                const TaskOffers& offers, const std::map<AgentId, Assessment>& assessments,
                                const InnovationArchive& archive, const Stream& lots, const CustomMeasures& custom) {
  return evaluate_offers(terms, rule, task, offers, {assessments.begin(), assessments.end()}, archive, lots, custom);
}

std::vector<Evaluated> evaluate_offers(const AuctionTerms& terms, const ScoringRule& rule, const AuctionTask& task,
                                       const TaskOffers& offers, const Assessments& assessments,
                                       const InnovationArchive& archive, const Stream& lots,
                                       const CustomMeasures& custom) {
  const auto lot_of = [&lots](AgentId bidder) { return lots.at(index(bidder)); };
  return evaluate_offers(terms, rule, task, offers, assessments, archive, lot_of, custom);
}

std::vector<Evaluated> evaluate_offers(const AuctionTerms& terms, const ScoringRule& rule, const AuctionTask& task,
                                       const TaskOffers& offers, const Assessments& assessments,
                                       const InnovationArchive& archive,
                                       const std::function<std::uint64_t(AgentId)>& lot_of,
                                       const CustomMeasures& custom) {
  std::vector<Evaluated> all;
  all.reserve(offers.size());
  auto next = assessments.begin();  // offers are usually in the same order
  for (const auto& [bidder, offer] : offers) {
    if (next == assessments.end() || next->first != bidder)
      next = std::ranges::lower_bound(assessments, bidder, {}, &Assessments::value_type::first);
    CONCLAVE_ASSERT(next != assessments.end() && next->first == bidder);
    const Assessment& assessment = next++->second;
    Evaluated& bid = all.emplace_back();
    bid.bidder = bidder;
    bid.offer = offer;
    bid.tie = lot_of(bidder);
    bid.risk = assessment.risk;
    std::tie(bid.missed, bid.infeasible) = why_infeasible(terms, task, offer, assessment);
    if (!bid.infeasible.empty()) continue;
    bid.measured.reserve(terms.criteria.size());
    for (const Criterion& criterion : terms.criteria)
      bid.measured.push_back(expected(terms, criterion, offer, assessment, archive));
    measure_custom(terms, task, assessment, custom, bid);
  }
  score(terms, rule, all);
  return all;
}

bool meets_published_limits(const AuctionTerms& terms, const AuctionTask& task, const TaskOffer& offer) {
  const auto is_met = [&](const Criterion& criterion) {
    const std::optional<Millionths> said = claimed(criterion.of, offer);
    return criterion.of == Measure::cost || !said || within(criterion, *said);
  };
  return offer.duration <= task.within && offer.quality.value_or(0) >= task.quality_least &&
         std::ranges::all_of(terms.criteria, is_met);
}

bool may_enter_round(const AuctionTerms& terms, const AuctionTask& task, AgentId bidder, const TaskOffer& offer,
                     const Assessment& assessment, const CustomMeasures& custom) {
  Evaluated bid;
  bid.bidder = bidder;
  bid.offer = offer;
  if (why_infeasible(terms, task, bid.offer, assessment).first != BidLimit::none) return false;
  if (!custom.empty()) bid.measured.resize(terms.criteria.size());
  measure_custom(terms, task, assessment, custom, bid);
  return bid.infeasible.empty();
}

InnovationArchive::Features features(const AuctionTerms& terms, const TaskOffer& offer) {
  const auto is_feature = [](const Criterion& criterion) {
    return criterion.of == Measure::quality || criterion.of == Measure::performance;
  };
  static const std::vector<Criterion> kDefaultFeatures{
      {.of = Measure::quality, .better = Better::higher, .least = 0, .most = kUnbounded},
      {.of = Measure::performance, .better = Better::higher, .least = 0, .most = kUnbounded}};

  InnovationArchive::Features at{};
  for (const Criterion& criterion :
       std::ranges::any_of(terms.criteria, is_feature) ? terms.criteria : kDefaultFeatures) {
    if (!is_feature(criterion)) continue;
    const Millionths promised = claimed(criterion.of, offer).value_or(0);
    at[criterion.of == Measure::quality ? 0 : 1] =
        normalised_measure(criterion, std::clamp(promised, criterion.least, criterion.most));
  }
  return at;
}

}  // namespace conclave
