#include "tools/sweep/sensitivity/ranking.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/math/special_functions/erf.hpp>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "core/options/quantity.hpp"
#include "core/text/json.hpp"
#include "core/units.hpp"
#include "simulator/run/math_policy.hpp"
#include "tools/sweep/statistics/point_statistics.hpp"
#include "tools/sweep/statistics/stop_rule.hpp"

namespace conclave {

namespace {

using RankingJson = nlohmann::ordered_json;
using RunsBySeed = std::map<std::uint64_t, RunRecord>;

/// Smaller relative changes count as no effect. The first constant applies to the ranked metric, and the second to the
/// others.
constexpr double kEffectLeast = 0.01, kSideEffectLeast = 0.05;
/// Other random draws can move a few runs from one mode to another, all by the same amount, which a t-test would take
/// for certain. This many move in one direction with a probability of 0.2%.
constexpr std::size_t kUnequalPairsLeast = 10;
/// The places among the leading settings that go to improvements, even if other effects are larger.
constexpr std::size_t kLeadingGains = 7;

/// The effects, in the order of the ranking. A setting has the first effect that one of its changes has.
enum class SettingEffect : std::uint8_t { better, worse, marked, unconfirmed, none };
constexpr std::array kSettingEffectNames{"better", "worse", "marked", "unconfirmed", "none"};

/// One metric in the pairs of runs with and without a change.
struct PairedMetric {
  double before = 0, after = 0;  ///< the means
  /// Each difference as a share of the sum of its pair, so that one extreme run cannot hide a consistent effect.
  std::vector<double> differences;
  double origin;  ///< sizes are measured from here: 1 judges a completed share by the failed work
  bool is_pooled = false;

  PairedMetric(const std::string& name, const RunsBySeed& unchanged, const RunsBySeed& changed, double from = 0)
      : origin(from) {
    for (const auto& [seed, run] : changed) {
      if (!unchanged.contains(seed)) continue;
      const std::vector<Metric>& others = unchanged.at(seed).metrics;
      const auto old = std::ranges::find(others, name, &Metric::name),
                 now = std::ranges::find(run.metrics, name, &Metric::name);
      if (old == others.end() || now == run.metrics.end()) continue;
      const double sum = std::abs(now->value - origin) + std::abs(old->value - origin);
      differences.push_back(sum > 0 ? (now->value - old->value) / sum : 0);
      before += (old->value - before) / static_cast<double>(differences.size());
      after += (now->value - after) / static_cast<double>(differences.size());
    }
  }

  /// Replaces the means of a percentile by the percentiles of all units, unless these are too few.
  void pool(const std::string& name, const RunsBySeed& unchanged, const RunsBySeed& changed) {
    std::vector<RunValue> old_runs, new_runs;
    for (const auto& [seed, run] : changed) {
      if (!unchanged.contains(seed)) continue;
      const std::optional<RunValue> old = run_value(unchanged.at(seed), name), now = run_value(run, name);
      if (!old || !now) continue;
      old_runs.push_back(*old);
      new_runs.push_back(*now);
    }
    if (!can_pool(old_runs) || !can_pool(new_runs)) return;

    const PointEstimate old = pooled_estimate(old_runs), now = pooled_estimate(new_runs);
    is_pooled = old.values > 0 && now.values > 0;
    if (!is_pooled) return;
    before = old.mean;
    after = now.mean;
  }

