// The interfaces of scoring rules, which score bids, and of mechanisms, which choose winners and payments. Both are
// pure functions of the published terms and the bids. So a checker can evaluate them again with a bid removed,
// reordered or repriced.
#pragma once

#include <Eigen/Core>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/component.hpp"
#include "words/auction/published_name.hpp"
#include "words/auction/terms.hpp"

namespace conclave {

/// A row for each bid, a column for each criterion. The entries are integers, so Eigen's order of summation is
/// irrelevant.
using CriteriaMatrix = Eigen::Matrix<Millionths, Eigen::Dynamic, Eigen::Dynamic>;
using ScoreColumn = Eigen::Matrix<Millionths, Eigen::Dynamic, 1>;
using WeightRow = Eigen::Matrix<Millionths, 1, Eigen::Dynamic>;

struct Scores {
  /// The amount that each criterion adds to each bid's score.
  CriteriaMatrix parts;
  /// The score of each bid. A higher score is better.
  ScoreColumn total;
};

class ScoringRule {
 public:
  virtual ~ScoringRule() = default;
  /// Requires that every measure lies within the bounds of its criterion. Only a price can exceed `most`.
  virtual Scores score(const std::vector<Criterion>& criteria, const CriteriaMatrix& measured) const = 0;
  /// True if a bid's score does not depend on the other bids, so that deleting a losing bid changes nothing.
  virtual bool independent() const { return true; }
  /// True if the score is worth minus price, in money. Only then does a unit of price equal a unit of score.
  virtual bool quasi_linear() const { return false; }
  /// True if every criterion needs a finite `most`, which by default then follows from all invited bidders. Otherwise
  /// a criterion can lack a scale (see has_scale).
  virtual bool needs_scales() const { return true; }
};

struct ScoringKind {
  static constexpr std::string_view kName = "scoring";
  using Product = ScoringRule;
  using Context = NoOptions;
};
using ScoringCatalog = Catalog<ScoringKind>;
extern template class Catalog<ScoringKind>;

/// A feasible bid for one task, with its score.
struct ScoredBid {
  AgentId bidder{};
  /// The task's position among the tasks of the auction.
  std::size_t task = 0;
  Millionths price = 0;
  Millionths score = 0;
  std::uint64_t tie = 0;  ///< a random tie-breaker, sampled after bidding closed
};

/// Adds the buyer's outside option, unless it must buy: a bid of kNobody with price and score 0 for each task. If the
/// price decides instead of the score, the reserve already has that effect.
inline void add_doing_without(const AuctionTerms& terms, bool by_score, std::size_t tasks,
                              std::vector<ScoredBid>& bids) {
  if (terms.must_buy || !by_score) return;
  for (std::size_t task = 0; task < tasks; task++)
    bids.push_back({.bidder = kNobody, .task = task, .tie = ~std::uint64_t{0}});
}

/// The winning bid and the payment for one task.
struct Settled {
  std::size_t task = 0;
  std::size_t bid = 0;
  Millionths payment = 0;
};

/// The results of an auction that all bidders receive.
enum class Disclosure : std::uint8_t { none, winner, bids };

class Mechanism {
 public:
  virtual ~Mechanism() = default;
  /// Returns at most one entry for each task and for each bidder, ordered by task. `tasks` supplies the reserves.
  virtual std::vector<Settled> settle(const std::vector<AuctionTask>& tasks,
                                      const std::vector<ScoredBid>& bids) const = 0;
  /// Whether several tasks can be auctioned at once.
  virtual bool many_tasks() const { return false; }
  /// Whether the winner is found by score; otherwise by price.
  virtual bool by_score() const { return true; }
  /// Whether the mechanism requires a quasi-linear scoring rule.
  virtual bool needs_quasi_linear() const { return false; }
  /// Whether the mechanism claims that bidding one's true cost is a dominant strategy.
  virtual bool truthful() const { return false; }
  /// Whether the auction has rounds with falling prices.
  virtual bool in_rounds() const { return false; }
  /// Whether bids are non-binding, so that the winner must confirm its award.
  virtual bool confirms() const { return false; }
  /// PublishingMechanism makes this an option.
  virtual Disclosure publishes() const { return Disclosure::none; }
};

struct MechanismKind {
  static constexpr std::string_view kName = "mechanism";
  using Product = Mechanism;
  using Context = NoOptions;
};
using MechanismCatalog = Catalog<MechanismKind>;
extern template class Catalog<MechanismKind>;

/// Makes a component from its published name. Returns null if the name or the options are invalid, as in a corrupted
/// message.
template <class Catalog>
std::unique_ptr<typename Catalog::Product> make_by_name(std::string_view name) {
  const std::optional<Value> options = published_options(name);
  if (!options || !Catalog::has(plain_name(name))) return nullptr;

  Diagnostics errors;
  const auto chosen = Catalog::configure(plain_name(name), *options, errors);
  return errors.empty() ? chosen.make(NoOptions{}) : nullptr;
}

/// Calls the rule or the mechanism, and throws UserError if the result does not fit the arguments.
Scores checked_scores(const AuctionTerms& terms, const ScoringRule& rule, const CriteriaMatrix& measured);
std::vector<Settled> checked_settlement(const AuctionTerms& terms, const Mechanism& mechanism,
                                        const std::vector<AuctionTask>& tasks, const std::vector<ScoredBid>& bids);

/// Whether `a` ranks before `b`, by score or by price. Ties are broken by `tie`, then by the bidder's index.
inline bool better_score(const ScoredBid& a, const ScoredBid& b) {
  return std::tuple(-a.score, a.tie, index(a.bidder)) < std::tuple(-b.score, b.tie, index(b.bidder));
}
inline bool better_price(const ScoredBid& a, const ScoredBid& b) {
  return std::tuple(a.price, a.tie, index(a.bidder)) < std::tuple(b.price, b.tie, index(b.bidder));
}

/// The positions of the best and the second-best bid, if they exist. All bids must be for one task.
struct BestTwo {
  std::optional<std::size_t> first;
  std::optional<std::size_t> second;
};
template <class Before>
BestTwo best_two(const std::vector<ScoredBid>& bids, Before&& before) {
  BestTwo best;
  for (std::size_t i = 0; i < bids.size(); i++) {
    if (!best.first || before(bids[i], bids[*best.first])) {
      best.second = best.first;
      best.first = i;
    } else if (!best.second || before(bids[i], bids[*best.second])) {
      best.second = i;
    }
  }
  return best;
}

/// Normalises a measure from 0 at its worst bound to kOne at its best. Requires least < most.
inline Millionths share_of_range(const Criterion& criterion, Millionths measured) {
  const Millionths range = criterion.most - criterion.least;
  const Millionths above = criterion.better == Better::higher ? measured - criterion.least : criterion.most - measured;
  return scaled(above, kOne, range);
}

/// Returns share_of_range() for a criterion with a scale. For any other it returns the logarithm of the measure to the
/// base 4, negated if lower is better, so that a factor of 4 makes a difference of kOne in any unit.
Millionths normalised_measure(const Criterion& criterion, Millionths measured);

/// A component of `Catalog` as a parameter: its name, or `{ name: { options } }`.
template <class Catalog>
struct NameIn {
  std::string name;
  /// The component's options that differ from their defaults.
  Value options{};

