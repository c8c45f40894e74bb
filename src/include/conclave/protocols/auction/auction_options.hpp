// The options of an auctioneer, and what they cannot mean.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/auction/assessment/history.hpp"
#include "protocols/auction/own_data.hpp"
#include "protocols/auction/task_criteria.hpp"
#include "words/auction/amounts.hpp"
#include "words/auction/bid_measure.hpp"
#include "words/auction/rules.hpp"
#include "words/models/conversation.hpp"

namespace conclave {

/// Whether an auctioneer keeps one record of each bidder, or one for each bidder and name of a task.
enum class RecordScope : std::uint8_t { per_bidder, per_task };
template <>
struct Choices<RecordScope> {
  static constexpr std::pair<RecordScope, std::string_view> kNames[] = {{RecordScope::per_bidder, "per_bidder"},
                                                                        {RecordScope::per_task, "per_task"}};
};

/// A built-in measure, or one of the CriterionCatalog. It converts from and to Measure.
struct MeasureChoice {
  MeasureChoice(Measure built_in = Measure::cost) : measure(built_in) {}
  operator Measure() const { return measure; }

  Measure measure;
  NameIn<CriterionCatalog> custom{};  ///< for Measure::custom
};
template <>
struct ParamType<MeasureChoice> {
  static std::string name() { return ParamType<Measure>::name() + ", or a criterion"; }
  static std::string schema() { return std::string(kChoiceSchema); }
  static std::optional<MeasureChoice> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const MeasureChoice& choice);
};

struct CriterionOptions {
  MeasureChoice of;
  std::string unit;
  Better better = Better::higher;
  Factor least;
  Factor most = Factor::of(1);
  std::optional<Factor> ideal;
  Factor weight;
  Factor worth;
  Curve curve = Curve::linear;
  Missing missing = Missing::refused;
  /// It has no `most`, which then follows `scales`, or `within` for a completion.
  bool scaled_to_tasks = false;
  static const ParamTable& params();
  Criterion criterion() const;
};

/// A list of criteria, or a map from measures to weights or options. It is always written as a list.
template <>
struct ParamType<std::vector<CriterionOptions>> {
  static std::string name() { return "list of: section, or map from measure to weight or section"; }
  static std::string schema();
  static std::optional<std::vector<CriterionOptions>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::vector<CriterionOptions>& criteria);
};

struct TaskOptions {
  std::string name{kUnnamedTask};
  ComputeSpeed operations{0};
  Probability spread;
  ByteCount input;
  ByteCount result;
  Factor reserve = Factor::of(100);
  Factor quality_least;
  Duration within = std::chrono::seconds(10);  ///< the plain default, which task_limits.hpp may raise
  Duration earliest{};
  std::optional<Duration> due;
  std::optional<Coordinate> x, y;
  std::optional<Duration> given_within{};  ///< the option `within`
  std::optional<CallPlan> calls{};
  TaskCriteria criteria{};
  std::optional<std::uint32_t> priority{};
  static const ParamTable& params();
  Duration plain_within() const { return given_within.value_or(within); }
};

/// The `most` of the criteria that state none. Each is derived if it is absent (market_scales.hpp).
struct ScaleOptions {
  std::optional<Factor> cost;
  std::optional<Factor> quality;
  std::optional<ComputeSpeed> performance;
  static const ParamTable& params();
};

/// One group, or several that compete with each other.
struct GroupNames {
  std::vector<std::string> names;
};
template <>
struct ParamType<GroupNames> {
  static std::string name() { return "text, or list of: text"; }
  static std::string schema() { return R"({"anyOf":[{"type":"string"},{"type":"array","items":{"type":"string"}}]})"; }
  static std::optional<GroupNames> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const GroupNames& groups);
};

/// The timeout of a transfer whose time cannot be estimated.
inline constexpr Duration kPlainDataWithin = std::chrono::minutes(1);