  bool exceeds(double share) const { return std::abs(after - before) > share * std::abs(before - origin); }
  /// The differences that are not 0. Runs are deterministic, so an equal pair only shows that the setting was not used.
  std::vector<double> unequal() const {
    std::vector<double> found = differences;
    std::erase(found, 0.0);
    return found;
  }
  bool is_rare() const { return unequal().size() < std::min(kUnequalPairsLeast, differences.size()); }
  /// Fisher's randomisation test in its normal approximation, to which equal pairs add nothing.
  bool has_consistent_signs(double confidence) const {
    double sum = 0, squares = 0;
    bool is_unanimous = !is_rare();
    for (const double difference : unequal()) {
      sum += after > before ? difference : -difference;
      squares += difference * difference;
      is_unanimous = is_unanimous && (difference > 0) == (after > before);
    }
    return is_unanimous || (sum > 0 && boost::math::erf(sum / std::sqrt(2 * squares), MathPolicy()) > confidence);
  }
  /// A setting such as a failover timer acts on only some seeds. If some pairs are equal, the randomisation test of the
  /// others therefore replaces the paired t-test. The means still include all seeds.
  bool is_significant(double confidence) const {
    if (differences.size() < 2) return false;
    if (unequal().size() < differences.size()) return has_consistent_signs(confidence);
    const auto [mean, half_width] = estimate_mean(differences, confidence);
    return (after > before ? mean : -mean) > half_width;
  }
  RankingJson relative() const {
    return before == 0 ? RankingJson() : RankingJson((after - before) / std::abs(before));
  }
};

/// The first quantity of a list that is not 0, or else 0.
double first_listed_quantity(std::string_view list) {
  for (std::size_t from = 0; from < list.size();) {
    const std::size_t until = std::min(list.find_first_of("[], ", from), list.size());
    const std::optional<Quantity> quantity = parse_quantity(list.substr(from, until - from));
    if (quantity && quantity->steps > 0) return quantity->number();
    from = until + 1;
  }
  return 0;
}

/// Formats a setting's value. A time gets its usual unit. All entries of a long list change by one factor, which stands
/// for them.
std::string shown_setting(const std::string& value, const std::string& unchanged) {
  constexpr std::size_t kLengthMax = 24;
  if (const auto quantity = parse_quantity(value); quantity && quantity->kind == Quantity::Kind::duration) {
    std::string time = rounded(Duration(quantity->steps));
    std::erase(time, ' ');
    return quantity->steps % 1'000'000'000 == 0 ? value : time;
  }

  const double now = first_listed_quantity(value), old = first_listed_quantity(unchanged);
  if (unchanged.size() <= kLengthMax || now == 0 || old == 0) return value.empty() ? "not set" : value;
  if (now == old) return "a list";
  return now > old ? fmt::format("× {:.3g}", now / old) : fmt::format("÷ {:.3g}", old / now);
}

struct ChangeRuns {
  std::string value;
  RunsBySeed first, fresh;
};

struct RankedSetting {
  RankingJson entry;
  SettingEffect effect = SettingEffect::none;
  double size = 0;                        ///< the size of that effect
  double first_gain = 0, first_size = 0;  ///< the largest gain and effect on the first seeds
  bool has_rare_effect = false;
};

class SettingRanker {
 public:
  SettingRanker(const Store& store, const SweepPlan& plan)
      : presentation_(parse_json<RankingJson>(plan.presentation)),
        section_(presentation_.at("sensitivity")),
        metric_(section_.at("metric")),
        planned_(plan.points.size() * plan.repetitions) {
    statistics_.present(plan);
    for (const Point& point : plan.points) runs_at(point);

    store.each_run([&](RunRecord&& run) {
      if (!plan.includes(run)) return;
      done_++;
      statistics_.add(run);
      ChangeRuns& runs = runs_at(plan.points[run.point]);
      RunsBySeed& by_seed = plan.repetition_of(0, run.seed) ? runs.first : runs.fresh;
      by_seed.emplace(run.seed, run);
    });

    for (const RankingJson& metric : presentation_.at("metrics"))
      if (metric.at("name") == metric_ && metric.value("path", "").ends_with(".completed_share")) origin_ = 1;
    for (const MetricSamples* metric : statistics_.metrics(false))
      if (metric->name == metric_) is_percentile_ = metric->takes_percentile;

    // Each measured setting has two changes, and all of them together may show a false effect in 5% of the sweeps.
    const auto measured = std::ranges::count_if(changes_, [](const auto& setting) {
      return setting.second.front().fresh.size() > setting.second.front().first.size();
    });
    confidence_ = 1 - 0.05 / static_cast<double>(2 * std::max(kLeadingSettingsMax, static_cast<std::size_t>(measured)));
  }

