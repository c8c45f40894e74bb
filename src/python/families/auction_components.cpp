// Bidding strategies, mechanisms, scoring rules and criteria in Python. Python sees amounts as floats. After an
// exception, which fails the run, a component returns the empty result.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "python/declarations/records.hpp"
#include "python/hosting/instance.hpp"
#include "words/auction/bid_measure.hpp"
#include "words/auction/bidding_strategy.hpp"
#include "words/auction/rules.hpp"

namespace conclave::python {

namespace {

template <class T>
Object with_amounts(const T& value) {
  return value_to_python(value, SignedIntegers::millionths);
}

Millionths amount_of(const Object& object) {
  const double millionths = object.as<double>() * static_cast<double>(kOne);
  if (std::fabs(millionths) <= static_cast<double>(kMillionthsMax)) return std::llround(millionths);
  throw WrongType(
      fmt::format("expected an amount of at most {} in size, found {}", kMillionthsMax / kOne, object.as<double>()));
}

std::optional<Millionths> optional_amount_of(const Object& object) {
  return object.is_none() ? std::nullopt : std::optional(amount_of(object));
}

/// The fields of a `conclave.auction.Bid`.
struct BidView {
  std::uint64_t position = 0;
  ScoredBid bid;
  static void fields(auto& self, auto& field) {
    field("position", self.position);
    field("bidder", self.bid.bidder);
    field("task", self.bid.task);
    field("price", self.bid.price);
    field("score", self.bid.score);
    field("tie", self.bid.tie);
  }
};

/// The fields of a `conclave.auction.Column`.
struct ColumnView {
  std::string of;
  bool higher_is_better = false;
  Criterion criterion;
  static void fields(auto& self, auto& field) {
    field("of", self.of);
    field("higher_is_better", self.higher_is_better);
    field("least", self.criterion.least);
    field("most", self.criterion.most);
    field("ideal", self.criterion.ideal);
    field("weight", self.criterion.weight);
    field("worth", self.criterion.worth);
  }
};

class HostedStrategy final : public BiddingStrategy {
 public:
  HostedStrategy(const ConfigurationPtr& configuration, const Deployment& deployment)
      : instance_(configuration, deployment.self, deployment.group.agents),
        roster_(deployment.roster),
        self_(deployment.self),
        random_(Stream(deployment.seed, "python strategy")
                    .child(deployment.roster.random_key(self_))
                    .child(deployment.instance)) {}

  std::optional<Millionths> price(const AuctionTerms& terms, const BidRequest& request, Random&) override {
    std::optional<Millionths> asked;
    now_ = request.now;
    call("price", terms, request, [&](const Object& result) { asked = optional_amount_of(result); });
    return asked;
  }

  void learn(const AuctionTerms& terms, const BidResult& result) override {
    call("learn", terms, result, [](const Object&) {});
  }

 private:
  template <class Argument, class Use>
  void call(const char* method, const AuctionTerms& terms, const Argument& argument, const Use& use) {
    Context context{.random = &random_, .roster = &roster_, .self = self_, .now = now_};
    instance_.run(context, [&](const Object& self) {
      use(instance_.entry().described[method](self, plain_name(terms.mechanism), with_amounts(argument)));
    });
  }

  Instance instance_;
  const Roster& roster_;
  const AgentId self_;
  Random random_;
  Time now_;  ///< the time of the latest request
};

/// A component that checkers evaluate again. Each call gets the same random numbers.
template <class Base>
class HostedFunction : public Base {
 public:
  HostedFunction(const ConfigurationPtr& configuration, const NoOptions&) : instance_(configuration) {}

 protected:
  template <class Work>
  bool call(const Work& work) const {
    Random random(Stream(instance_.configuration().component.library.seed(), "python function"));
    Context context{.random = &random};
    return instance_.run(context, [&](const Object& self) { work(instance_.entry().described["call"], self); });
  }
  bool flag(std::string_view name) const { return instance_.configuration().component.has_flag(name); }

 private:
  mutable Instance instance_;
};

class HostedMechanism final : public HostedFunction<Mechanism> {
 public:
  using HostedFunction::HostedFunction;

  std::vector<Settled> settle(const std::vector<AuctionTask>& tasks,
                              const std::vector<ScoredBid>& bids) const override {
    std::vector<BidView> views;
    views.reserve(bids.size());
    for (const ScoredBid& bid : bids) views.push_back({views.size(), bid});

    std::vector<Settled> settled;
    const bool returned = call([&](const Object& function, const Object& self) {
      for (const Object& award : elements_of(function(self, with_amounts(tasks), with_amounts(views)).get())) {
        const std::vector<Object> parts = elements_of(award.get());
        const auto position = parts.at(0).as<std::size_t>();
        settled.push_back({bids.at(position).task, position, amount_of(parts.at(1))});
      }
    });
    return returned ? settled : std::vector<Settled>();
  }

  bool many_tasks() const override { return flag("many_tasks"); }
  bool by_score() const override { return flag("by_score"); }
  bool truthful() const override { return flag("truthful"); }
  Disclosure publishes() const override {
    return flag("publishes_bids") ? Disclosure::bids : flag("publishes_winner") ? Disclosure::winner : Disclosure::none;
  }
};

class HostedScoringRule final : public HostedFunction<ScoringRule> {
 public:
  using HostedFunction::HostedFunction;

  Scores score(const std::vector<Criterion>& criteria, const CriteriaMatrix& measured) const override {
    std::vector<ColumnView> columns;
    columns.reserve(criteria.size());
    for (const Criterion& each : criteria)
      columns.push_back({std::string(name(each)), each.better == Better::higher, each});
    std::vector<std::vector<Millionths>> rows(static_cast<std::size_t>(measured.rows()));
    for (Eigen::Index i = 0; i < measured.rows(); i++)
      for (Eigen::Index j = 0; j < measured.cols(); j++) rows[static_cast<std::size_t>(i)].push_back(measured(i, j));

    Scores scores{CriteriaMatrix::Zero(measured.rows(), measured.cols()), ScoreColumn::Zero(measured.rows())};
    call([&](const Object& function, const Object& self) {
      const auto parts =
          function(self, with_amounts(columns), with_amounts(rows)).as<std::vector<std::vector<Object>>>();
      for (Eigen::Index i = 0; i < measured.rows(); i++) {
        for (Eigen::Index j = 0; j < measured.cols(); j++) {
          scores.parts(i, j) = amount_of(parts.at(static_cast<std::size_t>(i)).at(static_cast<std::size_t>(j)));
          scores.total(i) += scores.parts(i, j);
        }
      }
    });
    return scores;
  }

  bool independent() const override { return flag("independent"); }
  bool quasi_linear() const override { return flag("quasi_linear"); }
};

class HostedMeasure final : public HostedFunction<BidMeasure> {
 public:
  using HostedFunction::HostedFunction;

  std::optional<Millionths> measure(const MeasuredBid& bid) const override {
    std::optional<Millionths> value;
    call([&](const Object& function, const Object& self) {
      value = optional_amount_of(function(self, with_amounts(bid)));
    });
    return value;
  }
};

const bool registered = add_binding<StrategyKind, HostedStrategy>() && add_binding<MechanismKind, HostedMechanism>() &&
                        add_binding<ScoringKind, HostedScoringRule>() && add_binding<CriterionKind, HostedMeasure>();

}  // namespace

}  // namespace conclave::python