  std::string published() const { return published_name(name, options); }
};
template <class Kind>
struct ParamType<NameIn<Catalog<Kind>>> {
  using Names = Catalog<Kind>;
  static std::string name() { return std::string(Kind::kName); }
  static std::string schema() { return std::string(kChoiceSchema); }
  static std::optional<NameIn<Names>> read(const Value& value, Diagnostics& diagnostics) {
    const std::optional<WrittenChoice> choice = read_choice(value, Kind::kName, diagnostics);
    if (!choice) return std::nullopt;
    if (!Names::has(choice->name)) {
      diagnostics.error(choice->at, "unknown " + name() + " `" + choice->name + "`",
                        suggestion(choice->name, Names::names()));
      return std::nullopt;
    }

    const auto errors = diagnostics.count();
    const auto chosen = Names::configure(choice->name, choice->options, diagnostics);
    if constexpr (std::same_as<typename Kind::Context, NoOptions>)
      if (diagnostics.count() == errors) chosen.check(NoOptions{}, diagnostics);
    if (diagnostics.count() != errors) return std::nullopt;

    Diagnostics of_required;
    const Value defaults = Names::configure(choice->name, Value::map(), of_required).options;
    const ParamTable* params = find_component(Kind::kName, choice->name)->params;
    return NameIn<Names>{choice->name, changed_options(*params, chosen.options, defaults)};
  }
  static Value write(const NameIn<Names>& chosen) { return write_choice(chosen.name, chosen.options); }
};
extern template struct ParamKindOf<NameIn<ScoringCatalog>>;
extern template struct ParamKindOf<NameIn<MechanismCatalog>>;

}  // namespace conclave