  std::optional<std::uint64_t> unusual_seed() const {
    const auto first = worst_of(unchanged_.first), fresh = worst_of(unchanged_.fresh);
    if (!first || !fresh) return std::nullopt;
    const bool is_unusual =
        fresh->badness - first->badness > std::min(std::abs(first->badness), std::abs(fresh->badness));
    return is_unusual ? std::optional(fresh->seed) : std::nullopt;
  }

  std::vector<RankedSetting> ranked() const {
    std::vector<RankedSetting> all;
    for (const RankingJson& entry : section_.at("settings")) {
      const auto changes = changes_.find(entry.at("path"));
      if (changes == changes_.end()) continue;
      RankedSetting& setting = all.emplace_back();
      setting.entry = entry;
      setting.entry["shown"] = shown_setting(entry.at("value"), entry.at("value"));
      for (const ChangeRuns& runs : changes->second) add_change(runs, setting);
      setting.entry["effect"] = kSettingEffectNames.at(static_cast<std::size_t>(setting.effect));
      setting.entry["rare"] = setting.has_rare_effect;
    }
    std::ranges::stable_sort(all, {}, [](const RankedSetting& each) { return std::pair(each.effect, -each.size); });
    return all;
  }

  RankingJson json() const {
    const RunsBySeed& runs = unchanged_.fresh.empty() ? unchanged_.first : unchanged_.fresh;
    RankingJson out{{"metric", metric_}, {"label", metric_}, {"better", sign_of(metric_) > 0 ? "higher" : "lower"}};
    const PairedMetric figure = ranked_metric(runs, runs);
    for (const MetricSamples* metric : statistics_.metrics(false)) {
      if (metric->name != metric_) continue;
      const auto [unit, factor] = metric->display_unit();
      out.update({{"label", metric->label}, {"unit", metric->unit}, {"shown_unit", unit}, {"shown_factor", factor}});
      if (metric->takes_percentile && !figure.is_pooled)
        out["label"] = metric->label + ", mean of each run's percentile";
    }

    out.update({{"figure", figure.before},
                {"marks", marks_of(unchanged_)},
                {"seeds", unchanged_.first.size()},
                {"fresh_seeds", unchanged_.fresh.size()},
                {"complete", done_ == planned_},
                {"combinations_tested", false},
                {"settings", RankingJson::array()},
                {"not_varied", RankingJson::array()}});

    for (RankedSetting& setting : ranked()) out["settings"].push_back(std::move(setting.entry));
    for (const RankingJson& entry : section_.at("settings"))
      if (!changes_.contains(entry.at("path"))) out["not_varied"].push_back(entry);
    return out;
  }

 private:
  struct WorstRun {
    std::uint64_t seed;
    double badness;
  };

  PairedMetric ranked_metric(const RunsBySeed& unchanged, const RunsBySeed& changed) const {
    PairedMetric paired(metric_, unchanged, changed, origin_);
    if (is_percentile_) paired.pool(metric_, unchanged, changed);
    return paired;
  }

  std::optional<WorstRun> worst_of(const RunsBySeed& runs) const {
    std::optional<WorstRun> worst;
    for (const auto& [seed, run] : runs) {
      const auto metric = std::ranges::find(run.metrics, metric_, &Metric::name);
      if (metric == run.metrics.end()) continue;
      const double badness = sign_of(metric_) * (origin_ - metric->value);
      if (!worst || badness > worst->badness) worst = {seed, badness};
    }
    return worst;
  }

  ChangeRuns& runs_at(const Point& point) {
    for (const auto& [path, value] : point.parameters) {
      if (path == kSeedPath) continue;
      std::vector<ChangeRuns>& changes = changes_[path];
      const auto known = std::ranges::find(changes, value, &ChangeRuns::value);
      return known != changes.end() ? *known : changes.emplace_back(ChangeRuns{value});
    }
    return unchanged_;
  }

