// The terms that an auctioneer publishes before bidding: the tasks, the criteria with their units, directions, bounds
// and weights, the mechanism and the scoring rule. The family's protocols, checkers and outcome share them.
//
// All quantities are integers: money and measures in millionths of their unit, scores in millionths, time in
// nanoseconds. So sums are exact in any order, and no result depends on the compiler.
#pragma once

#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/choices.hpp"
#include "core/ids.hpp"
#include "core/optional_part.hpp"
#include "core/time.hpp"
#include "words/models/tokens.hpp"

namespace conclave {

/// A fixed-point number with six decimals: an amount of money, a measure or a ratio.
using Millionths = std::int64_t;
inline constexpr Millionths kOne = 1'000'000;

/// The largest amount, measure or score: 10^12 millionths. The product of two fits easily into 128 bits.
inline constexpr Millionths kMillionthsMax = kOne * kOne;

/// Returns a * b / c, rounded towards minus infinity. Requires c > 0 and that the result fits.
constexpr Millionths scaled(Millionths a, Millionths b, Millionths c) {
  __extension__ using Wide = __int128;
  const Wide product = static_cast<Wide>(a) * b;
  // Dividing 128 bits takes a call of the run-time library.
  if (const auto narrow = static_cast<Millionths>(product); narrow == product && narrow >= 0) return narrow / c;
  const Wide quotient = product / c;
  return static_cast<Millionths>(quotient - (product % c != 0 && product < 0 ? 1 : 0));
}

/// The property of a bid that a criterion scores. The bid states cost, quality and performance, and the auctioneer
/// corrects the last two by experience. Reliability and innovation come from the auctioneer's history. Completion is
/// the promised duration in seconds, including the bidder's queue. Custom measures are components (bid_measure.hpp).
enum class Measure : std::uint8_t { cost, quality, performance, reliability, innovation, completion, custom };
template <>
struct Choices<Measure> {
  static constexpr std::pair<Measure, std::string_view> kNames[] = {{Measure::cost, "cost"},
                                                                    {Measure::quality, "quality"},
                                                                    {Measure::performance, "performance"},
                                                                    {Measure::reliability, "reliability"},
                                                                    {Measure::innovation, "innovation"},
                                                                    {Measure::completion, "completion"}};
  static constexpr std::pair<Measure, std::string_view> kNamesWithoutOption[] = {{Measure::custom, "custom"}};
};

constexpr std::string_view name(Measure measure) {
  return enumerator_name(measure);
}

enum class Better : std::uint8_t { lower, higher };
template <>
struct Choices<Better> {
  static constexpr std::pair<Better, std::string_view> kNames[] = {{Better::lower, "lower"},
                                                                   {Better::higher, "higher"}};
};

/// How to treat a bid that omits a measure: reject it, or assume the worst bound.
enum class Missing : std::uint8_t { refused, worst };
template <>
struct Choices<Missing> {
  static constexpr std::pair<Missing, std::string_view> kNames[] = {{Missing::refused, "refused"},
                                                                    {Missing::worst, "worst"}};
};

/// How worth grows with a measure, for quasi-linear scores: in proportion, or with its square root.
enum class Curve : std::uint8_t { linear, root };
template <>
struct Choices<Curve> {
  static constexpr std::pair<Curve, std::string_view> kNames[] = {{Curve::linear, "linear"}, {Curve::root, "root"}};
};

/// One column of the criteria matrix.
struct Criterion {
  Measure of{};
  std::string unit;
  Better better{};
  Millionths least = 0;  ///< a bid outside [least, most] is infeasible
  Millionths most = kOne;
  Millionths ideal = 0;   ///< for spotis: the best value, within the bounds
  Millionths weight = 0;  ///< the weights of all criteria sum to kOne
  Millionths worth = 0;   ///< for quasi_linear: money per unit of the measure, or of its square root
  Curve curve{};
  Missing missing{};
  std::string custom{};  ///< for Measure::custom: the published name of the component
  static void fields(auto& self, auto& field) {
    field("of", self.of);
    field("unit", self.unit);
    field("better", self.better);
    field("least", self.least);
    field("most", self.most);
    field("ideal", self.ideal);
    field("weight", self.weight);
    field("worth", self.worth);
    field("curve", self.curve);
    field("missing", self.missing);
    if (self.of == Measure::custom) field("custom", self.custom);
  }
};

/// The `most` of a criterion without a scale. A measure that reaches it counts as infinite.
inline constexpr Millionths kUnbounded = 1000 * kMillionthsMax;

/// False if the criterion has no upper bound, so that only ratios of its measures have a meaning.
inline bool has_scale(const Criterion& criterion) {
  return criterion.most != kUnbounded;
}

/// Returns the name of the criterion's measure, as a scenario writes it.
inline std::string_view name(const Criterion& criterion) {
  const std::string_view custom = criterion.custom;
  return criterion.of == Measure::custom ? custom.substr(0, custom.find('{')) : name(criterion.of);
}

/// A point on a plane, in the scenario's unit of distance.
struct Place {
  Millionths x = 0;
  Millionths y = 0;
  static void fields(auto& self, auto& field) {
    field("x", self.x);
    field("y", self.y);
  }
  /// The Euclidean distance, in whole units rather than millionths.
  static double distance(const Place& from, const Place& to) {
    const double x = static_cast<double>(from.x - to.x), y = static_cast<double>(from.y - to.y);
    return std::sqrt(x * x + y * y) / static_cast<double>(kOne);
  }
};

/// The name of a task that has none of its own.
inline constexpr std::string_view kUnnamedTask = "task";

/// The further terms of a conversation that sets `max_tokens` or `tool_time`.
struct AuctionedCallTerms {
  std::optional<std::uint64_t> max_tokens;
  std::vector<Duration> tool_times;
  static void fields(auto& self, auto& field) {
    field("max_tokens", self.max_tokens);
    field("tool_times", self.tool_times);
  }
};

/// A conversation with a language model, which a task can have instead of operations.
struct AuctionedCalls {
  /// Identifies the task, in the form of task_key() in words/models/answer_events.hpp.
  std::uint64_t key = 0;
  std::string kind;
  std::vector<TokenUsage> turns;
  bool cache_context = false;
  std::optional<std::uint64_t> budget_picos;
  std::optional<AuctionedCallTerms> terms{};
  static void fields(auto& self, auto& field) {
    field("key", self.key);
    field("kind", self.kind);
    field("turns", self.turns);
    field("cache_context", self.cache_context);
    field("budget_picos", self.budget_picos);
    optional_part(field, "terms", self.terms);
  }
};

/// The requirements of a job's task, besides its operations and its bulk data.
struct TaskNeeds {
  /// The number of cores that share the task's operations.
  std::uint32_t cores = 1;
  std::uint64_t memory_bytes = 0;
  /// A task with a higher priority goes first.
  std::uint32_t priority = 0;
  /// Data that are small enough to travel in the message that starts the contract, and in its result.
  std::uint32_t attached_input_bytes = 0;
  std::uint32_t attached_result_bytes = 0;
  static void fields(auto& self, auto& field) {
    field("cores", self.cores);
    field("memory_bytes", self.memory_bytes);
    field("priority", self.priority);
    field("attached_input_bytes", self.attached_input_bytes);
    field("attached_result_bytes", self.attached_result_bytes);
  }
  /// True if it takes more of a bidder than one core.
  bool constrained() const { return cores > 1 || memory_bytes > 0; }
};

/// A piece of work and what is required of it.
struct AuctionTask {
  /// The auctioneer's own number for the task, counted from 1.
  std::uint64_t number = 0;
  std::string name;
  /// The number of operations that the winner's host computes.
  std::uint64_t operations = 0;
  /// The size of the data that are sent to the winner before the work.
  std::uint64_t input_bytes = 0;
  /// The size of the data that the winner sends back after the work.
  std::uint64_t result_bytes = 0;
  Millionths reserve = 0;  ///< the maximum payment
  Millionths quality_least = 0;
  Duration within{};  ///< the longest duration that a bid may offer
  std::optional<Place> place{};
  std::optional<AuctionedCalls> calls{};
  std::optional<TaskNeeds> needs{};
  static void fields(auto& self, auto& field) {
    field("number", self.number);
    field("name", self.name);
    field("operations", self.operations);
    field("input_bytes", self.input_bytes);
    field("result_bytes", self.result_bytes);
    field("reserve", self.reserve);
    field("quality_least", self.quality_least);
    field("within", self.within);
    optional_part(field, "needs", self.needs);
    field("place", self.place);
    optional_part(field, "calls", self.calls);
  }
  TaskNeeds needed() const { return needs.value_or(TaskNeeds()); }
};

/// The rules of an auction.
struct AuctionTerms {
  /// The name of the mechanism with its options, in the form of published_name.hpp.
  std::string mechanism;
  /// The name of the scoring rule with its options, in the form of published_name.hpp.
  std::string scoring;
  std::vector<Criterion> criteria;
  Millionths risk_aversion = 0;  ///< the penalty on the score for a certain total loss
  Millionths epsilon = 0;        ///< for bertsekas: the minimum price decrement
  bool must_buy = true;          ///< award a task even if the best bid costs more than it is worth
  static void fields(auto& self, auto& field) {
    field("mechanism", self.mechanism);
    field("scoring", self.scoring);
    field("criteria", self.criteria);
    field("risk_aversion", self.risk_aversion);
    field("epsilon", self.epsilon);
    field("must_buy", self.must_buy);
  }
};

}  // namespace conclave
