#include "tools/sweep/campaign.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/options/quantity.hpp"
#include "core/text/json.hpp"
#include "core/text/wording.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/scenario/document/include.hpp"
#include "simulator/scenario/document/override.hpp"
#include "simulator/scenario/python/python_reads.hpp"
#include "simulator/scenario/schema/sections.hpp"
#include "tools/sweep/design/axis.hpp"
#include "tools/sweep/design/completion_bound.hpp"
#include "tools/sweep/design/equal_points.hpp"
#include "tools/sweep/design/presentation.hpp"
#include "tools/sweep/references/references.hpp"
#include "tools/sweep/settings/held_options.hpp"
#include "tools/sweep/statistics/fault_marks.hpp"
#include "tools/sweep/statistics/limit_search.hpp"
#include "tools/sweep/statistics/stop_rule.hpp"
#include "tools/sweep/storage/named_inputs.hpp"

namespace conclave {

namespace {

/// The most points that are loaded only to find their input files. The files of further points become inputs of their
/// runs.
constexpr std::size_t kSurveyedPointsMax = 1000;

/// The seed at which a plan of this revision begins.
std::uint64_t first_seed_of(const Campaign& campaign, int revision) {
  const std::uint64_t by_default = revision > 4 ? ScenarioSection().seed : 0;
  return stated_first_seed(campaign.sweep, campaign.document).value_or(by_default);
}

Location place_of_parameter(const Sweep& sweep, const std::string& path) {
  const auto found = std::find(sweep.paths.begin(), sweep.paths.end(), path);
  return sweep.path_places[static_cast<std::size_t>(found - sweep.paths.begin())];
}

/// Formats a point's errors. Those that a parameter has caused are reported at its place in the sweep file, and others
/// where they are.
std::string errors_at_point(const Campaign& campaign, const Point& point, const Loaded& loaded) {
  const Sweep& sweep = campaign.sweep;
  const std::vector<std::string> applied = campaign.plan.settings(point);
  std::map<std::string, Location> places;
  for (const Point::Parameter& parameter : point.parameters)
    places[parameter.path + "=" + parameter.value] = place_of_parameter(sweep, parameter.path);
  std::string names;
  for (const Variant& variant : sweep.variants) {
    if (!variant.applies_to(point)) continue;
    names += fmt::format("{} `{}`: ", variant.parameter, variant.value);
    const std::vector<std::string> settings = variant.settings_at(point);
    for (std::size_t i = 0; i < settings.size(); i++) places[settings[i]] = variant.places[i];
  }

  std::string text;
  bool all_placed = !loaded.found.empty();
  for (const Diagnostic& problem : loaded.found) {
    const bool of_setting = problem.at.line == 0 && problem.at.column >= 1 && problem.at.column <= applied.size();
    const auto place = of_setting ? places.find(applied[problem.at.column - 1]) : places.end();
    all_placed = all_placed && place != places.end();
    if (place == places.end()) continue;
    const auto& [setting, at] = *place;
    text += fmt::format("{}:{}:{}: error: {}`{}`: {}\n", sweep.file.string(), at.line, at.column, names, setting,
                        problem.message);
    if (!problem.hint.empty()) text += fmt::format("      = {}\n", problem.hint);
  }

  if (all_placed) return text;
  return text + fmt::format("{}: error: the scenario is refused{}{}:\n{}", sweep.file.string(),
                            point.parameters.empty() ? "" : " at the point ", point.text(), loaded.errors);
}

/// Two parameters can name one key: `agents[0].count` and `agents.replica.count`. One column would then be wrong.
std::string duplicate_parameter_error(const Sweep& sweep, const Point& point, const Scenario& scenario) {
  for (const Point::Parameter& parameter : point.parameters) {
    for (std::size_t i = 0; i < scenario.groups.size(); i++) {
      const std::string by_position = fmt::format("agents[{}]", i);
      if (!parameter.path.starts_with(by_position)) continue;
      const std::string by_name = "agents." + scenario.groups[i].name + parameter.path.substr(by_position.size());
      if (!point.find(by_name)) continue;
      const Location at = place_of_parameter(sweep, parameter.path);
      return fmt::format("{}:{}:{}: error: `{}` and `{}` are the same parameter\n", sweep.file.string(), at.line,
                         at.column, parameter.path, by_name);
    }
  }
  return {};
}

/// Loads the first point of each set of paths, which must be valid, and the first point with each value that may name a
/// file. An invalid point of the second kind becomes a run that is refused.
class PointSurvey {
 public:
  explicit PointSurvey(Campaign& campaign) : campaign_(campaign), metrics_(campaign.sweep.metrics) {}