  /// The direction in which a metric improves.
  double sign_of(const std::string& metric) const {
    const RankingJson& higher = section_.at("higher_is_better");
    return std::count(higher.begin(), higher.end(), metric) > 0 ? 1 : -1;
  }

  /// The reasons why the figure of these runs cannot be taken at face value.
  std::set<std::string> marks_of(const ChangeRuns& change) const {
    std::set<std::string> marks;
    RunsBySeed before = unchanged_.first, after = change.first;
    before.insert(unchanged_.fresh.begin(), unchanged_.fresh.end());
    after.insert(change.fresh.begin(), change.fresh.end());

    for (const auto& [seed, run] : after) {
      if (!run.ok())
        marks.insert(run.status);
      else if (std::ranges::count(run.metrics, metric_, &Metric::name) == 0)
        marks.insert("no figure");
      for (const CheckVerdict& check : run.failed_checks) marks.insert("fails " + check.name);
    }

    for (const RankingJson& metric : presentation_.at("metrics")) {
      const std::string path = metric.value("path", "");
      if (!path.ends_with(".completed_share") && !path.ends_with(".completed")) continue;
      // A loss of work is excused as noise only if some seed gains work.
      const PairedMetric share(metric.at("name"), before, after);
      if (share.after < share.before && (std::ranges::max(share.differences) <= 0 || share.is_significant(0.9)))
        marks.insert("completes less");
    }
    return marks;
  }

  RankingJson worse_metrics(const ChangeRuns& runs) const {
    RankingJson worse = RankingJson::array();
    for (const MetricSamples* metric : statistics_.metrics(false)) {
      const PairedMetric other(metric->name, unchanged_.fresh, runs.fresh);
      if (metric->name != metric_ && sign_of(metric->name) * (other.after - other.before) < 0 &&
          other.exceeds(kSideEffectLeast) && other.is_significant(confidence_))
        worse.push_back({{"metric", metric->name}, {"label", metric->label}, {"change", other.relative()}});
    }
    return worse;
  }

  void add_change(const ChangeRuns& runs, RankedSetting& setting) const {
    const PairedMetric first = ranked_metric(unchanged_.first, runs.first);
    const PairedMetric fresh = ranked_metric(unchanged_.fresh, runs.fresh);
    if (first.exceeds(kEffectLeast)) {
      setting.first_size = std::max(setting.first_size, std::abs(first.after - first.before));
      if (marks_of({.first = runs.first}).empty())
        setting.first_gain = std::max(setting.first_gain, sign_of(metric_) * (first.after - first.before));
    }

    const PairedMetric& shown = runs.fresh.empty() ? first : fresh;
    const double gain = sign_of(metric_) * (shown.after - shown.before);
    const bool confirmed = fresh.exceeds(kEffectLeast) && fresh.is_significant(confidence_);
    const bool has_effect = shown.exceeds(kEffectLeast) || (first.exceeds(kEffectLeast) && fresh.unequal().empty());
    if (has_effect && !confirmed && fresh.is_rare()) setting.has_rare_effect = true;

    const std::set<std::string> marks = marks_of(runs);
    const bool has_own_marks = !std::ranges::includes(marks_of(unchanged_), marks);
    SettingEffect effect = has_effect || shown.differences.empty() ? SettingEffect::unconfirmed : SettingEffect::none;
    if (has_own_marks || confirmed) effect = SettingEffect::marked;
    if (confirmed && (gain < 0 || marks.empty())) effect = gain < 0 ? SettingEffect::worse : SettingEffect::better;
    if (std::pair(effect, -std::abs(gain)) < std::pair(setting.effect, -setting.size))
      std::tie(setting.effect, setting.size) = std::pair(effect, std::abs(gain));

    setting.entry["changes"].push_back(
        {{"value", runs.value},
         {"shown", shown_setting(runs.value, setting.entry.at("value"))},
         {"seeds", shown.differences.size()},
         {"affected_seeds", shown.unequal().size()},
         {"figure", shown.differences.empty() ? RankingJson() : RankingJson(shown.after)},
         {"change", shown.relative()},
         {"effect", kSettingEffectNames.at(static_cast<std::size_t>(effect))},
         {"confirmed", confirmed},
         {"marks", marks},
         {"worse", worse_metrics(runs)}});
    if (origin_ != 0)
      setting.entry["changes"].back()["failed_work_change"] =
          shown.before == origin_ ? RankingJson() : RankingJson(-gain / (origin_ - shown.before));
  }

