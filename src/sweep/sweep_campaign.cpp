#include "sweep/sweep_campaign.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <set>

#include "process/shell_word.hpp"
#include "scenario/include.hpp"
#include "sweep/locations.hpp"
#include "sweep/stop_rule.hpp"

namespace conclave {

namespace {

/// A sweep of more runs must be confirmed.
constexpr std::uint64_t kRunsUnconfirmed = 10'000;

/// Errors that a value of the sweep has caused are told at its place in the sweep file, others where they are.
void print_errors(const Campaign& campaign, const Point& point, const Loaded& loaded) {
  const Sweep& sweep = campaign.sweep;
  bool all_placed = !loaded.found.empty();
  for (const Diagnostic& problem : loaded.found) {
    const std::size_t setting = problem.at.column - sweep.fixed.size() - 1;
    const bool ours =
        problem.at.line == 0 && problem.at.column > sweep.fixed.size() && setting < point.parameters.size();
    all_placed = all_placed && ours;
    if (!ours) continue;
    const Point::Parameter& parameter = point.parameters[setting];
    const auto path = std::find(sweep.paths.begin(), sweep.paths.end(), parameter.path);
    const Location at = sweep.path_places[static_cast<std::size_t>(path - sweep.paths.begin())];
    fmt::print(stderr, "{}:{}:{}: error: `{}={}`: {}\n", sweep.file.string(), at.line, at.column, parameter.path,
               parameter.value, problem.message);
    if (!problem.hint.empty()) fmt::print(stderr, "      = {}\n", problem.hint);
  }
  if (all_placed) return;
  fmt::print(stderr, "{}: error: the scenario is refused{}{}:\n{}", sweep.file.string(),
             point.parameters.empty() ? "" : " at the point ", point.text(), loaded.errors);
}

std::vector<std::string> paths_of(const Point& point) {
  std::vector<std::string> paths;
  for (const Point::Parameter& parameter : point.parameters) paths.push_back(parameter.path);
  std::sort(paths.begin(), paths.end());
  return paths;
}

bool same_points(const std::vector<Point>& a, const std::vector<Point>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](const Point& x, const Point& y) { return x.key() == y.key(); });
}

/// The first point of each set of paths must be a valid scenario. Others may not be: they are runs that are refused.
bool check_points(const Campaign& campaign) {
  std::set<std::vector<std::string>> seen;
  for (const Point& point : campaign.sweep.points) {
    if (!seen.insert(paths_of(point)).second) continue;
    const Loaded loaded = campaign.scenario.load({.set = campaign.settings(point), .seed = campaign.seed(0)});
    if (loaded.scenario) continue;
    print_errors(campaign, point, loaded);
    return false;
  }
  return true;
}

}  // namespace

SweepPlan shown_plan(const std::string& given, const Store& store) {
  SweepPlan stored = store.plan();
  if (!is_sweep_file(given)) return stored;
  const std::string database = default_database(std::filesystem::path(given).stem().string()).string();
  const std::optional<Campaign> campaign = load_campaign(given);
  if (!campaign) throw UserError(fmt::format("{} tells no sweep; to see old results, name {}", given, database));
  const SweepPlan& wanted = campaign->plan;
  // An earlier version did not say what its stop rule was.
  const bool same_rule = stored.repetitions_least == 0 || text_of(wanted.until) == text_of(stored.until);
  const char* what = wanted.provenance.content != stored.provenance.content         ? "another scenario"
                     : wanted.provenance.metrics != stored.provenance.metrics       ? "other metrics"
                     : !same_points(wanted.points, stored.points)                   ? "other points"
                     : wanted.provenance.first_seed != stored.provenance.first_seed ? "another seed"
                     : !same_rule                                                   ? "another stop rule"
                                                                                    : nullptr;
  if (what)
    throw UserError(fmt::format(
        "{} holds a sweep with {} than {} asks for\n      = `conclave sweep run {}` does what is missing and "
        "keeps what is there; to see what is there now, name the database",
        database, what, given, shell_word(given)));
  stored.repetitions = wanted.repetitions;
  return stored;
}

std::vector<std::string> Campaign::settings(const Point& point) const {
  std::vector<std::string> all = sweep.fixed;
  for (std::string& setting : point.settings()) all.push_back(std::move(setting));
  return all;
}

std::optional<double> Campaign::stop_value(const RunRecord& run) const {
  if (!sweep.until) return std::nullopt;
  for (const Metric& metric : run.metrics)
    if (metric.name == sweep.until->metric) return metric.value;
  return std::nullopt;
}

std::string Campaign::repeat_command(const Point& point, std::uint64_t seed) const {
  std::string text = fmt::format("{} run {} --seed {}", program_name(), shell_word(sweep.scenario.string()), seed);
  for (const std::string& setting : settings(point)) text += " --set " + shell_word(setting);
  return text;
}

std::optional<Campaign> load_campaign(const std::string& file) {
  LoadedSweep loaded = load_sweep(file);
  if (!loaded.sweep) {
    fmt::print(stderr, "{}", loaded.errors);
    return std::nullopt;
  }
  Campaign campaign{.sweep = std::move(*loaded.sweep)};
  const Sweep& sweep = campaign.sweep;
  std::error_code failed;
  if (!std::filesystem::is_regular_file(sweep.scenario, failed)) {
    fmt::print(stderr, "{}: error: the scenario {} is no file\n", file, sweep.scenario.string());
    return std::nullopt;
  }
  std::ifstream stream(sweep.scenario, std::ios::binary);
  const std::string text{std::istreambuf_iterator<char>(stream), {}};
  campaign.scenario = ScenarioText(text, sweep.scenario);
  Diagnostics diagnostics;
  const std::optional<Value> document = read_document(text, sweep.scenario, diagnostics);
  if (!document || !document->is_map()) {
    fmt::print(stderr, "{}", load_scenario(sweep.scenario).errors);
    return std::nullopt;
  }
  campaign.plan = {.sweep = sweep.name,
                   .title = sweep.title,
                   .provenance = provenance_of(sweep, *document, CONCLAVE_VERSION),
                   .fixed = sweep.fixed,
                   .paths = sweep.paths,
                   .points = sweep.points,
                   .repetitions = sweep.repetitions_max(),
                   .until = sweep.until,
                   .repetitions_least = sweep.repetitions};
  if (!check_points(campaign)) return std::nullopt;
  return campaign;
}

bool is_confirmed(const Sweep& sweep, std::uint64_t confirmed) {
  const std::uint64_t runs = sweep.runs_max();
  if (runs <= kRunsUnconfirmed || confirmed == runs) return true;
  fmt::print(stderr,
             "{}: error: this sweep has {} runs ({} points, {} {} repetitions each); more than {} must be confirmed\n"
             "      = add `--confirm {}` if it is meant\n",
             sweep.file.string(), runs, sweep.points.size(), sweep.until ? "at most" : "of", sweep.repetitions_max(),
             kRunsUnconfirmed, runs);
  return false;
}

}  // namespace conclave
