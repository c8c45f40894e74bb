// The pure parts of an auction, picked by name: how bids are scored, and who wins and is paid what. Both are functions
// of the published terms and the bids, without memory, so that a checker can ask them again: what if this losing bid
// had not been there, or had come later, or had asked for a little more?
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

/// A row for each bid, a column for each criterion. Of integers: Eigen may sum in whatever order it likes.
using CriteriaMatrix = Eigen::Matrix<Millionths, Eigen::Dynamic, Eigen::Dynamic>;
using ScoreColumn = Eigen::Matrix<Millionths, Eigen::Dynamic, 1>;
using WeightRow = Eigen::Matrix<Millionths, 1, Eigen::Dynamic>;

struct Scores {
  CriteriaMatrix parts;  ///< what each criterion adds
  ScoreColumn total;     ///< higher is better
};

class ScoringRule {
 public:
  virtual ~ScoringRule() = default;
  /// Requires that every measure lies within the bounds of its criterion.
  virtual Scores score(const std::vector<Criterion>& criteria, const CriteriaMatrix& measured) const = 0;
  /// The promise that the score of a bid does not hang on the other bids: deleting a losing bid changes nothing.
  virtual bool independent() const { return true; }
  /// Whether the score is worth minus price, in money: only then do score and price trade one for one.
  virtual bool quasi_linear() const { return false; }
};

struct ScoringKind {
  static constexpr std::string_view kName = "scoring";
  using Product = ScoringRule;
  using Context = NoOptions;
};
using ScoringCatalog = Catalog<ScoringKind>;
extern template class Catalog<ScoringKind>;

/// A bid for one task that has passed the filter.
struct ScoredBid {
  AgentId bidder{};
  std::size_t task = 0;  ///< position among the tasks of the auction
  Millionths price = 0;
  Millionths score = 0;
  std::uint64_t tie = 0;  ///< a lot, drawn when bidding was over
};

/// What a buyer that need not buy would rather do than lose by it, as a bid of nobody for each task: it brings nothing
/// and costs nothing. Where prices decide, the reserve says as much.
inline void add_doing_without(const AuctionTerms& terms, bool by_score, std::size_t tasks,
                              std::vector<ScoredBid>& bids) {
  if (terms.must_buy || !by_score) return;
  for (std::size_t task = 0; task < tasks; task++)
    bids.push_back({.bidder = kNobody, .task = task, .tie = ~std::uint64_t{0}});
}

/// Who gets a task for how much.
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
  /// At most one entry for each task, and for each bidder; ascending by task. `tasks` says the reserves.
  virtual std::vector<Settled> settle(const std::vector<AuctionTask>& tasks,
                                      const std::vector<ScoredBid>& bids) const = 0;
  /// Whether several tasks can be auctioned at once.
  virtual bool many_tasks() const { return false; }
  /// Whether the winner is found by score; otherwise by price.
  virtual bool by_score() const { return true; }
  /// Whether score and price must trade one for one.
  virtual bool needs_quasi_linear() const { return false; }
  /// The claim that to ask for one's true cost is best whatever the others do.
  virtual bool truthful() const { return false; }
  /// Whether bidding goes on in rounds of falling prices.
  virtual bool in_rounds() const { return false; }
  /// Whether bidders promise nothing before the award: they are asked then.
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

/// A component by its published name; nullptr if the name or the options are invalid, as in a corrupted message.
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

/// Whether `a` stands before `b` in a ranking by score, and in one by price. Ties are broken by lot, then by number.
inline bool better_score(const ScoredBid& a, const ScoredBid& b) {
  return std::tuple(-a.score, a.tie, index(a.bidder)) < std::tuple(-b.score, b.tie, index(b.bidder));
}
inline bool better_price(const ScoredBid& a, const ScoredBid& b) {
  return std::tuple(a.price, a.tie, index(a.bidder)) < std::tuple(b.price, b.tie, index(b.bidder));
}

/// Positions of the best bid and the next, or of as many as there are. Requires that all are for one task.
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

/// A measure as a share of the way from the worst to the best bound: 0 to kOne. Requires least < most.
inline Millionths share_of_range(const Criterion& criterion, Millionths measured) {
  const Millionths range = criterion.most - criterion.least;
  const Millionths above = criterion.better == Better::higher ? measured - criterion.least : criterion.most - measured;
  return scaled(above, kOne, range);
}

/// A component of `Catalog` as a parameter: its name, or `{ name: { options } }`.
template <class Catalog>
struct NameIn {
  std::string name;
  Value options{};  ///< those that differ from their defaults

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
