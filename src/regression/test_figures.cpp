#include "regression/test_figures.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>

#include "core/assert.hpp"
#include "core/join_text.hpp"
#include "core/json.hpp"
#include "core/units.hpp"

namespace conclave {

namespace {

struct FigureType {
  std::string_view suffix;  ///< of the name; the kind of work comes before it
  std::string_view label;   ///< the kind of work comes after it
  bool is_latency = false;
  bool more_is_worse = true;
};

constexpr std::array<FigureType, 4> kFigureTypes{{{".completed", "completed ", false, false},
                                                  {".p50_ns", "median latency of ", true},
                                                  {".p99_ns", "99th percentile latency of ", true},
                                                  {"messages_sent", "messages sent"}}};

const FigureType* find_figure_type(std::string_view name) {
  for (const FigureType& type : kFigureTypes)
    if (name.ends_with(type.suffix)) return &type;
  return nullptr;
}

const FigureType& figure_type(std::string_view name) {
  const FigureType* type = find_figure_type(name);
  CONCLAVE_ASSERT(type != nullptr);
  return *type;
}

}  // namespace

TestFigures test_figures_of(const nlohmann::json& results) {
  TestFigures figures{{"messages_sent", results.at("metrics").at("messages_sent").get<double>()}};
  const nlohmann::json work = results.value("work", nlohmann::json::object());
  for (const auto& [kind, counts] : work.items()) {
    const auto completed = counts.at("completed").get<double>();
    figures.emplace_back(kind + ".completed", completed);
    if (completed == 0 || !results.at("work_timing").contains(kind)) continue;
    const nlohmann::json& latency = results.at("work_timing").at(kind).at("latency_ns");
    for (const char* percentile : {"p50", "p99"})
      if (latency.contains(percentile) && latency.at(percentile).is_number())
        figures.emplace_back(fmt::format("{}.{}_ns", kind, percentile), latency.at(percentile).get<double>());
  }
  return figures;
}

TestFigures mean_test_figures(const std::vector<TestFigures>& runs) {
  std::map<std::string, double> sums, counts;
  for (const TestFigures& run : runs)
    for (const auto& [name, value] : run) {
      sums[name] += value;
      counts[name]++;
    }
  TestFigures means;
  for (const auto& [name, sum] : sums)
    means.emplace_back(
        name, figure_type(name).is_latency ? std::round(sum / counts[name]) : sum / static_cast<double>(runs.size()));
  return means;
}

std::string stored_test_figures(const TestFigures& figures) {
  std::vector<std::string> members;
  members.reserve(figures.size());
  for (const auto& [name, value] : figures)
    members.push_back(fmt::format("{}: {}", json_line(nlohmann::json(name)), value));
  return fmt::format("{{{}}}", join_text(members, ", "));
}

std::optional<TestFigures> parse_test_figures(std::string_view text) {
  const auto object = parse_json<nlohmann::json>(text, BadJson::discarded);
  if (!object.is_object() || !object.contains("messages_sent")) return std::nullopt;
  TestFigures figures;
  for (const auto& [name, value] : object.items()) {
    if (!find_figure_type(name) || !value.is_number() || value.get<double>() < 0) return std::nullopt;
    figures.emplace_back(name, value.get<double>());
  }
  return figures;
}

double FigureChange::relative() const {
  if (!before || !after) return 0;
  return *before == 0 ? std::numeric_limits<double>::infinity() : (*after - *before) / *before;
}

bool FigureChange::is_worse_by_more_than(double share) const {
  return (figure_type(name).more_is_worse ? relative() : -relative()) > share;
}

std::string FigureChange::label() const {
  const FigureType& type = figure_type(name);
  return std::string(type.label) + name.substr(0, name.size() - type.suffix.size());
}

std::pair<std::string, std::string> FigureChange::shown_values() const {
  const bool is_latency = figure_type(name).is_latency;
  const auto shown = [&](std::optional<double> value, bool exact) -> std::string {
    if (!value) return "none";
    if (exact) return fmt::format("{}{}", *value, is_latency ? " ns" : "");
    return is_latency ? rounded(Duration(std::llround(*value))) : fmt::format("{}", std::round(*value * 100) / 100);
  };
  const bool look_equal = shown(before, false) == shown(after, false);
  return {shown(before, look_equal), shown(after, look_equal)};
}

std::string FigureChange::shown_change() const {
  if (!before || !after) return "not comparable";
  const char* direction = is_worse_by_more_than(0) ? "worse" : "better";
  const double percent = 100 * relative();
  if (std::isinf(percent)) return direction;
  if (std::abs(percent) < 0.1) return fmt::format("less than 0.1% {}", direction);
  return fmt::format("{:+}%, {}", std::round(percent * 10) / 10, direction);
}

std::string FigureChange::text() const {
  const auto [from, to] = shown_values();
  return fmt::format("{}: {} → {} ({})", label(), from, to, shown_change());
}

std::vector<FigureChange> changed_figures(const TestFigures& before, const TestFigures& after) {
  std::map<std::string, FigureChange> all;
  const auto entry = [&](const std::string& figure) -> FigureChange& {
    const std::optional<double> absent = figure_type(figure).is_latency ? std::nullopt : std::optional(0.0);
    return all.try_emplace(figure, FigureChange{figure, absent, absent}).first->second;
  };
  for (const auto& [name, value] : before) entry(name).before = value;
  for (const auto& [name, value] : after) entry(name).after = value;
  std::vector<FigureChange> changes;
  for (const auto& [name, change] : all)
    if (change.before != change.after) changes.push_back(change);
  std::ranges::stable_sort(changes, {}, [](const FigureChange& each) { return -std::abs(each.relative()); });
  return changes;
}

}  // namespace conclave