  const RankingJson presentation_, section_;
  const std::string metric_;
  std::size_t planned_, done_ = 0;
  double origin_ = 0;  ///< The origin of the ranked metric; see PairedMetric.
  bool is_percentile_ = false;
  double confidence_ = 0;
  PointStatistics statistics_;
  ChangeRuns unchanged_;
  std::map<std::string, std::vector<ChangeRuns>> changes_;  ///< The key is the setting's path.
};

}  // namespace

void present_sensitivity(const SensitivitySection& section, Location at, Sweep& sweep, Diagnostics& diagnostics) {
  std::vector<std::string> names(sweep.metrics.size()), used = section.higher_is_better;
  std::ranges::transform(sweep.metrics, names.begin(), &MetricSpec::name);
  used.push_back(section.metric);
  for (const std::string& name : used)
    if (std::ranges::count(names, name) == 0)
      diagnostics.error(at, fmt::format("`{}` is not among the metrics that are kept", name), suggestion(name, names));

  for (const Point& point : sweep.points)
    if (point.parameters.size() - (point.find(kSeedPath) ? 1 : 0) > (&point == &sweep.points.front() ? 0U : 1U))
      return diagnostics.error(at, fmt::format("the point {} cannot be ranked", point.text()),
                               "expected only `seed` in the first point, and one further parameter in the others");

  RankingJson settings = RankingJson::array();
  for (const VariedSetting& setting : section.settings) {
    settings.push_back({{"path", setting.path}, {"value", setting.value}, {"origin", setting.origin}});
    if (setting.skipped) settings.back()["skipped"] = *setting.skipped;
  }
  auto presentation = parse_json<RankingJson>(sweep.presentation);
  presentation["sensitivity"] = {
      {"metric", section.metric}, {"higher_is_better", section.higher_is_better}, {"settings", settings}};
  sweep.presentation = json_line(presentation);
}

SettingSelection select_settings(const Store& store, const SweepPlan& plan) {
  const SettingRanker ranker(store, plan);
  std::vector<RankedSetting> all = ranker.ranked();
  SettingSelection selection{.unusual_seed = ranker.unusual_seed(),
                             .has_rare_effect = std::ranges::any_of(all, &RankedSetting::has_rare_effect)};
  for (const RankedSetting& setting : all)
    if (setting.effect == SettingEffect::none) selection.without_effect.push_back(setting.entry.at("path"));

  std::vector<std::string>& paths = selection.leading;
  for (const auto& [size, places] :
       {std::pair(&RankedSetting::first_gain, kLeadingGains), {&RankedSetting::first_size, kLeadingSettingsMax}}) {
    std::ranges::stable_sort(all, std::greater(), size);
    for (const RankedSetting& setting : all)
      if (const std::string path = setting.entry.at("path");
          setting.*size > 0 && paths.size() < places && std::ranges::count(paths, path) == 0)
        paths.push_back(path);
  }
  return selection;
}

RankingJson ranking_json(const Store& store, const SweepPlan& plan) {
  if (plan.presentation.empty() || !parse_json<RankingJson>(plan.presentation).contains("sensitivity")) return {};
  return SettingRanker(store, plan).json();
}

}  // namespace conclave