  /// Returns the errors, if any. Throws InputError.
  std::string run() {
    const std::vector<Point>& points = campaign_.sweep.points;
    std::size_t surveyed = 0;
    for (std::size_t i = 0; i < points.size(); i++) {
      const bool new_paths = has_new_paths(points[i]);
      const bool new_value = surveyed < kSurveyedPointsMax && has_new_value(points[i]);
      if (!new_paths && !new_value) continue;
      surveyed++;

      const Loaded loaded = campaign_.load(i, 0);
      if (!loaded.scenario && new_paths) return errors_at_point(campaign_, points[i], loaded);
      if (!loaded.scenario) continue;
      if (std::string error = duplicate_parameter_error(campaign_.sweep, points[i], *loaded.scenario); !error.empty())
        return error;

      record_files(*loaded.scenario);
      record_entry_names(points[i]);
      metrics_.add(*loaded.scenario);
      all_bound_completion_ = all_bound_completion_ && expects_completed_share(*loaded.scenario);
    }

    complete_limit();
    campaign_.metric_errors = metrics_.errors();
    return {};
  }

 private:
  /// The default target of a limit is the scenarios' `expect`, which the sweep file alone does not show.
  void complete_limit() {
    Sweep& sweep = campaign_.sweep;
    if (!sweep.limit || !sweep.limit->bounds.empty()) return;
    LimitRule& rule = *sweep.limit;
    rule.needs_all_work = !all_bound_completion_;
    auto presentation = parse_json<nlohmann::ordered_json>(sweep.presentation);
    presentation["limit"] = limit_rule_json(rule);
    sweep.presentation = json_line(presentation);
  }

  bool has_new_paths(const Point& point) {
    std::set<std::string> paths;
    for (const Point::Parameter& parameter : point.parameters) paths.insert(parameter.path);
    for (const Variant& variant : campaign_.sweep.variants)
      if (variant.applies_to(point)) paths.insert(variant.parameter + "=" + variant.value);
    return path_sets_.insert(std::move(paths)).second;
  }

  bool has_new_value(const Point& point) {
    bool found = false;
    for (const Point::Parameter& parameter : point.parameters)
      if (!parse_quantity(parameter.value)) found = values_.emplace(parameter.path, parameter.value).second || found;
    return found;
  }

  /// Records the names of the faults and groups that parameters select by position. The resolved scenario cannot give
  /// these names, because it splits some entries of `faults`.
  void record_entry_names(const Point& point) {
    SweepPlan& plan = campaign_.plan;
    const auto is_positional = [](const Point::Parameter& each) { return entry_name({}, each.path).has_value(); };
    if (std::ranges::none_of(point.parameters, is_positional)) return;

    Value document = campaign_.document;
    bool is_known = plan.scenario_of(point) == plan.provenance.scenario;
    Diagnostics ignored;  // the point has loaded
    for (const std::string& setting : plan.settings(point)) {
      is_known = is_known && !setting.starts_with("include");
      if (is_known) apply_override(document, setting, {}, ignored);
    }

    for (const Point::Parameter& parameter : point.parameters)
      if (const std::optional<std::string> name = entry_name(document, parameter.path)) {
        std::string& known = plan.entry_names.try_emplace(parameter.path, *name).first->second;
        if (!is_known || known != *name) known.clear();
      }
  }

  void record_files(const Scenario& scenario) {
    record_platform_files(scenario.platform);
    if (!scenario.python.empty()) campaign_.python_hashes.insert(scenario.python_hash);
    for (const std::string& text : option_texts(scenario)) {
      const std::string key = option_file_key(scenario, text);
      if (!texts_.insert(key).second) continue;
      const std::filesystem::path file = file_named(text, scenario.file.parent_path());
      if (!file.empty()) campaign_.option_files[key] = hash_within_limit(file, file.filename().string());
    }
  }

