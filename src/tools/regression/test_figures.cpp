#include "tools/regression/test_figures.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "core/results/result_units.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"

namespace conclave {

namespace {

/// A run describes its own figures, so the direction of a user's figure is not needed here.
std::optional<MainFigure> recorded_figure_named(const std::string& name) {
  for (const auto& figures : {traffic_figures(), figures_of_work(name.substr(0, name.rfind('.')))})
    for (const MainFigure& figure : figures)
      if (figure.name == name && !name.starts_with("outcome.")) return figure;
  const MainFigure of_outcome{.name = name, .label = name, .path = name};
  return of_outcome.is_of_outcome() ? std::optional(of_outcome) : std::nullopt;
}

bool is_in_partial_records(const MainFigure& figure) {
  const std::string& name = figure.name;
  return !figure.is_of_outcome() && (name == "messages_sent" || name.ends_with(".completed") ||
                                     name.ends_with(".p50_ns") || name.ends_with(".p99_ns"));
}

bool is_extreme_figure(const MainFigure& figure) {
  return figure.name.ends_with(".longest_gap_ns") || figure.name.ends_with(".p99_ns") ||
         figure.name.ends_with("_ns.p99");
}

double with_significant_digits(double value, int digits) {
  const std::string text = fmt::format("{:.{}g}", value, digits);
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

/// Rounds what would only lengthen the record. Requires a value.
void summarise_figure(const std::vector<double>& values, FigureSample& sample) {
  const auto runs = static_cast<double>(values.size());
  double sum = 0, squares = 0;
  for (const double value : values) sum += value;
  const double mean = sum / runs;
  for (const double value : values) squares += (value - mean) * (value - mean);

  const bool is_time = unit_of_path(sample.figure.path) == "ns";
  const auto shortened = [&](double value) {
    return is_time ? std::round(value) : sample.figure.count ? value : with_significant_digits(value, 9);
  };
  sample.mean = shortened(mean);
  sample.runs = values.size();

  if (std::ranges::min(values) == std::ranges::max(values)) return;
  for (const double value : values) sample.values.push_back(shortened(value));
  sample.deviation = with_significant_digits(std::sqrt(squares / (runs - 1)), 4);
}

/// Returns a figure's sample. If the set lacks it, a count is 0, and any other figure has none.
std::optional<FigureSample> sample_in(const TestFigures& figures, const std::string& name, const MainFigure& figure) {
  if (const auto found = figures.samples.find(name); found != figures.samples.end()) return found->second;
  return figure.count ? std::optional(FigureSample{figure}) : std::nullopt;
}

/// Returns the value of each of these seeds, or an empty list unless all are known.
std::vector<double> values_by_seed(const FigureSample& sample, std::uint64_t seeds) {
  if (sample.figure.count && sample.mean == 0) return std::vector(seeds, 0.0);  // also if the set lacks it
  if (sample.runs != seeds) return {};
  return sample.deviation == 0 ? std::vector(seeds, sample.mean) : sample.values;
}

/// True if at least half of the seeds have exactly their recorded value.
bool is_mostly_unaffected(const std::string& name, const TestFigures& before, const TestFigures& after) {
  if (!before.samples.contains(name) || !after.samples.contains(name)) return false;
  const std::vector<double> old = values_by_seed(before.samples.at(name), after.seeds);
  const std::vector<double> now = values_by_seed(after.samples.at(name), after.seeds);
  if (old.empty() || now.empty()) return false;

  std::size_t equal = 0;
  for (std::size_t i = 0; i < old.size(); i++) equal += old[i] == now[i] ? 1 : 0;
  return 2 * equal >= old.size();
}

/// A count is often equal by chance. A mean latency depends on most random draws, so it shows whether they were kept.
bool has_kept_draws(const TestFigures& before, const TestFigures& after) {
  return std::ranges::all_of(before.samples, [&](const auto& each) {
    const bool is_mean_latency = each.first.ends_with(".mean_ns") || each.first.ends_with(".latency_ns.mean");
    const bool is_evidence = is_mean_latency && each.second.runs == before.seeds;
    return !is_evidence || is_mostly_unaffected(each.first, before, after);
  });
}

FigureNoise noise_between(const FigureSample& old, const FigureSample& now, std::size_t figures) {
  FigureNoise noise({old.deviation, old.runs}, {now.deviation, now.runs}, figures, is_extreme_figure(now.figure));
  std::vector<double> worsenings = now.values;
  for (double& each : worsenings) each = now.figure.worsening(old.mean, each);

  // A slight shift of all runs says nothing about a rare event that has moved the mean much further.
  constexpr double kSlightShare = 0.1;
  const double slight = std::min(kSlightShare * std::abs(old.mean), now.figure.worsening(old.mean, now.mean) / 2);
  std::erase_if(worsenings, [&](double each) { return each < slight; });
  noise.count_outliers(worsenings);
  return noise;
}

}  // namespace

TestFigures summarise_test_figures(const std::vector<std::vector<FigureValue>>& runs, std::uint64_t first_seed) {
  TestFigures figures = runs.size() > 1 ? TestFigures{.seeds = runs.size(), .first_seed = first_seed} : TestFigures();
  std::map<std::string, std::vector<double>> values;
  for (std::size_t run = 0; run < runs.size(); run++)
    for (const FigureValue& each : runs[run]) {
      const std::string& name = each.is_of_outcome() ? each.path : each.name;
      figures.samples[name].figure = static_cast<const MainFigure&>(each);
      if (each.count) values[name].resize(run);
      values[name].push_back(each.value);
    }

  for (auto& [name, sample] : figures.samples) {
    if (sample.figure.count) values[name].resize(runs.size());
    summarise_figure(values[name], sample);
  }
  return figures;
}

std::string stored_test_figures(const TestFigures& figures) {
  std::vector<std::string> members;
  for (const auto& [name, sample] : figures.samples) {
    const std::string key = json_line(nlohmann::json(name));
    members.push_back(sample.runs > 1 ? fmt::format("{}: [{}, {}, {}]", key, sample.mean, sample.deviation, sample.runs)
                                      : fmt::format("{}: {}", key, sample.mean));
  }
  return fmt::format("{{{}}}", join_text(members, ", "));
}

std::optional<TestFigures> parse_test_figures(std::string_view text, bool partial) {
  const auto object = parse_json<nlohmann::json>(text, BadJson::discarded);
  if (!object.is_object() || !object.contains("messages_sent")) return std::nullopt;

  TestFigures figures{.partial = partial};
  for (const auto& [name, value] : object.items()) {
    const std::optional<MainFigure> figure = recorded_figure_named(name);
    const nlohmann::json list = value.is_array() ? value : nlohmann::json::array({value, 0, 1U});
    if (!figure || list.size() != 3 || !list[0].is_number() || !list[1].is_number() || !list[2].is_number_unsigned())
      return std::nullopt;
    const FigureSample sample{*figure, list[0].get<double>(), list[1].get<double>(), list[2].get<std::uint64_t>()};
    if ((sample.mean < 0 && !figure->is_of_outcome()) || sample.deviation < 0 || sample.runs == 0) return std::nullopt;
    figures.samples.emplace(name, sample);
  }
  return figures;
}

std::string stored_seed_values(const TestFigures& figures) {
  std::string members = fmt::format("\"first_seed\": {}", figures.first_seed);
  for (const auto& [name, sample] : figures.samples)
    if (!sample.values.empty())
      members += fmt::format(", {}: [{}]", json_line(nlohmann::json(name)), fmt::join(sample.values, ", "));
  return "{" + members + "}";
}

bool parse_seed_values(std::string_view text, std::uint64_t seeds, TestFigures& figures) {
  auto object = parse_json<nlohmann::json>(text, BadJson::discarded);
  if (figures.seeds > 0 || !object.is_object() || !object["first_seed"].is_number_unsigned()) return false;

  TestFigures read = figures;
  read.seeds = seeds;
  read.first_seed = object["first_seed"];
  object.erase("first_seed");
  for (const auto& [name, list] : object.items()) {
    const auto sample = read.samples.find(name);
    if (sample == read.samples.end() || !list.is_array() || list.size() != sample->second.runs) return false;
    for (const nlohmann::json& value : list) {
      if (!value.is_number()) return false;
      sample->second.values.push_back(value.get<double>());
    }
  }

  figures = std::move(read);
  return true;
}

double FigureChange::relative() const {
  if (!before || !after) return 0;
  if (*before == 0) return std::copysign(std::numeric_limits<double>::infinity(), *after);
  return (*after - *before) / std::abs(*before);
}

bool FigureChange::is_worse_by_more_than(double share) const {
  return figure.worsening(0, relative()) > share;
}

bool FigureChange::is_within_noise() const {
  return before && after && std::abs(*after - *before) <= noise.bound();
}

bool FigureChange::is_too_noisy(double tolerance) const {
  if (!before || !after || !is_within_noise()) return false;
  const double allowed = tolerance * std::abs(*before), worsening = figure.worsening(*before, *after);
  return allowed == 0 ? worsening > 0 : noise.bound() + std::min(worsening, 0.0) > allowed;
}

std::pair<std::string, std::string> FigureChange::shown_values() const {
  const auto shown = [&](std::optional<double> value, bool exact) -> std::string {
    if (!value) return "none";
    return exact ? fmt::format("{}{}", *value, unit_of_path(figure.path) == "ns" ? " ns" : "") : figure.text(*value);
  };
  const bool look_equal = shown(before, false) == shown(after, false);
  return {shown(before, look_equal), shown(after, look_equal)};
}

std::string FigureChange::shown_change() const {
  if (!before || !after) return "not comparable";
  const char* direction = is_within_noise() ? "within the noise" : is_worse_by_more_than(0) ? "worse" : "better";
  const double percent = 100 * relative();
  if (std::isinf(percent)) return direction;
  if (std::abs(percent) < 0.1) return fmt::format("less than 0.1%, {}", direction);
  return fmt::format("{:+}%, {}", std::round(percent * 10) / 10, direction);
}

std::string FigureChange::text() const {
  const auto [from, to] = shown_values();
  return fmt::format("{}: {} → {} ({})", label(), from, to, shown_change());
}

std::vector<FigureChange> changed_figures(const TestFigures& before, const TestFigures& after) {
  std::map<std::string, MainFigure> compared;
  std::set<std::string> varying;
  for (const TestFigures* figures : {&after, &before})
    for (const auto& [name, sample] : figures->samples) {
      if (before.partial && !is_in_partial_records(sample.figure)) continue;
      compared.try_emplace(name, sample.figure);
      if (sample.deviation > 0) varying.insert(name);
    }

  const bool has_same_seeds = before.seeds > 1 && before.seeds == after.seeds && before.first_seed == after.first_seed;
  const bool has_same_draws = has_same_seeds && has_kept_draws(before, after);
  std::vector<FigureChange> changes;
  for (const auto& [name, figure] : compared) {
    const std::optional<FigureSample> old = sample_in(before, name, figure), now = sample_in(after, name, figure);
    FigureChange change{name, figure};
    if (old) change.before = old->mean;
    if (now) change.after = now->mean;
    if (old && now && varying.contains(name)) {
      change.noise = noise_between(*old, *now, varying.size());
      const std::vector<double> from = values_by_seed(*old, after.seeds), to = values_by_seed(*now, after.seeds);
      if (has_same_seeds && !from.empty() && !to.empty())
        change.noise.compare_pairs(from, to, has_same_draws && is_mostly_unaffected(name, before, after));
    }
    if (change.before != change.after) changes.push_back(std::move(change));
  }

  std::ranges::stable_sort(changes, {}, [](const FigureChange& each) { return -std::abs(each.relative()); });
  return changes;
}

std::string changed_seed_value(const TestFigures& recorded, const std::vector<std::vector<FigureValue>>& runs,
                               std::uint64_t first_seed) {
  if (recorded.first_seed != first_seed) return {};

  std::vector<TestFigures> measured;
  for (std::size_t run = 0; run < runs.size() && run < recorded.seeds; run++)
    measured.push_back(summarise_test_figures({runs[run]}));

  for (const auto& [name, sample] : recorded.samples) {
    const std::vector<double> values = values_by_seed(sample, recorded.seeds);
    for (std::size_t run = 0; run < measured.size() && run < values.size(); run++) {
      FigureChange change{name, sample.figure, values[run]};
      if (const auto now = sample_in(measured[run], name, sample.figure)) change.after = now->mean;
      if (change.before == change.after) continue;

      const auto [from, to] = change.shown_values();
      return fmt::format("{} with seed {}: {} → {}", change.label(), first_seed + run, from, to);
    }
  }
  return {};
}

std::string possible_regressions(const std::vector<FigureChange>& changes, double tolerance, std::uint64_t seeds,
                                 bool strict) {
  std::vector<std::string> described;
  std::uint64_t needed = seeds + 1;
  for (const FigureChange& change : changes) {
    if (!change.is_within_noise() || !change.is_worse_by_more_than(tolerance)) continue;
    const double worsening = change.figure.worsening(*change.before, *change.after);
    if (!strict && worsening < std::min(std::abs(*change.before), std::abs(*change.after))) continue;

    const auto [from, to] = change.shown_values();
    described.push_back(fmt::format("{} went from {} to {}", change.label(), from, to));
    needed = std::max(needed, change.noise.seeds_for(worsening).value_or(FigureNoise::kSeedsMax));
  }

  if (described.empty()) return {};
  return fmt::format(
      "possible regression: {}, but {} seeds cannot rule out chance; record {} {} seeds before the change, and compare "
      "those",
      join_text(described, ", "), seeds, needed >= FigureNoise::kSeedsMax ? "at least" : "about", needed);
}

std::string noise_warning(const std::vector<FigureChange>& changes, double tolerance, std::uint64_t seeds) {
  std::vector<std::string> noisy;
  for (const FigureChange& change : changes) {
    if (!change.before || !change.after || !change.is_too_noisy(tolerance)) continue;
    const double before = std::abs(*change.before), worsening = change.figure.worsening(*change.before, *change.after);
    // No number of seeds lowers the noise to 0, so the change itself is then what they must resolve.
    const double wanted = tolerance * before > 0 ? tolerance * before : worsening;
    if (const std::optional<std::uint64_t> needed = change.noise.seeds_for(wanted)) {
      noisy.push_back(fmt::format("{} (about {} seeds would do)", change.label(), *needed));
    } else {
      noisy.push_back(fmt::format("{} (even with {} seeds)", change.label(), FigureNoise::kSeedsMax));
    }
  }

  if (noisy.empty()) return {};
  return fmt::format("too noisy to judge at {:g}% with {} seeds: {}", 100 * tolerance, seeds, join_text(noisy, ", "));
}

}  // namespace conclave
