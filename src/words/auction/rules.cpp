#include "words/auction/rules.hpp"

#include <fmt/format.h>

#include <cmath>
#include <numbers>

#include "core/distribution.hpp"
#include "core/text/wording.hpp"
#include "core/user_error.hpp"
#include "words/auction/bid_measure.hpp"
#include "words/auction/bidding_strategy.hpp"

namespace conclave {

template class Catalog<ScoringKind>;
template class Catalog<MechanismKind>;
template class Catalog<StrategyKind>;
template class Catalog<CriterionKind>;
template struct ParamKindOf<NameIn<ScoringCatalog>>;
template struct ParamKindOf<NameIn<MechanismCatalog>>;

namespace {

/// Requires a positive measure. The result is the same on every machine.
Millionths logarithm_to_base_4(Millionths measured) {
  // The C library is several times faster than natural_log(), but its last bits vary. That matters only near a tie.
  constexpr double kMillionthsPerLog = 1e6 / (2 * std::numbers::ln2), kTieMargin = 1e-3;
  const double estimate = std::log(static_cast<double>(measured) * 1e-6) * kMillionthsPerLog;
  const auto nearest = static_cast<Millionths>(estimate + std::copysign(0.5, estimate));
  if (std::abs(estimate - static_cast<double>(nearest)) < 0.5 - kTieMargin) return nearest;

  const double exact = natural_log(static_cast<double>(measured) / 1e6) / (2 * std::numbers::ln2);
  return static_cast<Millionths>(std::floor(exact * 1e6 + 0.5));
}

}  // namespace

Millionths normalised_measure(const Criterion& criterion, Millionths measured) {
  if (has_scale(criterion)) return share_of_range(criterion, measured);

  // The logarithms of all other measures lie within 15 of 0. A floor near them would make the unit of a measure count.
  constexpr Millionths kInfinite = 1000 * kOne;
  Millionths logarithm = measured > 0 ? kInfinite : -kInfinite;
  if (measured > 0 && measured < kUnbounded) logarithm = logarithm_to_base_4(measured);
  return criterion.better == Better::higher ? logarithm : -logarithm;
}

Scores checked_scores(const AuctionTerms& terms, const ScoringRule& rule, const CriteriaMatrix& measured) {
  Scores scores = rule.score(terms.criteria, measured);
  if (scores.total.rows() < measured.rows() || scores.parts.rows() < measured.rows() ||
      scores.parts.cols() < measured.cols())
    throw UserError(fmt::format("the scoring rule `{}` returned {} scores and {} x {} parts for {} and {} criteria",
                                plain_name(terms.scoring), scores.total.rows(), scores.parts.rows(),
                                scores.parts.cols(), counted(measured.rows(), "bid"), measured.cols()));
  return scores;
}

std::vector<Settled> checked_settlement(const AuctionTerms& terms, const Mechanism& mechanism,
                                        const std::vector<AuctionTask>& tasks, const std::vector<ScoredBid>& bids) {
  std::vector<Settled> all = mechanism.settle(tasks, bids);

  std::vector<bool> awarded(tasks.size());
  for (const Settled& each : all) {
    std::string problem;
    if (each.task >= tasks.size() || each.bid >= bids.size())
      problem = fmt::format("the auction has {} and {}, counted from 0", counted(tasks.size(), "task"),
                            counted(bids.size(), "bid"));
    else if (bids[each.bid].task != each.task)
      problem = fmt::format("that bid is for task {}", bids[each.bid].task);
    else if (awarded[each.task])
      problem = "it has awarded that task already";

    if (!problem.empty())
      throw UserError(fmt::format("the mechanism `{}` awarded task {} to bid {}, but {}", plain_name(terms.mechanism),
                                  each.task, each.bid, problem));
    awarded[each.task] = true;
  }
  return all;
}

}  // namespace conclave