  Campaign& campaign_;
  std::set<std::set<std::string>> path_sets_;
  std::set<std::pair<std::string, std::string>> values_;
  std::set<std::string> texts_;
  MetricCheck metrics_;
  bool all_bound_completion_ = true;
};

/// Reads the files that a parameter `scenario` or a variant names. Returns the error, if any. Throws InputError.
std::string read_further_scenarios(Campaign& campaign) {
  std::set<std::string> names;
  for (const Point& point : campaign.sweep.points) {
    std::string parameter(kScenarioPath);
    const std::string* name = point.find(parameter);
    for (const Variant& variant : campaign.sweep.variants) {
      if (name || variant.scenario.empty() || !variant.applies_to(point)) continue;
      parameter = variant.parameter;
      name = &variant.scenario;
    }
    if (!name || !names.insert(*name).second) continue;

    const std::string file = campaign.plan.scenario_of(point);
    if (std::error_code failed; !std::filesystem::is_regular_file(file, failed)) {
      const Location at = place_of_parameter(campaign.sweep, parameter);
      return fmt::format("{}:{}:{}: error: the scenario {} is no file\n", campaign.sweep.file.string(), at.line,
                         at.column, file);
    }
    campaign.scenarios.try_emplace(file, *read_input(file, InputKind::yaml, *name).text, file);
  }
  return {};
}

/// Returns the errors, if any. Throws InputError.
std::string load_scenario_of(Campaign& campaign) {
  const Sweep& sweep = campaign.sweep;
  std::error_code failed;
  if (!std::filesystem::is_regular_file(sweep.scenario, failed))
    return fmt::format("{}: error: the scenario {} is no file\n", sweep.file.string(), sweep.scenario.string());

  const std::string text = *read_input(sweep.scenario, InputKind::yaml).text;
  const ScenarioText& first = campaign.scenarios[sweep.scenario.string()] = ScenarioText(text, sweep.scenario);
  Diagnostics diagnostics;
  std::optional<Value> document = read_document(text, sweep.scenario, diagnostics);
  if (!document || !document->is_map()) return first.load().errors;
  campaign.document = *std::move(document);

  const std::uint64_t first_seed = first_seed_of(campaign, kPlanRevision);
  campaign.plan = {.sweep = sweep.name,
                   .title = sweep.title,
                   .provenance = {.scenario = sweep.scenario.string(), .first_seed = first_seed},
                   .fixed = sweep.fixed,
                   .paths = sweep.paths,
                   .points = sweep.points,
                   .repetitions = sweep.repetitions_max(),
                   .until = sweep.until,
                   .repetitions_least = sweep.repetitions,
                   .folder = sweep.file.parent_path().string(),
                   .variants = sweep.variants};

  const std::size_t files_of_document = campaign.inputs->files().size();
  if (std::string error = read_further_scenarios(campaign); !error.empty()) return error;
  if (std::string errors = PointSurvey(campaign).run(); !errors.empty()) return errors;
  add_declared_figures(campaign.sweep);

  campaign.declared_inputs = hash_declared_inputs(sweep);
  for (const InputFile& file : campaign.inputs->files()) campaign.identity_files.insert(file.path);
  std::vector<InputFile> files = campaign.inputs->files();
  // Scenarios and includes that only some points use are not part of `document`, so they count by their content.
  for (std::size_t i = files_of_document; i < files.size(); i++)
    if (files[i].kind == InputKind::yaml) files[i].kind = InputKind::data;
  for (const std::string& hash : campaign.python_hashes) files.push_back({.name = "python", .hash = hash});
  campaign.file_hashes = file_hashes_of(std::move(files));
  campaign.plan.provenance = provenance_of(sweep, campaign.document, campaign.file_hashes, first_seed);

  campaign.plan.present(with_fault_marks(campaign));
  if (!campaign.plan.entry_names.empty()) campaign.plan.present("entry_names", campaign.plan.entry_names);
  for (const Limit& limit : find_limits(campaign.plan, [](std::size_t) { return std::nullopt; }))
    campaign.sweep.searched_points_max += limit.tried_max();
  return hold_options(campaign);
}

/// Earlier versions stored each spelling of equal points.
bool same_points(const std::vector<Point>& wanted, const SweepPlan& plan) {
  std::vector<Point> stored = plan.points;
  for (Point& point : stored)
    for (Point::Parameter& parameter : point.parameters) parameter.value = plan.current_spelling(parameter.value);
  if (stored.size() > wanted.size()) remove_equal_points(stored);
  return std::ranges::equal(wanted, stored, {}, &Point::key, &Point::key);
}

}  // namespace

Loaded Campaign::load(std::size_t point, std::uint32_t repetition) const {
  const Point& chosen = sweep.points[point];
  return scenarios.at(plan.scenario_of(chosen)).load({.set = plan.settings(chosen), .seed = seed(point, repetition)});
}

Value Campaign::stated(std::size_t point, bool with_held) const {
  const Point& chosen = sweep.points[point];
  return scenarios.at(plan.scenario_of(chosen))
      .stated({.set = with_held ? plan.settings(chosen) : plan.stated_settings(chosen)});
}

std::string option_file_key(const Scenario& scenario, const std::string& text) {
  return (scenario.file.parent_path() / text).string();
}

std::optional<RunValue> Campaign::stop_value(const RunRecord& run) const {
  return sweep.until ? run_value(run, sweep.until->metric) : std::nullopt;
}

LoadedCampaign load_campaign(const std::filesystem::path& file, SweepUse use) {
  python_reads().ask_for_compiled_reads();  // A library can read a file while the scenario is loaded.

  Campaign campaign;
  LoadedSweep loaded = load_sweep(file);
  if (!loaded.sweep) return {.messages = loaded.errors};
  campaign.sweep = std::move(*loaded.sweep);

  try {
    if (std::string errors = load_scenario_of(campaign); !errors.empty()) return {.messages = std::move(errors)};
  } catch (const InputError& error) {
    return {.messages = fmt::format("{}: error: {}\n", file.string(), error.what())};
  }
  if (use == SweepUse::run && !campaign.metric_errors.empty())
    return {.messages = campaign.metric_errors.text(file.string(), loaded.source)};

  Diagnostics of_references;
  read_references(campaign.sweep, campaign.plan, of_references);
  if (!of_references.empty()) return {.messages = of_references.text(file.string(), loaded.source)};
  for (const std::string& warning : of_references.warnings()) campaign.sweep.warnings.push_back(warning);

  std::string warnings;
  for (const std::string& warning : campaign.sweep.warnings)
    warnings += fmt::format("{}: warning: {}\n", file.string(), warning);
  return {std::move(campaign), std::move(warnings)};
}

std::string errors_of_points(const Campaign& campaign, const Where& where) {
  constexpr std::size_t kErrorsShown = 5;
  const Sweep& sweep = campaign.sweep;
  std::set<std::string> shown;
  std::string text;
  std::size_t invalid = 0, selected = 0;
  for (std::size_t i = 0; i < sweep.points.size(); i++) {
    if (!where.has(sweep.points[i], i)) continue;
    selected++;
    const Loaded loaded = campaign.load(i, 0);
    if (loaded.scenario) continue;
    invalid++;
    const std::string errors = errors_at_point(campaign, sweep.points[i], loaded);
    if (shown.size() < kErrorsShown && shown.insert(errors).second) text += errors;
  }

  if (invalid == 0) return {};
  return text + fmt::format(
                    "{}: error: the scenario is invalid at {} of {}\n      = correct or `exclude` them; `sweep run` "
                    "stores their runs as refused\n",
                    sweep.file.string(), invalid, counted(selected, "point"));
}

std::string plan_difference(const Campaign& campaign, const SweepPlan& stored) {
  const SweepPlan& wanted = campaign.plan;
  const std::uint64_t first_seed = first_seed_of(campaign, stored.revision);
  const std::string content = stored.revision == 1
                                  ? content_of_revision_1(campaign.sweep, campaign.document, first_seed)
                                  : content_hash(campaign.sweep, campaign.document, campaign.file_hashes, first_seed);
  if (content != stored.provenance.content)
    return campaign.sweep.hold || !stored.held.empty() ? "another scenario or `hold`" : "another scenario";
  if (wanted.provenance.metrics != stored.provenance.metrics) return "other metrics";
  if (!same_points(wanted.points, stored)) return "other points";
  if (first_seed != stored.provenance.first_seed) return "another seed";
  // The oldest plans do not have their stop rule.
  if (stored.repetitions_least > 0 && text_of(wanted.until) != text_of(stored.until)) return "another stop rule";
  return {};
}

}  // namespace conclave
