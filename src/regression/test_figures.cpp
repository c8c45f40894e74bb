#include "regression/test_figures.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "core/join_text.hpp"
#include "core/json.hpp"
#include "core/result_units.hpp"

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
  return figure.name.ends_with(".longest_gap_ns") || figure.name.ends_with(".p99_ns");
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
  sample.mean = is_time ? std::round(mean) : sample.figure.count ? mean : with_significant_digits(mean, 9);
  sample.runs = values.size();
  if (std::ranges::min(values) < std::ranges::max(values))
    sample.deviation = with_significant_digits(std::sqrt(squares / (runs - 1)), 4);
}

/// Nothing if the set lacks a figure that is no count.
std::optional<FigureSample> sample_in(const TestFigures& figures, const std::string& name, const MainFigure& figure) {
  if (const auto found = figures.samples.find(name); found != figures.samples.end()) return found->second;
  return figure.count ? std::optional(FigureSample{figure}) : std::nullopt;
}

}  // namespace

TestFigures summarise_test_figures(const std::vector<std::vector<FigureValue>>& runs) {
  TestFigures figures;
  std::map<std::string, std::vector<double>> values;
  for (const std::vector<FigureValue>& run : runs)
    for (const FigureValue& each : run) {
      const std::string& name = each.is_of_outcome() ? each.path : each.name;
      figures.samples[name].figure = static_cast<const MainFigure&>(each);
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

std::optional<std::uint64_t> FigureChange::seeds_to_judge(double tolerance) const {
  if (!before || !after || !is_within_noise()) return std::nullopt;
  const double allowed = tolerance * std::abs(*before), worsening = figure.worsening(*before, *after);
  if (noise.bound() + std::min(worsening, 0.0) <= allowed) return std::nullopt;
  // No number of seeds lowers the noise to 0, so the change itself is then what they must resolve.
  if (allowed == 0) return worsening > 0 ? std::optional(noise.seeds_for(worsening)) : std::nullopt;
  return noise.seeds_for(allowed);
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
  std::vector<FigureChange> changes;
  for (const auto& [name, figure] : compared) {
    const std::optional<FigureSample> old = sample_in(before, name, figure), now = sample_in(after, name, figure);
    FigureChange change{name, figure};
    if (old) change.before = old->mean;
    if (now) change.after = now->mean;
    if (old && now && varying.contains(name))
      change.noise = FigureNoise({old->deviation, old->runs}, {now->deviation, now->runs}, varying.size(),
                                 is_extreme_figure(figure));
    if (change.before != change.after) changes.push_back(std::move(change));
  }
  std::ranges::stable_sort(changes, {}, [](const FigureChange& each) { return -std::abs(each.relative()); });
  return changes;
}

}  // namespace conclave
