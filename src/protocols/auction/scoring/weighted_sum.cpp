// Weighted sum, the default: each normalised measure times the weight of its criterion. A criterion with a scale counts
// as a share of the way from its worst to its best bound. Any other counts by its logarithm, as in the weighted product
// model, so that neither its unit nor another bidder's measure matters. A score depends on its own bid alone, and no
// bid that loses can change who wins (compare min_max).

#include "words/auction/rules.hpp"

namespace conclave {
namespace {

class WeightedSum final : public ScoringRule {
 public:
  bool needs_scales() const override { return false; }

  Scores score(const std::vector<Criterion>& criteria, const CriteriaMatrix& measured) const override {
    WeightRow weights(measured.cols());
    CriteriaMatrix shares(measured.rows(), measured.cols());
    for (Eigen::Index j = 0; j < measured.cols(); j++) {
      const Criterion& criterion = criteria[static_cast<std::size_t>(j)];
      weights(j) = criterion.weight;
      // Most bids differ only in their costs, and a logarithm is expensive.
      for (Eigen::Index i = 0; i < measured.rows(); i++) {
        const bool is_repeated = i > 0 && measured(i, j) == measured(i - 1, j);
        shares(i, j) = is_repeated ? shares(i - 1, j) : normalised_measure(criterion, measured(i, j));
      }
    }
    Scores scores;
    scores.parts = (shares * weights.asDiagonal()) / kOne;
    scores.total = scores.parts.rowwise().sum();
    return scores;
  }
};

const bool registered = ScoringCatalog::add<WeightedSum>(
    {.name = "weighted_sum",
     .family = "auction",
     .summary = "weighted sum of measures, by their ratios or as shares of stated bounds"});

}  // namespace
}  // namespace conclave
