#include "tools/sweep/design/design.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/join_text.hpp"
#include "simulator/scenario/document/include.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/file_kind.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "simulator/scenario/schema/error_examples.hpp"
#include "simulator/scenario/schema/remedies.hpp"
#include "tools/sweep/design/axis.hpp"
#include "tools/sweep/design/blocks.hpp"
#include "tools/sweep/design/derived.hpp"
#include "tools/sweep/design/equal_points.hpp"
#include "tools/sweep/design/presentation.hpp"
#include "tools/sweep/design/variant_checks.hpp"
#include "tools/sweep/sensitivity/ranking.hpp"

namespace conclave {

namespace {

/// Parts that are read by their own rules.
enum class Part { scenarios, designs, settings, blocks, points, metrics, labels, references };
template <Part kPart>
struct Written {
  Value value = kPart == Part::settings || kPart == Part::labels || kPart == Part::references ? Value::map()
                : kPart == Part::scenarios || kPart == Part::designs                          ? Value()
                                                                                              : Value::list();
};

/// The keys of the file.
struct SweepSection {
  std::string title;
  Written<Part::scenarios> scenario;
  Written<Part::designs> designs;
  Written<Part::settings> set;
  Written<Part::blocks> parameters;
  Written<Part::points> exclude;
  Written<Part::points> include;
  Written<Part::settings> derive;
  std::optional<std::string> hold;
  std::vector<std::string> inputs;
  std::optional<std::uint64_t> seed;
  std::uint32_t repetitions = 1;
  std::optional<StopRule> until;
  std::optional<LimitSection> limit;
  Written<Part::metrics> metrics;
  Written<Part::labels> labels;
  Written<Part::references> references;
  std::vector<FigureSection> figures;
  std::optional<SensitivitySection> sensitivity;
  Duration time_limit = std::chrono::minutes(10);
  std::optional<ByteCount> memory_limit;
};

}  // namespace

template <Part kPart>
struct ParamType<Written<kPart>> {
  static std::string name() {
    switch (kPart) {
      case Part::scenarios: return "file, list of files, or scenario";
      case Part::designs: return "map of `name: file` or `name: { path: value }`";
      case Part::labels: return "map of `name: text`";
      case Part::references: return "map of `metric: { name: formula or file }`";
      case Part::settings: return "map of `path: value`";
      case Part::blocks: return "list of blocks";
      case Part::points: return "list of points";
      case Part::metrics: return "paths of results";
    }
    return {};
  }
  static std::string schema() {
    switch (kPart) {
      case Part::scenarios:
        return R"({"anyOf":[{"type":["string","object"]},{"type":"array","minItems":1,"items":{"type":"string"}}]})";
      case Part::designs: return R"({"type":"object","additionalProperties":{"type":["string","object","null"]}})";
      case Part::labels: return R"({"type":"object","additionalProperties":{"type":"string"}})";
      case Part::references:
        return R"({"type":"object","additionalProperties":{"type":"object","additionalProperties":{"anyOf":[)"
               R"({"type":["string","number"]},{"type":"object","required":["file"],"additionalProperties":false,)"
               R"("properties":{"file":{"type":"string"}}},{"type":"object","minProperties":1,)"
               R"("additionalProperties":{"type":["string","number"]}}]}}})";
      case Part::settings: return R"({"type":"object"})";
      case Part::blocks: return blocks_schema();
      case Part::points: return R"({"type":"array","items":{"type":"object","minProperties":1}})";
      case Part::metrics:
        return R"({"anyOf":[{"type":"array","items":{"type":"string"}},{"type":"object","additionalProperties":)"
               R"({"anyOf":[{"type":"string"},{"type":"object","required":["path"],"additionalProperties":false,)"
               R"("properties":{"path":{"type":"string"},"unit":{"type":"string"},)"
               R"("summary":{"enum":["mean","median"]}}}]}}]})";
    }
    return {};
  }
  static std::optional<Written<kPart>> read(const Value& value, Diagnostics&) { return Written<kPart>{value}; }
  static Value write(const Written<kPart>& written) { return written.value; }
};

const ParamTable& StopRule::params() {
  static const auto table =
      Params<StopRule>()
          .require("metric", &StopRule::metric, "name of the entry of `metrics` whose mean or percentile is estimated")
          .require(
              "rel_ci", &StopRule::rel_ci,
              "stop when half the confidence interval is at most this fraction of the estimate, such as 0.05 for 5%",
              {.least = Factor{1}, .most = Factor::of(1)})
          .require("max", &StopRule::max, "maximum number of repetitions of a point",
                   {.least = 2, .most = kRepetitionsMax})
          .add("confidence", &StopRule::confidence, "confidence level of the interval (Student's t)")
          .add("every", &StopRule::every, "repetitions between two evaluations of the rule; they can run in parallel",
               {.least = 1, .most = kRepetitionsMax});
  return table;
}

const ParamTable& sweep_params() {
  static const auto table =
      Params<SweepSection>()
          .add("title", &SweepSection::title, "title of the sweep; the default is the file's name")
          .add("scenario", &SweepSection::scenario,
               "the scenario, or its file relative to the sweep file; a list of files becomes the parameter "
               "`scenario`; required unless every design names a file")
          .add("designs", &SweepSection::designs,
               "the alternatives to compare, which become the parameter `design`: each is a scenario file, or "
               "overrides in which `$name` stands for the parameter `name`")
          .add("set", &SweepSection::set, "overrides for all points, as with `conclave run --set`")
          .add("parameters", &SweepSection::parameters,
               "blocks of points (grid, zip, list, variants, named, latin_hypercube, sobol); the sweep is their "
               "Cartesian "
               "product")
          .add("exclude", &SweepSection::exclude, "points to remove from the blocks; a value can be a list or a range")
          .add("include", &SweepSection::include, "single points to add")
          .add("derive", &SweepSection::derive,
               "parameters computed from others, for example `platform.star.hosts: count + 1`")
          .add("hold", &SweepSection::hold,
               "a condition as for `--where`, such as `count = 200`. Each point takes the agents' options that it does "
               "not state from the point that meets the condition and agrees with it in the other parameters. By "
               "default each point derives its own timers and limits")
          .add("inputs", &SweepSection::inputs,
               "further files and folders that the results depend on, relative to the sweep file")
          .add("seed", &SweepSection::seed,
               "seed of the first repetition; repetition r uses seed + r; the default is the scenario's seed")
          .add("repetitions", &SweepSection::repetitions, "runs of each point, with the same seeds at every point",
               {.least = 1, .most = kRepetitionsMax})
          .add("until", &SweepSection::until, "repeat each point until the estimate of a metric is precise enough")
          .add("limit", &SweepSection::limit,
               "search for the highest or lowest value of a parameter that meets a target, instead of running all "
               "values")
          .add("metrics", &SweepSection::metrics,
               "results to store for each run: paths, arithmetic on paths, `verdict`, `checks.NAME` or `expectations`; "
               "`{ path: PATH, unit: ms, summary: median }` converts one and takes its median over seeds. The default "
               "is "
               "all numbers, or with `designs`, `figures` or `limit`: latency, throughput, completed and messages")
          .add("labels", &SweepSection::labels, "texts for metrics and parameters in tables and figures")
          .add("references", &SweepSection::references,
               "expected values to show beside a metric, under names that you choose: a formula of the parameters, as "
               "in `derive`; `{ DESIGN: formula }` for a formula for each design; or `{ file: FILE }` for a table with "
               "a column for the metric and for each parameter that it depends on")
          .add("figures", &SweepSection::figures, "the figures that `conclave report` draws")
          .add("sensitivity", &SweepSection::sensitivity,
               "rank the settings that the points change one at a time; `conclave sweep sensitivity` writes it")
          .add("time_limit", &SweepSection::time_limit, "wall-clock limit of each run", {.least = Duration(1)})
          .add("memory_limit", &SweepSection::memory_limit, "a run that uses more memory is killed");
  return table;
}

std::string sweep_schema() {
  return R"({"$schema":"http://json-schema.org/draft-07/schema#","title":"A Conclave sweep",)"
         R"("patternProperties":{"^x-":{}},)"
         R"("anyOf":[{"required":["scenario"]},{"required":["designs"]}],)" +
         sweep_params().schema().substr(1);
}

namespace {

void check_until(const Value& document, const Sweep& sweep, Diagnostics& diagnostics) {
  if (!sweep.until) return;
  const Value& written = *document.find("until");
  if (sweep.until->max < sweep.repetitions)
    diagnostics.error(written.at,
                      fmt::format("`max` is less than the {} repetitions that every point gets", sweep.repetitions));
  if (sweep.until->confidence == Probability::of(1) || sweep.until->confidence == Probability())
    diagnostics.error(written.at, "`confidence` must be more than 0% and less than 100%");
  std::vector<std::string> names;
  for (const MetricSpec& metric : sweep.metrics) names.push_back(metric.name);
  if (!names.empty() && std::find(names.begin(), names.end(), sweep.until->metric) == names.end()) {
    const Value* metric = written.find("metric");
    diagnostics.error(metric ? metric->at : written.at,
                      fmt::format("`{}` is not among the metrics that are kept", sweep.until->metric),
                      suggestion(sweep.until->metric, names));
  }
}

bool is_list(const Value& value, std::string_view key, Diagnostics& diagnostics) {
  if (value.is_list()) return true;
  diagnostics.error(value.at, fmt::format("`{}` is a list; found {}", key, value.describe()),
                    key == "parameters" ? "such as `parameters: [{ grid: { agents.replica.count: [4, 7] } }]`" : "");
  return false;
}

/// Requires that every value of the parameter `seed` is a seed, and writes it in plain digits.
void check_seeds(PointSet& set, Diagnostics& diagnostics) {
  const auto path = std::find(set.paths.begin(), set.paths.end(), kSeedPath);
  if (path == set.paths.end()) return;
  for (Point& point : set.points) {
    for (Point::Parameter& parameter : point.parameters) {
      if (parameter.path != kSeedPath) continue;
      const std::optional<std::uint64_t> seed = read_seed(parameter.value);
      if (!seed)
        return diagnostics.error(set.places[static_cast<std::size_t>(path - set.paths.begin())],
                                 fmt::format("`{}` is not a seed", parameter.value), "expected a whole number");
      parameter.value = fmt::format("{}", *seed);
    }
  }
}

/// A sweep can state its first seed with the key `seed`, in `set`, and as a parameter.
void choose_seed(const Value& fixed, Sweep& sweep, Diagnostics& diagnostics) {
  if (const Value* written = fixed.find(kSeedPath)) {
    const std::optional<std::uint64_t> seed = ParamType<std::uint64_t>::read(*written, diagnostics);
    if (sweep.seed && sweep.seed != seed) sweep.warnings.emplace_back("`seed` overrides the seed in `set`");
    if (!sweep.seed) sweep.seed = seed;
  }
  const auto has_seed = [](const Point& point) { return point.find(kSeedPath) != nullptr; };
  if (sweep.seed && std::all_of(sweep.points.begin(), sweep.points.end(), has_seed))
    sweep.warnings.push_back(fmt::format("the seed {} is not used: every point has a parameter `seed`", *sweep.seed));
}

/// The file that `scenario` names, or the first of its list or of the designs. Empty after reporting an error.
std::string first_scenario(const Value& document, const Sweep& sweep, Diagnostics& diagnostics) {
  const Value* written = document.find(kScenarioPath);
  if (!written) {
    std::vector<Variant> files = sweep.variants;
    std::erase_if(files, [](const Variant& variant) { return variant.scenario.empty(); });
    const auto has_file = [&](const Point& point) {
      return std::ranges::any_of(files, [&](const Variant& variant) { return variant.applies_to(point); });
    };
    if (!files.empty() && std::ranges::all_of(sweep.points, has_file)) return files.front().scenario;
    diagnostics.error(document.at, "`scenario` is missing",
                      "name a file here or in every design, or write the scenario under this key");
    return {};
  }
  if (written->is_map()) return sweep.file.filename().string();
  if (written->is_scalar()) return written->text;
  const std::vector<Value>& files = written->items;
  if (!files.empty() && std::all_of(files.begin(), files.end(), [](const Value& file) { return file.is_scalar(); }))
    return files.front().text;
  params_detail::wrong_type(*written, "a scenario file, or a list of files", diagnostics);
  return {};
}

/// The designs and a list of scenarios are blocks in front of the others.
Value blocks_of(const SweepSection& section) {
  Value blocks = section.parameters.value;
  const auto prepend = [&](const char* kind, std::string_view parameter, const Value& values) {
    Value inner = Value::map(values.at), block = Value::map(values.at);
    inner.set(std::string(parameter), values);
    block.set(kind, std::move(inner));
    blocks.items.insert(blocks.items.begin(), std::move(block));
  };
  if (!section.scenario.value.items.empty()) prepend("grid", kScenarioPath, section.scenario.value);
  if (section.designs.value.kind != Value::Kind::null) prepend("named", kDesignPath, section.designs.value);
  return blocks;
}

void read_points(const SweepSection& section, Sweep& sweep, Diagnostics& diagnostics) {
  bool lists = true;
  for (const auto& [key, written] : {std::pair("parameters", &section.parameters.value),
                                     {"exclude", &section.exclude.value},
                                     {"include", &section.include.value}})
    lists = is_list(*written, key, diagnostics) && lists;
  if (!lists) return;
  const std::size_t errors = diagnostics.count();
  PointSet set = read_blocks(blocks_of(section), diagnostics);
  if (diagnostics.count() == errors) exclude_points(set, section.exclude.value, diagnostics);
  include_points(set, section.include.value, diagnostics);
  if (diagnostics.count() == errors) derive_parameters(set, section.derive.value, section.set.value, diagnostics);
  if (diagnostics.count() == errors) check_seeds(set, diagnostics);
  if (std::string warning = remove_equal_points(set.points); !warning.empty())
    sweep.warnings.push_back(std::move(warning));
  if (set.points.empty() && diagnostics.count() == errors)
    diagnostics.error(section.exclude.value.at, "no points are left");
  sweep.variants = std::move(set.variants);
  sweep.sampled = std::move(set.sampled);
  sweep.paths = std::move(set.paths);
  sweep.path_places = std::move(set.places);
  sweep.points = std::move(set.points);
}

/// A scenario may consist of `include` alone, which lists files there and points in a sweep.
bool is_scenario_document(const Value& document) {
  if (!document.is_map() || document.find("scenario") || document.find("designs")) return false;
  for (const char* key : {"agents", "platform", "faults", "checks", "stop_at"})
    if (document.find(key)) return true;
  const Value* include = document.find("include");
  return include && (include->is_scalar() || (!include->items.empty() && include->items.front().is_scalar()));
}

std::optional<Sweep> read_sweep(const Value& document, const std::filesystem::path& file, Diagnostics& diagnostics) {
  SweepSection section;
  sweep_params().read(document, &section, diagnostics);
  Sweep sweep{.file = file,
              .name = file.stem().string(),
              .title = section.title.empty() ? file.stem().string() : section.title,
              .seed = section.seed,
              .repetitions = section.repetitions,
              .until = section.until,
              .time_limit = section.time_limit,
              .memory_limit = section.memory_limit,
              .inputs = section.inputs,
              .references = section.references.value};
  if (section.set.value.is_map()) {
    for (const Value::Entry& entry : section.set.value.entries)
      sweep.fixed.push_back(fmt::format("{}={}", entry.key, flow_text(entry.value)));
  } else {
    diagnostics.error(section.set.value.at, fmt::format("`set` is a map; found {}", section.set.value.describe()));
  }
  read_points(section, sweep, diagnostics);
  choose_seed(section.set.value, sweep, diagnostics);
  sweep.scenario = or_shipped(file.parent_path(), first_scenario(document, sweep, diagnostics)).lexically_normal();
  check_variants(sweep, diagnostics);
  sweep.metrics = read_metrics(section.metrics.value, diagnostics);
  for (const char* key : {"designs", "figures", "limit"})
    if (document.find(key) && !document.find("metrics")) sweep.metrics = default_metrics(document.find(key)->at);
  if (diagnostics.empty() && section.hold) sweep.hold = read_hold(*document.find("hold"), sweep, diagnostics);
  if (diagnostics.empty() && section.limit)
    sweep.limit = read_limit(*section.limit, *document.find("limit"), sweep, diagnostics);
  if (diagnostics.empty()) sweep.presentation = read_presentation(document, section.figures, sweep, diagnostics);
  if (diagnostics.empty() && section.sensitivity)
    present_sensitivity(*section.sensitivity, document.find("sensitivity")->at, sweep, diagnostics);
  if (diagnostics.empty()) check_until(document, sweep, diagnostics);
  if (!diagnostics.empty()) return std::nullopt;
  sweep.warnings.insert(sweep.warnings.end(), diagnostics.warnings().begin(), diagnostics.warnings().end());
  return sweep;
}

}  // namespace

std::string Point::text() const {
  std::string out;
  for (const Parameter& parameter : parameters)
    out += fmt::format("{}{}={}", out.empty() ? "" : " ", parameter.path, parameter.value);
  return out;
}

std::vector<std::string> Point::settings() const {
  std::vector<std::string> all;
  for (const Parameter& parameter : parameters) all.push_back(fmt::format("{}={}", parameter.path, parameter.value));
  return all;
}

std::string Point::key() const {
  std::vector<std::string> sorted = settings();
  std::sort(sorted.begin(), sorted.end());
  return join_text(sorted, "\n");
}

const std::string* Point::find(std::string_view path) const {
  for (const Parameter& parameter : parameters)
    if (parameter.path == path) return &parameter.value;
  return nullptr;
}

LoadedSweep load_sweep_text(std::string_view text, const std::filesystem::path& file) {
  LoadedSweep loaded{.source = std::string(text)};
  Diagnostics diagnostics;
  if (std::optional<Value> document = parse_yaml(text, diagnostics)) {
    document = without_anchor_keys(std::move(*document));
    if (is_scenario_document(*document)) {
      diagnostics.error(
          document->at, "this is a scenario, not a sweep",
          "use `conclave run`, or name it in a sweep file: `scenario: FILE`; see `conclave explain sweep`");
    } else if (document->is_map()) {
      loaded.sweep = read_sweep(*document, file, diagnostics);
      const auto try_load = [&](const Value& edited, Diagnostics& errors) { read_sweep(edited, file, errors); };
      if (!loaded.sweep) {
        diagnostics = with_key_remedies(diagnostics, *document, sweep_params(), try_load);
        diagnostics = with_example_inputs(diagnostics, *document, sweep_params(), try_load);
      }
    } else {
      params_detail::wrong_type(*document, "a sweep: `scenario`, `parameters`…", diagnostics);
    }
  }
  if (!loaded.sweep) loaded.errors = diagnostics.text(file.string(), text);
  return loaded;
}

std::optional<std::uint64_t> read_seed(const std::string& text) {
  Diagnostics ignored;
  return ParamType<std::uint64_t>::read(Value::scalar(text), ignored);
}

LoadedSweep load_sweep(const std::filesystem::path& file) {
  const FileKind kind = file_kind(file);
  if (kind == FileKind::database || kind == FileKind::journal)
    return {.errors = fmt::format("{}: error: this is a {}, not a sweep file\n", file.string(),
                                  kind == FileKind::database ? "database" : "journal")};
  try {
    return load_sweep_text(*read_input(file, InputKind::yaml).text, file);
  } catch (const InputError& error) {
    return {.errors = fmt::format("{}: error: {}\n", file.string(), error.problem())};
  }
}

}  // namespace conclave
