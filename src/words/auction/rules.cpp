#include "words/auction/rules.hpp"

#include <fmt/format.h>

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