struct AuctioneerOptions {
  GroupNames bidders{{"bidder"}};
  NameIn<MechanismCatalog> mechanism{"contract_net"};
  NameIn<ScoringCatalog> scoring{"weighted_sum"};
  std::vector<CriterionOptions> criteria = usual_criteria();
  TableOf<TaskOptions> tasks{TaskOptions()};
  std::uint32_t lot = 1;
  std::optional<Duration> bid_window;
  bool acknowledge = true;
  Duration answer_within = std::chrono::milliseconds(100);
  std::uint32_t reawards = 3;
  Duration data_within = kPlainDataWithin;
  Duration call_again = std::chrono::seconds(1);
  Duration grace = std::chrono::milliseconds(50);
  Factor tolerance = Factor::of(0.05);
  Factor risk_aversion = Factor::of(0.1);
  bool must_buy = true;
  Factor epsilon = Factor::of(0.1);
  Duration round = std::chrono::milliseconds(10);
  bool compare = false;
  Factor newcomer_trust = Factor::of(0.9);
  Factor prior_strength = Factor::of(2);
  Factor memory = Factor::of(0.95);
  Factor caution = Factor::of(1);
  Factor risk_tail = Factor::of(0.8);
  bool pace = true;
  std::optional<std::uint32_t> recalls;  ///< derived if absent
  std::uint32_t busy_retries = 16;
  Duration busy_wait{};
  std::optional<bool> close_early{};
  std::optional<Duration> shortest_window{};  ///< derived, unless the window is given
  std::optional<RecordScope> records{};
  ScaleOptions scales{};
  std::optional<std::uint32_t> invite{};  ///< Without a value, every call goes to all bidders.

  static const ParamTable& params();
  /// What one option alone cannot tell.
  static void check(const AuctioneerOptions& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);
  static std::vector<CriterionOptions> usual_criteria();

  /// From the call for bids to their deadline: where bidding goes on in rounds it ends when nobody undercuts, and the
  /// deadline is for the longest that prices can fall.
  Duration bidding_most() const;
  /// False if an option forbids the use of `shortest_window`.
  bool may_adapt_window() const { return close_early.value_or(true); }
  std::unique_ptr<Mechanism> make_mechanism() const { return make_by_name<MechanismCatalog>(mechanism.published()); }
  /// Whom it asks, in the order of their numbers. Requires that the groups exist.
  std::vector<AgentRange> asked(const Roster& roster) const;
  Factor highest_reserve() const;
  /// The weights sum to 1. A completion without `most` has no upper bound yet.
  AuctionTerms terms() const;
  /// The same with the weights of a task that has its own `criteria`.
  AuctionTerms terms_of(const TaskOptions& task) const;
  /// The terms of one auction: `general`, which comes from terms(), with the weights of the sold tasks and with the
  /// bound of such a completion.
  AuctionTerms terms_for(AuctionTerms general, const std::vector<AuctionTask>& sold) const;
  Learning learning() const;
  /// The `number`-th task; `draws` are those of the run's tasks.
  AuctionTask task(std::uint64_t number, const Stream& draws) const;
  /// The same, but from this row of `tasks` instead of the one whose turn it is.
  static AuctionTask task_from(const TaskOptions& plan, std::uint64_t number, const Stream& draws);
  /// The row of `tasks` whose turn it is at this number.
  const TaskOptions& plan(std::uint64_t number) const { return tasks[(number - 1) % tasks.size()]; }
  /// That row if it has this name, and otherwise the first that has. It is that row too if none has the name.
  const TaskOptions& plan_named(std::string_view name, std::uint64_t number) const;
  /// The row from which the task was made.
  const TaskOptions& plan_of(const AuctionTask& task) const { return plan_named(task.name, task.number); }
  /// From an award to the end of its contract.
  Duration contract_most() const;
  /// The same for one task, whose limit may exceed that of its plan.
  Duration contract_most(const AuctionTask& task) const;
  /// From the deadline of an auction to the end of its last task.
  Duration ends_within() const;
};

}  // namespace conclave
