#include "protocols/auction/auction_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/distribution.hpp"
#include "core/options/keyed_list.hpp"
#include "core/setting_scope.hpp"
#include "core/text/join_text.hpp"
#include "protocols/auction/market_scales.hpp"
#include "protocols/auction/selling/price_rounds.hpp"

namespace conclave {

namespace {
/// Bidding in rounds ends here unless the scenario says otherwise.
constexpr Duration kWindowMost = std::chrono::hours(1);
/// Bidding in rounds takes at most this part of the time until a task is due.
constexpr double kBiddingsUntilDue = 4;
/// An auction that may last longer is a mistake, and the end of time is near.
constexpr Duration kAuctionMost = std::chrono::hours(24 * 365 * 100);

/// The rule that an option of the auctioneer names.
template <class Names>
std::unique_ptr<typename Names::Product> rule_in(const SettingScope& scope, std::string_view option) {
  Diagnostics already_checked;
  return make_by_name<Names>(
      ParamType<NameIn<Names>>::read(*scope.values(option).front(), already_checked)->published());
}

bool chooses_by_score(const SettingScope& scope) {
  return rule_in<MechanismCatalog>(scope, "mechanism")->by_score();
}

bool bids_in_rounds(const SettingScope& scope) {
  return rule_in<MechanismCatalog>(scope, "mechanism")->in_rounds();
}

bool bids_once(const SettingScope& scope) {
  return !bids_in_rounds(scope);
}

bool weighs_criteria(const SettingScope& scope) {
  return chooses_by_score(scope) && !rule_in<ScoringCatalog>(scope, "scoring")->quasi_linear();
}

CriterionOptions criterion_defaults(Measure measure) {
  CriterionOptions options;
  options.of = measure;
  switch (measure) {
    case Measure::cost:
    case Measure::completion:
      options.unit = measure == Measure::cost ? "EUR" : "s";
      options.better = Better::lower;
      options.scaled_to_tasks = true;
      break;
    case Measure::performance:
      options.unit = "Mf";
      options.most = Factor::of(kDefaultPerformanceMost);
      options.scaled_to_tasks = true;
      break;
    case Measure::quality:
      options.unit = "share";
      options.scaled_to_tasks = true;
      break;
    case Measure::reliability:
    case Measure::innovation: options.unit = "share"; break;
    case Measure::custom: break;
  }
  return options;
}

/// A measure that is declared at run time has no bound of its own, and is not made while options are read.
Factor default_most(const NameIn<CriterionCatalog>& measure) {
  const ComponentInfo* info = find_component(CriterionKind::kName, measure.name);
  const auto made = info && info->source.empty() ? make_by_name<CriterionCatalog>(measure.published()) : nullptr;
  return Factor{static_cast<std::uint64_t>(made ? made->default_most() : kOne)};
}

/// The criteria as the items of a list, in whichever form they were written.
std::vector<Value> listed_criteria(const Value& written) {
  std::vector<Value> items = written.items;
  for (const Value::Entry& entry : written.entries) {
    Value& item = items.emplace_back(entry.value.is_map() ? entry.value : Value::map(entry.at));
    if (!entry.value.is_map()) item.set("weight", entry.value);
    item.set("of", Value::scalar(entry.key, false, entry.at));
  }
  return items;
}

/// Rounds the running total, so that the weights sum to exactly 1.
void normalise_weights(std::vector<Criterion>& criteria) {
  Millionths sum = 0, total = 0, assigned = 0;
  for (const Criterion& each : criteria) sum += each.weight;
  if (sum == 0) return;
  for (Criterion& each : criteria) {
    total += each.weight;
    each.weight = scaled(total, kOne, sum) - assigned;
    assigned += each.weight;
  }
}

void set_derived_bound(const CriterionOptions& options, Millionths most, Criterion& criterion) {
  criterion.most = most;
  if (!options.ideal && options.better == Better::higher) criterion.ideal = most;
}

/// Returns the scale that `scales` gives a measure.
std::optional<Factor> scale_of(const ScaleOptions& scales, Measure measure) {
  if (measure == Measure::cost) return scales.cost;
  if (measure == Measure::quality) return scales.quality;
  // An operation is a millionth of an Mf.
  if (measure == Measure::performance && scales.performance) return Factor{scales.performance->flops};
  return std::nullopt;
}

/// True if a criterion that states no `most` needs none.
bool is_unbounded(const AuctioneerOptions& options, const CriterionOptions& criterion) {
  const auto rule = make_by_name<ScoringCatalog>(options.scoring.published());
  if (rule->needs_scales() || scale_of(options.scales, criterion.of)) return false;
  if (!rule->quasi_linear()) return true;

  // A score in money needs a finite price and time, and a bidder that chooses its quality needs a range.
  const bool is_chosen =
      criterion.curve == Curve::root && criterion.worth > Factor() && options.make_mechanism()->needs_quasi_linear();
  return criterion.of == Measure::performance || (criterion.of == Measure::quality && !is_chosen);
}

/// Returns the `most` of a criterion that states none. A scale that ends below the criterion's own values is not used.
Millionths derived_bound(const AuctioneerOptions& options, const CriterionOptions& criterion) {
  if (is_unbounded(options, criterion)) return kUnbounded;
  if (criterion.of == Measure::completion) return millionths(Factor{Factor::kMost});

  const Factor ideal = criterion.ideal.value_or(criterion.least);
  if (criterion.of == Measure::cost) {
    const Factor scale = options.scales.cost.value_or(Factor());
    return millionths(scale > criterion.least ? std::max(scale, ideal)
                                              : std::max(options.highest_reserve(), criterion.most));
  }

  const Factor scale = scale_of(options.scales, criterion.of).value_or(criterion.most);
  return scale > criterion.least ? millionths(std::max(scale, ideal))
                                 : std::max(2 * millionths(criterion.least), millionths(ideal));
}

std::string_view measure_name(const CriterionOptions& criterion) {
  return criterion.of == Measure::custom ? std::string_view(criterion.of.custom.name) : name(criterion.of.measure);
}

bool has_criterion(const std::vector<CriterionOptions>& criteria, std::string_view measure) {
  return std::ranges::any_of(criteria, [&](const CriterionOptions& each) { return measure_name(each) == measure; });
}

/// Returns the auctioneer's criteria with the task's weights, followed by the measures that only the task names. Under
/// a quasi-linear rule, the task replaces the worths instead. Returns nothing if the task's `criteria` do not apply.
std::optional<std::vector<CriterionOptions>> own_criteria(const AuctioneerOptions& options, const TaskCriteria& task) {
  if (task.entries.empty() || !options.make_mechanism()->by_score()) return std::nullopt;
  const bool in_money = make_by_name<ScoringCatalog>(options.scoring.published())->quasi_linear();
  if (!(in_money ? task.has_worths() : task.has_weights())) return std::nullopt;

  const auto stated = [&](std::string_view measure) -> std::optional<Factor> {
    const TaskCriterion* entry = task.find(measure);
    if (!entry) return std::nullopt;
    return in_money ? entry->worth : entry->weight;
  };

  std::vector<CriterionOptions> criteria = options.criteria;
  for (const auto& [measure, key] : Choices<Measure>::kNames)
    if (stated(key) && !has_criterion(criteria, key)) criteria.push_back(criterion_defaults(measure));

  for (CriterionOptions& each : criteria) {
    Factor& replaced = in_money ? each.worth : each.weight;
    replaced = stated(measure_name(each)).value_or(Factor());
  }
  return criteria;
}

AuctionTerms terms_with_criteria(const AuctioneerOptions& options, const std::vector<CriterionOptions>& criteria) {
  AuctionTerms terms{.mechanism = options.mechanism.published(),
                     .scoring = options.scoring.published(),
                     .criteria = {},
                     .risk_aversion = millionths(options.risk_aversion),
                     .epsilon = millionths(options.epsilon),
                     .must_buy = options.must_buy};

  for (const CriterionOptions& each : criteria) {
    Criterion& criterion = terms.criteria.emplace_back(each.criterion());
    if (each.scaled_to_tasks) {
      set_derived_bound(each, derived_bound(options, each), criterion);
    } else if (each.of == Measure::cost) {
      criterion.most = std::max(criterion.most, millionths(options.highest_reserve()));
    }
  }

  normalise_weights(terms.criteria);
  return terms;
}

Value written_usual_criteria() {
  Value all = Value::map();
  all.set("cost", Value::scalar("0.4"));
  for (const auto& [measure, weight] :
       {std::pair("quality", "0.2"), {"performance", "0.1"}, {"reliability", "0.2"}, {"innovation", "0.1"}})
    all.set(measure, Value::scalar(weight));
  return all;
}

const bool registered = declare_keyed_list(
    {.section = &CriterionOptions::params, .key = "of", .short_key = "weight", .defaults = &written_usual_criteria});

}  // namespace

std::string ParamType<std::vector<CriterionOptions>>::schema() {
  const std::string item = CriterionOptions::params().schema();
  return fmt::format(R"({{"type":["array","object"],"items":{},"additionalProperties":{{"anyOf":[{},{}}}]}}}})", item,
                     ParamType<Factor>::schema(), item.substr(0, item.rfind(R"(,"required")")));
}

std::optional<std::vector<CriterionOptions>> ParamType<std::vector<CriterionOptions>>::read(const Value& value,
                                                                                            Diagnostics& diagnostics) {
  if (!value.is_list() && !value.is_map()) {
    params_detail::wrong_type(value, "weights such as `{ cost: 0.6, quality: 0.4 }`, or a list", diagnostics);
    return std::nullopt;
  }
  for (const Value::Entry& entry : value.entries)
    if (const Value* of = entry.value.is_map() ? entry.value.find("of") : nullptr)
      diagnostics.error(of->at, fmt::format("the key `{}` already names the measure", entry.key), "remove `of`");
  std::vector<CriterionOptions> criteria;
  for (const Value& item : listed_criteria(value)) {
    const Value* of = item.is_map() ? item.find("of") : nullptr;
    Diagnostics reported_below;
    const auto measure = of ? ParamType<Measure>::read(*of, reported_below) : std::nullopt;
    CriterionOptions& options = criteria.emplace_back(criterion_defaults(measure.value_or(Measure::custom)));
    CriterionOptions::params().read(item, &options, diagnostics);
    options.scaled_to_tasks = options.scaled_to_tasks && !item.find("most");
    if (options.of == Measure::custom && of && !item.find("most")) options.most = default_most(options.of.custom);
  }
  return criteria;
}

Value ParamType<std::vector<CriterionOptions>>::write(const std::vector<CriterionOptions>& criteria) {
  Value list = Value::list();
  for (const CriterionOptions& each : criteria) {
    Value& item = list.items.emplace_back(CriterionOptions::params().write(&each));
    if (each.scaled_to_tasks)
      std::erase_if(item.entries, [](const Value::Entry& entry) { return entry.key == "most"; });
  }
  return list;
}

std::optional<MeasureChoice> ParamType<MeasureChoice>::read(const Value& value, Diagnostics& diagnostics) {
  if (value.is_scalar()) {
    for (const auto& [measure, name] : Choices<Measure>::kNames)
      if (name == value.text) return MeasureChoice(measure);
    if (!CriterionCatalog::has(value.text)) {
      std::vector<std::string> names = ParamType<Measure>::names();
      for (std::string& name : CriterionCatalog::names()) names.push_back(std::move(name));
      diagnostics.error(value.at, "unknown choice " + value.describe(), suggestion(value.text, names));
      return std::nullopt;
    }
  }
  std::optional<NameIn<CriterionCatalog>> custom = ParamType<NameIn<CriterionCatalog>>::read(value, diagnostics);
  if (!custom) return std::nullopt;
  MeasureChoice choice(Measure::custom);
  choice.custom = std::move(*custom);
  return choice;
}

Value ParamType<MeasureChoice>::write(const MeasureChoice& choice) {
  return choice.measure == Measure::custom ? write_choice(choice.custom.name, choice.custom.options)
                                           : ParamType<Measure>::write(choice.measure);
}

const ParamTable& CriterionOptions::params() {
  static const auto table =
      Params<CriterionOptions>()
          .require(
              "of", &CriterionOptions::of,
              "the measure that is scored; `completion` is the promised time in seconds, including the bidder's queue")
          .add("unit", &CriterionOptions::unit,
               "label of the measure's unit. By default `EUR` for cost, `s` for completion, `Mf` for performance, and "
               "`share` for the other built-in measures")
          .add("better", &CriterionOptions::better,
               "whether lower or higher values are better. By default lower for cost and completion")
          .add("least", &CriterionOptions::least, "lower bound; a bid outside the bounds is not considered")
          .add("most", &CriterionOptions::most,
               "upper bound, which makes the score linear; a stated one for cost is raised to the highest reserve. By "
               "default that of `scales`, and `limit` for experience. Completion has none under `weighted_sum`, and "
               "otherwise the longest `within` of the auction's tasks, whose default follows the slowest bidder")
          .add("ideal", &CriterionOptions::ideal, "for spotis: the best value; by default the better bound")
          .only_if("scoring is spotis")
          .add("weight", &CriterionOptions::weight,
               "weight in the score, which is divided by the sum of all weights; only a quasi-linear rule needs none")
          .only_if("the mechanism chooses by score and the scoring rule is not quasi-linear", weighs_criteria)
          .add("worth", &CriterionOptions::worth, "for quasi_linear: money per unit of the measure, or of its root")
          .only_if("scoring is quasi_linear")
          .add("curve", &CriterionOptions::curve, "for quasi_linear: how the worth grows with the measure")
          .only_if("scoring is quasi_linear")
          .add("missing", &CriterionOptions::missing,
               "whether a bid without this measure is rejected or scored with the worst value");
  return table;
}

Criterion CriterionOptions::criterion() const {
  const Factor best = better == Better::higher ? most : least;
  return {.of = of,
          .unit = unit,
          .better = better,
          .least = millionths(least),
          .most = millionths(most),
          .ideal = millionths(ideal.value_or(best)),
          .weight = millionths(weight),
          .worth = millionths(worth),
          .curve = curve,
          .missing = missing,
          .custom = of.custom.published()};
}

const ParamTable& TaskOptions::params() {
  static const auto table =
      Params<TaskOptions>()
          .add("name", &TaskOptions::name,
               "name in reports, in `records`, and of its column in `costs` and `qualities`. In `auctioned`, a job's "
               "task takes the row that has the name of its skill")
          .add("operations", &TaskOptions::operations, "work computed on the winner's host, for example `2Gf`")
          .add("spread", &TaskOptions::spread, "`operations` is sampled for each task within this share to both sides")
          .only_if("operations is not 0f")
          .add("calls", &TaskOptions::calls, "a conversation with the winner's language model, instead of `operations`")
          .add("input", &TaskOptions::input, "data sent to the winner before the work starts")
          .add("result", &TaskOptions::result, "data that the winner sends back")
          .add("reserve", &TaskOptions::reserve, "the maximum payment")
          .add("quality_least", &TaskOptions::quality_least, "minimum quality that a bid must promise")
          .add("criteria", &TaskOptions::criteria,
               "weights that replace the auctioneer's for this task, such as `{ quality: 1 }`; for quasi_linear its "
               "worths, such as `{ quality: { worth: 50 } }`")
          .only_if("the mechanism chooses by score", chooses_by_score)
          .add("within", &TaskOptions::given_within,
               "maximum duration that a bid may promise, without data transfers. By default 10s, or twice the promise "
               "of the slowest bidder if that promise is longer. For a task with `calls` it is the length of the "
               "contract, and by default allows for slow replies and all retries",
               {.least = Duration(1)})
          .add("earliest", &TaskOptions::earliest, "delay from the request to the first call for bids")
          .add("due", &TaskOptions::due,
               "deadline for the work, counted from the request; the task is offered again while there is time")
          .add(
              "priority", &TaskOptions::priority,
              "a task with a higher one goes first among those that wait for bidders, and in its winner's queue if the "
              "other contracts leave time. By default 0, or in `auctioned` that of the job's task")
          .add("x", &TaskOptions::x, "x coordinate of the task, for bidders that have a location")
          .add("y", &TaskOptions::y, "y coordinate of the task");
  return table;
}

const ParamTable& ScaleOptions::params() {
  static const auto table =
      Params<ScaleOptions>()
          .add("cost", &ScaleOptions::cost,
               "if derived, the highest `reserve` if a task states one, and otherwise the highest cost of a bidder. A "
               "higher price is still considered, and its part of the score is negative",
               {.least = Factor{1}})
          .add("quality", &ScaleOptions::quality, "if derived, 1, or the highest quality of a bidder if that is more",
               {.least = Factor{1}})
          .add("performance", &ScaleOptions::performance, "if derived, the speed of the fastest bidder",
               {.least = ComputeSpeed{1}});
  return table;
}

std::optional<GroupNames> ParamType<GroupNames>::read(const Value& value, Diagnostics& diagnostics) {
  if (value.is_scalar()) return GroupNames{{value.text}};
  std::optional<std::vector<std::string>> names = ParamType<std::vector<std::string>>::read(value, diagnostics);
  return names ? std::optional(GroupNames{std::move(*names)}) : std::nullopt;
}

Value ParamType<GroupNames>::write(const GroupNames& groups) {
  return groups.names.size() == 1 ? Value::scalar(groups.names[0], true)
                                  : ParamType<std::vector<std::string>>::write(groups.names);
}

std::vector<CriterionOptions> AuctioneerOptions::usual_criteria() {
  Diagnostics none;
  return ParamType<std::vector<CriterionOptions>>::read(written_usual_criteria(), none).value();
}

constexpr const char* kCloseEarlyHelp =
    "end the bidding once every invited bidder has bid or declined. By default with `shortest_window`, and while a "
    "backlog of tasks with `due` is short of time";
constexpr const char* kAnswerWithinHelp =
    "timeout for the winner's answer. By default at least twice the round trip, including queueing behind "
    "another auction, and for a committed award consensus and 2s for a leader change";
constexpr const char* kBidWindowHelp =
    "time from the call for bids to the deadline. By default twice the time of the call and all bids plus the bidders' "
    "`thinking`, and at least 100ms; for bertsekas as many rounds as prices can fall, up to 1h. If it is given "
    "without `shortest_window` or `close_early`, bidding no longer ends once all bidders have answered";
constexpr const char* kShortestWindowHelp =
    "bidding ends when all bidders have answered. This is the minimum wait for one that stays silent. Unless "
    "`bid_window` or `round` is given, by default 1.25 times the time of the call and all bids, plus the bidders' "
    "`thinking`";
constexpr const char* kDataWithinHelp =
    "timeout for the transfer of a task's input, and for that of its result. By default twice the time for the data of "
    "all contracts that the workload can have open, or of a whole lot. Up to 1min, 2s and the time to compute a result "
    "again are added. Each further call for a task multiplies it by 4, up to 1min. In `auctioned`, an estimate "
    "for the data of each task is added";
constexpr const char* kRiskAversionHelp =
    "score that is subtracted for a certain total loss. For scores in money, by default 0.000001, which only "
    "breaks ties";
constexpr const char* kEpsilonHelp =
    "for bertsekas: the minimum price decrement. By default a thousandth of the highest `reserve`, or a hundredth of "
    "the highest cost of a bidder if that is less and no task has `due`. So it depends on other tasks, and on bidders "
    "that never win";
constexpr const char* kRecordsHelp =
    "`per_task` assesses a bidder's quality, speed and reliability separately for each `name` in `tasks`; "
    "`per_bidder` by default";

namespace {

/// Returns the options that govern a call for bids, its awards and their repetition.
Params<AuctioneerOptions> call_and_award_params() {
  using Self = AuctioneerOptions;
  return Params<Self>()
      .add("bidders", &Self::bidders, "the group that is asked for bids, or a list of groups")
      .add("mechanism", &Self::mechanism, "the rule that chooses winners and payments")
      .add("scoring", &Self::scoring,
           "the rule that combines a bid's measures into one score; by default quasi_linear if the mechanism needs "
           "it")
      .only_if("the mechanism chooses by score", chooses_by_score)
      .add("criteria", &Self::criteria,
           "the measures that are scored, with their weights, such as `{ cost: 0.6, quality: 0.4 }`")
      .add(
          "scales", &Self::scales,
          "the `most` of the criteria that state none, also of those of a task. `weighted_sum` and `quasi_linear` need "
          "none. For other rules they are derived, and then depend on other tasks and on bidders that never win")
      .derived()
      .add("tasks", &Self::tasks, "task descriptions, used in turn for each request and each place in its lot")
      .add("lot", &Self::lot, "number of tasks in one auction", {.least = 1, .most = 1000})
      .add("invite", &Self::invite,
           "number of bidders that each call goes to, sampled from those without a contract of this auctioneer; all "
           "bidders if not given. A task that none of them takes goes to another sample",
           {.least = 1})
      .add("bid_window", &Self::bid_window, kBidWindowHelp, {.least = Duration(1)})
      .derived()
      .add("shortest_window", &Self::shortest_window, kShortestWindowHelp, {.least = Duration(1)})
      .derived()
      .only_if("close_early is not false")
      .add("close_early", &Self::close_early, kCloseEarlyHelp)
      .only_if("the mechanism takes one bid per bidder, unlike `bertsekas`", bids_once)
      .add("acknowledge", &Self::acknowledge, "work starts only after the winner has accepted the award")
      .add("answer_within", &Self::answer_within, kAnswerWithinHelp, {.least = Duration(1)})
      .derived()
      .add("reawards", &Self::reawards,
           "further attempts at a task after the first: awards to the next bidder, or new calls for bids")
      .add("recalls", &Self::recalls,
           "further auctions for a task that has used up `reawards`. By default 16, or 0 if `reawards` is set")
      .derived()
      .add("busy_retries", &Self::busy_retries,
           "further auctions for a task that bidders declined because other auctions had reserved their capacity")
      .add("busy_wait", &Self::busy_wait,
           "time for which a task waits for busy bidders in any case, also for those that work. In `auctioned` by "
           "default 24h, unless `busy_retries` is set")
      .derived()
      .add("data_within", &Self::data_within, kDataWithinHelp, {.least = Duration(1)})
      .derived()
      .add("call_again", &Self::call_again,
           "delay before a task is offered in a new auction after a failure; doubled each time for a task without "
           "`due`",
           {.least = Duration(1)})
      .add("grace", &Self::grace,
           "time that a result may arrive after its contract has ended. By default at least twice the one-way "
           "delay, including queueing behind another auction")
      .derived();
}

}  // namespace

const ParamTable& AuctioneerOptions::params() {
  using Self = AuctioneerOptions;
  static const auto table =
      call_and_award_params()
          .add("tolerance", &Self::tolerance, "amount by which delivered quality may be below the promised quality")
          .add("risk_aversion", &Self::risk_aversion, kRiskAversionHelp)
          .derived()
          .only_if("the mechanism chooses by score", chooses_by_score)
          .add("must_buy", &Self::must_buy,
               "accept the best bid even if it costs more than it is worth; false needs scores in money")
          .add("epsilon", &Self::epsilon, kEpsilonHelp, {.least = Factor{1}})
          .derived()
          .only_if("the mechanism bids in rounds, as `bertsekas` does", bids_in_rounds)
          .add("round", &Self::round,
               "for bertsekas: duration of a round. By default at least twice the time that a price quote and all "
               "bids take",
               {.least = Duration(1)})
          .derived()
          .only_if("the mechanism bids in rounds, as `bertsekas` does", bids_in_rounds)
          .add("pace", &Self::pace,
               "for bertsekas: a round starts when its price quote has left the link; false lets quotes pile up")
          .only_if("the mechanism bids in rounds, as `bertsekas` does", bids_in_rounds)
          .add("compare", &Self::compare,
               "show winning bids to the other auctioneers of the group, to detect bidders that claim different speeds")
          .only_if("count exceeds 1")
          .add("records", &Self::records, kRecordsHelp)
          .add("newcomer_trust", &Self::newcomer_trust, "share of a new bidder's promises that is believed",
               {.most = Factor::of(1)})
          .add("prior_strength", &Self::prior_strength, "weight of `newcomer_trust`, as a number of contracts")
          .add("memory", &Self::memory, "factor by which the weight of a past contract decays with each later one",
               {.most = Factor::of(1)})
          .add("caution", &Self::caution, "reliability is estimated this many standard deviations below its mean")
          .add("risk_tail", &Self::risk_tail, "alpha of the CVaR: risk is the mean loss of the worst 1 - alpha",
               {.most = Factor::of(0.999)});
  return table;
}

namespace {

Location place(const Value& written, std::string_view key) {
  const Value* value = written.is_map() ? written.find(key) : nullptr;
  return value ? value->at : written.at;
}

void check_criteria(const AuctioneerOptions& options, const Value& written, Diagnostics& diagnostics) {
  const Location at = place(written, "criteria");
  const Value* stated = written.is_map() ? written.find("criteria") : nullptr;
  const std::vector<Value> items = stated ? listed_criteria(*stated) : std::vector<Value>();
  const bool in_money = make_by_name<ScoringCatalog>(options.scoring.published())->quasi_linear();
  const AuctionTerms terms = options.terms();
  const std::size_t errors_before = diagnostics.count();
  std::uint64_t weights = 0;
  for (std::size_t i = 0; i < options.criteria.size(); i++) {
    const CriterionOptions& each = options.criteria[i];
    const Location own = i < items.size() ? items[i].at : at;
    const Criterion& criterion = terms.criteria[i];
    const Factor most = each.scaled_to_tasks ? Factor{static_cast<std::uint64_t>(criterion.most)} : each.most;
    if (!in_money && i < items.size() && items[i].is_map() && !items[i].find("weight"))
      diagnostics.error(own, "missing key `weight`", "expected its weight in the score, such as `weight: 0.5`");
    weights += each.weight.millionths;
    if (each.least >= most)
      diagnostics.error(
          own, fmt::format("the bounds of {} are empty: {} to {}", name(criterion), text(each.least), text(most)),
          "expected `least` below `most`");
    if (each.ideal && (*each.ideal < each.least || most < *each.ideal))
      diagnostics.error(own,
                        fmt::format("the ideal {} of {} is outside of its bounds", text(*each.ideal), name(criterion)));
    for (std::size_t k = 0; k < i; k++)
      if (name(options.criteria[k].criterion()) == name(criterion))
        diagnostics.error(own, fmt::format("there are two criteria of {}", name(criterion)));
  }
  if (weights == 0 && (!in_money || options.criteria.empty()) && diagnostics.count() == errors_before)
    diagnostics.error(at, "no criterion has a weight above 0",
                      "expected weights such as `{ cost: 0.6, quality: 0.4 }`");
}

/// A custom criterion has no default scale, so a task can name only those that the auctioneer lists.
void check_task_measures(const AuctioneerOptions& options, const TaskCriteria& task, Diagnostics& diagnostics) {
  if (task.entries.empty()) return;
  std::vector<std::string> known = ParamType<Measure>::names();
  for (const CriterionOptions& each : options.criteria)
    if (each.of == Measure::custom) known.push_back(each.of.custom.name);

  for (const TaskCriterion& entry : task.entries) {
    if (std::ranges::count(known, entry.measure) > 0) continue;
    if (CriterionCatalog::has(entry.measure)) {
      diagnostics.error(entry.at, fmt::format("the auctioneer has no criterion `{}`", entry.measure),
                        "add it to the auctioneer's `criteria`, where its weight may be 0");
    } else {
      diagnostics.error(entry.at, fmt::format("unknown measure `{}`", entry.measure), suggestion(entry.measure, known));
    }
  }
}

/// An auction publishes one set of weights. Only a user's mechanism both scores bids and sells lots.
void check_weights_of_lots(const AuctioneerOptions& options, const Value& written, Diagnostics& diagnostics) {
  const auto has_criteria = [](const TaskOptions& task) { return !task.criteria.entries.empty(); };
  if (options.lot == 1 || std::ranges::none_of(options.tasks, has_criteria)) return;
  if (const auto mechanism = options.make_mechanism(); !mechanism->by_score() || !mechanism->many_tasks()) return;

  const auto same_weight = [](const Criterion& one, const Criterion& other) {
    return one.of == other.of && one.weight == other.weight && one.worth == other.worth;
  };
  for (std::uint64_t number = 1; number <= options.tasks.size(); number++) {
    const bool always_ends_lot = number % options.lot == 0 && options.tasks.size() % options.lot == 0;
    const TaskOptions &task = options.plan(number), &next = options.plan(number + 1);
    if (always_ends_lot ||
        std::ranges::equal(options.terms_of(task).criteria, options.terms_of(next).criteria, same_weight))
      continue;
    return diagnostics.error(place(written, "lot"),
                             fmt::format("`{}` and `{}` share a lot, but their weights differ", task.name, next.name),
                             "expected `lot: 1`, or equal `criteria` for the tasks of each lot");
  }
}

void check_groups(const GroupNames& asked, const Roster& roster, const Value& written, Diagnostics& diagnostics) {
  const Location at = place(written, "bidders");
  if (asked.names.empty()) diagnostics.error(at, "nobody is asked for bids");
  for (std::size_t i = 0; i < asked.names.size(); i++) {
    const std::string& name = asked.names[i];
    if (std::find(asked.names.begin(), asked.names.begin() + static_cast<std::ptrdiff_t>(i), name) !=
        asked.names.begin() + static_cast<std::ptrdiff_t>(i))
      diagnostics.error(at, fmt::format("`{}` is asked twice", name));
    if (roster.find(name)) continue;
    std::vector<std::string> names, bidders;
    for (const Group& known : roster.groups()) {
      names.push_back(known.name);
      if (known.protocol == ProtocolCatalog::built_in_name("bidder")) bidders.push_back(known.name);
    }
    diagnostics.error(
        at, fmt::format("there is no group `{}` of bidders", name),
        written.find("bidders") || bidders.empty()
            ? suggestion(name, names)
            : fmt::format("name the groups under `auctioneer`, as in `bidders: [{}]`", join_text(bidders, ", ")));
  }
}

void check_rules(const AuctioneerOptions& options, const Value& written, Diagnostics& diagnostics) {
  const auto mechanism = options.make_mechanism();
  const auto scoring = make_by_name<ScoringCatalog>(options.scoring.published());
  const auto has = [&](Measure measure) {
    return std::any_of(options.criteria.begin(), options.criteria.end(),
                       [&](const CriterionOptions& each) { return each.of == measure; });
  };
  if (mechanism->needs_quasi_linear() && !has(Measure::cost))
    diagnostics.error(
        place(written, "criteria"),
        fmt::format("`{}` trades scores against prices, but no criterion scores the price", options.mechanism.name),
        "expected a criterion with `of: cost`");
  if (!mechanism->by_score() && has(Measure::completion))
    diagnostics.error(
        place(written, "criteria"),
        fmt::format("`{}` chooses by price, so `completion` would have no effect", options.mechanism.name),
        "expected a mechanism that chooses by score, such as `contract_net`");
  if (options.lot > 1 && !mechanism->many_tasks())
    diagnostics.error(place(written, "lot"), fmt::format("`{}` auctions one task at a time", options.mechanism.name),
                      "expected `lot: 1`");
  if (mechanism->needs_quasi_linear() && !scoring->quasi_linear())
    diagnostics.error(place(written, "scoring"),
                      fmt::format("`{}` pays a difference of scores in money, which `{}` is not",
                                  options.mechanism.name, options.scoring.name),
                      "expected `quasi_linear`");
  if (!options.must_buy && !scoring->quasi_linear())
    diagnostics.error(place(written, "must_buy"),
                      fmt::format("what a bid is worth in money, `{}` does not say", options.scoring.name),
                      "expected `scoring: quasi_linear`");
}

void check_times(const AuctioneerOptions& options, const Value& written, Diagnostics& diagnostics) {
  for (const Duration part :
       {options.bidding_most(), options.grace, options.answer_within, options.data_within, options.busy_wait})
    if (part > kAuctionMost) return diagnostics.error(written.at, "an auction may last longer than 100 years");
  for (const TaskOptions& task : options.tasks)
    if (std::max({task.plain_within(), task.earliest, task.due.value_or(Duration())}) > kAuctionMost)
      return diagnostics.error(place(written, "tasks"), fmt::format("`{}` may last longer than 100 years", task.name));
  for (const TaskOptions& task : options.tasks)
    if (task.due && *task.due <= task.earliest + options.bidding_most() + options.answer_within)
      return diagnostics.error(
          place(written, "tasks"),
          fmt::format("`{}` is due {} after its request, before anybody could begin", task.name, text(*task.due)),
          fmt::format("expected more than {}, which is `earliest` + `bid_window` ({}) + `answer_within`",
                      text(task.earliest + options.bidding_most() + options.answer_within),
                      text(options.bidding_most())));
  if (options.contract_most() > kAuctionMost / (std::int64_t{options.reawards} + 1))
    diagnostics.error(place(written, "reawards"),
                      fmt::format("with {} further awards of up to {} each a task may last longer than 100 years",
                                  options.reawards, rounded(options.contract_most())),
                      fmt::format("expected at most {}", kAuctionMost / options.contract_most() - 1));
}

}  // namespace

void AuctioneerOptions::check(const AuctioneerOptions& options, const Deployment& deployment, const Value& written,
                              Diagnostics& diagnostics) {
  check_groups(options.bidders, deployment.roster, written, diagnostics);
  check_criteria(options, written, diagnostics);
  check_scales(options, written, diagnostics);
  if (options.tasks.empty()) diagnostics.error(place(written, "tasks"), "there are no tasks");
  for (const TaskOptions& task : options.tasks) check_task_measures(options, task.criteria, diagnostics);
  check_rules(options, written, diagnostics);
  check_weights_of_lots(options, written, diagnostics);
  if (!options.tasks.empty()) check_times(options, written, diagnostics);
}

Duration AuctioneerOptions::bidding_most() const {
  if (bid_window) return *bid_window;
  if (!make_mechanism()->in_rounds()) return std::chrono::milliseconds(100);
  // In each round but the last ones some price falls by epsilon.
  std::uint64_t reserves = 0;
  for (std::uint32_t i = 0; i < lot; i++) reserves += tasks[i % tasks.size()].reserve.millionths;
  const std::uint64_t decrements = (reserves + reserves / 100) / epsilon.millionths;  // with 1% for lost bids
  const double rounds = static_cast<double>(decrements) + PriceRounds::kQuietRounds + 1;
  double most = static_cast<double>(kWindowMost / round);
  // Prices can fall for so long that no time would be left for the work, or for another call.
  for (const TaskOptions& task : tasks)
    if (task.due)
      most = std::min(most, std::max(static_cast<double>((*task.due - task.earliest) / round) / kBiddingsUntilDue,
                                     PriceRounds::kQuietRounds + 2.0));
  return round * static_cast<std::int64_t>(std::clamp(rounds, 1.0, std::max(1.0, most)));
}

std::vector<AgentRange> AuctioneerOptions::asked(const Roster& roster) const {
  std::vector<AgentRange> groups;
  for (const std::string& name : bidders.names) groups.push_back(roster.find(name)->agents);
  std::sort(groups.begin(), groups.end(), [](AgentRange a, AgentRange b) { return a.first < b.first; });
  return groups;
}

Factor AuctioneerOptions::highest_reserve() const {
  Factor highest;
  for (const TaskOptions& task : tasks) highest = std::max(highest, task.reserve);
  return highest;
}

AuctionTerms AuctioneerOptions::terms() const {
  return terms_with_criteria(*this, criteria);
}

AuctionTerms AuctioneerOptions::terms_of(const TaskOptions& task) const {
  return terms_with_criteria(*this, own_criteria(*this, task.criteria).value_or(criteria));
}

AuctionTerms AuctioneerOptions::terms_for(AuctionTerms general, const std::vector<AuctionTask>& sold) const {
  // The tasks of a lot have equal weights.
  const auto own = sold.empty() ? std::nullopt : own_criteria(*this, plan_of(sold.front()).criteria);
  if (own) general = terms_with_criteria(*this, *own);

  const std::vector<CriterionOptions>& scored = own ? *own : criteria;
  for (std::size_t i = 0; i < scored.size(); i++) {
    const CriterionOptions& each = scored[i];
    if (!each.scaled_to_tasks || each.of != Measure::completion || !has_scale(general.criteria[i])) continue;
    Millionths most = std::max(millionths(each.least) + 1, millionths(each.ideal.value_or(each.least)));
    for (const AuctionTask& task : sold) most = std::max<Millionths>(most, nanoseconds(task.within) / 1000);
    set_derived_bound(each, most, general.criteria[i]);
  }
  return general;
}

Learning AuctioneerOptions::learning() const {
  return {.prior = {.ratio = millionths(newcomer_trust), .strength = millionths(prior_strength)},
          .memory = millionths(memory),
          .caution = millionths(caution),
          .risk_tail = millionths(risk_tail),
          .has_trials = make_mechanism()->by_score()};
}

const TaskOptions& AuctioneerOptions::plan_named(std::string_view name, std::uint64_t number) const {
  const TaskOptions& in_turn = plan(number);
  if (name.empty() || in_turn.name == name) return in_turn;
  const auto named = std::ranges::find(tasks, name, &TaskOptions::name);
  return named == tasks.end() ? in_turn : *named;
}

AuctionTask AuctioneerOptions::task(std::uint64_t number, const Stream& draws) const {
  return task_from(plan(number), number, draws);
}

AuctionTask AuctioneerOptions::task_from(const TaskOptions& plan, std::uint64_t number, const Stream& draws) {
  std::optional<TaskNeeds> needs;
  if (plan.priority > 0U) needs = TaskNeeds{.priority = *plan.priority};

  const auto spread = static_cast<std::uint64_t>(static_cast<double>(plan.operations.flops) * plan.spread.value());
  return {.number = number,
          .name = plan.name,
          .operations = plan.operations.flops - spread + draw_below(draws.at(number), 2 * spread),
          .input_bytes = plan.input.bytes,
          .result_bytes = plan.result.bytes,
          .reserve = millionths(plan.reserve),
          .quality_least = millionths(plan.quality_least),
          .within = plan.plain_within(),
          .place = place_at(plan.x, plan.y),
          .needs = needs};
}

Duration AuctioneerOptions::contract_most() const {
  Duration longest{};
  for (const TaskOptions& task : tasks) {
    const int ways = (task.input.bytes > 0) + (task.result.bytes > 0);
    longest = std::max(longest, task.plain_within() + data_within * ways);
  }
  return longest + grace + (acknowledge ? answer_within : Duration::zero());
}

Duration AuctioneerOptions::contract_most(const AuctionTask& task) const {
  const int ways = (task.input_bytes > 0) + (task.result_bytes > 0);
  return task.within + data_within * ways + grace + (acknowledge ? answer_within : Duration::zero());
}

Duration AuctioneerOptions::ends_within() const {
  return contract_most() * (std::int64_t{reawards} + 1);
}

}  // namespace conclave
