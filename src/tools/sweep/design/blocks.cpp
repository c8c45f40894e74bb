#include "tools/sweep/design/blocks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/params.hpp"
#include "tools/sweep/design/axis.hpp"
#include "tools/sweep/design/samplers.hpp"

namespace conclave {

namespace {

/// The options of a sampler, beside what it draws: `over`.
struct SamplerSection {
  std::uint32_t points = 0;
  std::uint64_t seed = 0;
  static const ParamTable& params() {
    static const auto table = Params<SamplerSection>()
                                  .require("points", &SamplerSection::points, "number of points to sample",
                                           {.least = 1, .most = static_cast<std::uint32_t>(kPointsMax)})
                                  .add("seed", &SamplerSection::seed, "seed of the sampler");
    return table;
  }
};

bool is_map(const Value& written, std::string_view expected, Diagnostics& diagnostics) {
  if (written.is_map() && !written.entries.empty()) return true;
  diagnostics.error(written.at, fmt::format("found {}", written.is_map() ? "an empty map" : written.describe()),
                    fmt::format("expected {}", expected));
  return false;
}

void add_path(PointSet& set, const Value::Entry& entry) {
  if (std::find(set.paths.begin(), set.paths.end(), entry.key) != set.paths.end()) return;
  set.paths.push_back(entry.key);
  set.places.push_back(entry.at);
}

/// True, after reporting it, if combining `a` with `b` would give too many points.
bool too_many(std::size_t a, std::size_t b, Location at, Diagnostics& diagnostics) {
  if (b == 0 || a <= kPointsMax / b) return false;
  diagnostics.error(at, fmt::format("{} times {} points are too many: {} at most", a, b, kPointsMax));
  return true;
}

std::vector<Point> combine(const std::vector<Point>& outer, const std::vector<Point>& inner) {
  std::vector<Point> all;
  for (const Point& a : outer) {
    for (const Point& b : inner) {
      all.push_back(a);
      all.back().parameters.insert(all.back().parameters.end(), b.parameters.begin(), b.parameters.end());
    }
  }
  return all;
}

PointSet read_grid(const Value& written, Diagnostics& diagnostics) {
  PointSet set{.points = {Point{}}};
  if (!is_map(written, "`path: values` for each parameter", diagnostics)) return {};
  for (const Value::Entry& entry : written.entries) {
    add_path(set, entry);
    std::vector<Point> axis;
    for (std::string& value : read_axis(entry.value, diagnostics)) axis.push_back({{{entry.key, std::move(value)}}});
    if (too_many(set.points.size(), axis.size(), entry.at, diagnostics)) return set;
    set.points = combine(set.points, axis);
  }
  return set;
}

PointSet read_zip(const Value& written, Diagnostics& diagnostics) {
  PointSet set;
  if (!is_map(written, "`path: values` for each parameter, all of one length", diagnostics)) return set;
  for (const Value::Entry& entry : written.entries) {
    add_path(set, entry);
    const std::vector<std::string> values = read_axis(entry.value, diagnostics);
    if (values.empty()) continue;
    if (set.points.empty()) set.points.resize(values.size());
    if (set.points.size() != values.size()) {
      diagnostics.error(entry.at, fmt::format("{} values beside {}: what is zipped has one length", values.size(),
                                              set.points.size()));
      continue;
    }
    for (std::size_t i = 0; i < values.size(); i++) set.points[i].parameters.push_back({entry.key, values[i]});
  }
  return set;
}

PointSet read_list(const Value& written, Diagnostics& diagnostics) {
  PointSet set;
  if (!written.is_list() || written.items.empty()) {
    diagnostics.error(written.at, fmt::format("found {}", written.is_list() ? "an empty list" : written.describe()),
                      "expected a list of points: `{ path: value, path: value }`");
    return set;
  }
  for (const Value& item : written.items) {
    if (!is_map(item, "a point: `{ path: value, path: value }`", diagnostics)) continue;
    Point point;
    for (const Value::Entry& entry : item.entries) {
      add_path(set, entry);
      point.parameters.push_back({entry.key, parameter_text(entry.value)});
    }
    set.points.push_back(std::move(point));
  }
  return set;
}

PointSet read_variants(const Value& written, Diagnostics& diagnostics) {
  PointSet set;
  if (!written.is_list() || written.items.empty()) {
    diagnostics.error(written.at, fmt::format("found {}", written.is_list() ? "an empty list" : written.describe()),
                      "expected a list of grids: `{ path: values, path: values }`");
    return set;
  }
  for (const Value& item : written.items) {
    const PointSet grid = read_grid(item, diagnostics);
    for (const Value::Entry& entry : item.entries) add_path(set, entry);
    if (set.points.size() + grid.points.size() > kPointsMax) {
      diagnostics.error(item.at, fmt::format("the variants have too many points: {} at most", kPointsMax));
      break;
    }
    set.points.insert(set.points.end(), grid.points.begin(), grid.points.end());
  }
  return set;
}

PointSet read_named(const Value& written, Diagnostics& diagnostics) {
  PointSet set{.points = {Point{}}};
  if (!is_map(written, "`parameter: { name: { path: value } }`", diagnostics)) return {};
  for (const Value::Entry& entry : written.entries) {
    add_path(set, entry);
    std::vector<Point> axis;
    for (Variant& variant : read_named_values(entry, diagnostics)) {
      axis.push_back({{{entry.key, variant.value}}});
      set.variants.push_back(std::move(variant));
    }
    if (too_many(set.points.size(), axis.size(), entry.at, diagnostics)) return set;
    set.points = combine(set.points, axis);
  }
  return set;
}

using Sampler = UnitPoints(std::size_t points, std::size_t dimensions, std::uint64_t seed);

PointSet read_sampler(const Value& written, Sampler* sampler, Diagnostics& diagnostics) {
  PointSet set;
  if (!is_map(written, "`points` and `over`", diagnostics)) return set;
  const Value* over = written.find("over");
  if (!over) {
    diagnostics.error(written.at, "`over` is missing", "as in `over: { path: 1ms..9ms }`");
    return set;
  }
  Value options = written;
  std::erase_if(options.entries, [](const Value::Entry& entry) { return entry.key == "over"; });
  const std::size_t errors = diagnostics.count();
  SamplerSection section;
  SamplerSection::params().read(options, &section, diagnostics);
  if (!is_map(*over, "`path: range` for each parameter", diagnostics)) return set;
  std::vector<DrawnAxis> axes;
  for (const Value::Entry& entry : over->entries) {
    add_path(set, entry);
    if (auto axis = read_drawn_axis(entry.value, diagnostics)) axes.push_back(std::move(*axis));
  }
  if (axes.size() > kSobolDimensionsMax)
    diagnostics.error(over->at, fmt::format("{} parameters: {} at most", axes.size(), kSobolDimensionsMax));
  if (diagnostics.count() != errors) return set;
  set.sampled = set.paths;
  for (const std::vector<double>& row : sampler(section.points, axes.size(), section.seed)) {
    set.points.emplace_back();
    for (std::size_t i = 0; i < axes.size(); i++)
      set.points.back().parameters.push_back({over->entries[i].key, axes[i].value(row[i])});
  }
  return set;
}

struct ReadBlock {
  BlockKind kind;
  PointSet (*read)(const Value&, Diagnostics&);
  std::string_view schema;
};

constexpr std::string_view kAnyMap = R"({"type":"object","minProperties":1})";
constexpr std::string_view kSampler =
    R"({"type":"object","required":["points","over"],"additionalProperties":false,"properties":{)"
    R"("points":{"type":"integer","minimum":1},"seed":{"type":"integer","minimum":0},"over":{"type":"object"}}})";

const std::vector<ReadBlock>& readers() {
  static const std::vector<ReadBlock> all{
      {{"grid", "every combination of values; the last parameter varies fastest", "{ PATH: [4, 7], PATH: 1..3 }"},
       &read_grid,
       kAnyMap},
      {{"zip", "the first value of each parameter, then the second of each, and so on",
        "{ PATH: [4, 7], PATH: [1, 2] }"},
       &read_zip,
       kAnyMap},
      {{"list", "the points as written", "[ { PATH: 4, PATH: 1 }, { PATH: 7 } ]"},
       &read_list,
       R"({"type":"array","minItems":1,"items":{"type":"object","minProperties":1}})"},
      {{"variants", "the points of several grids, each with its own parameters",
        "[ { PATH: a, PATH: [4, 7] }, { PATH: b, PATH: 1..3 } ]"},
       &read_variants,
       R"({"type":"array","minItems":1,"items":{"type":"object","minProperties":1}})"},
      {{"named", "a parameter whose values are names, each of which stands for some overrides",
        "{ leader: { up: {}, crashed: { PATH: VALUE } } }"},
       &read_named,
       kAnyMap},
      {{"latin_hypercube", "random points; each range is cut into as many strata as points, with one point in each",
        "{ points: 50, seed: 1, over: { PATH: 1ms..9ms } }"},
       [](const Value& written, Diagnostics& diagnostics) {
         return read_sampler(written, &latin_hypercube, diagnostics);
       },
       kSampler},
      {{"sobol", "the Sobol sequence, digitally shifted unless the seed is 0",
        "{ points: 64, over: { PATH: 1ms..9ms } }"},
       [](const Value& written, Diagnostics& diagnostics) { return read_sampler(written, &sobol, diagnostics); },
       kSampler}};
  return all;
}

PointSet read_block(const Value& block, Diagnostics& diagnostics) {
  if (!block.is_map() || block.entries.size() != 1) {
    diagnostics.error(block.at, fmt::format("found {}", block.describe()),
                      "expected one of `grid: {…}`, `zip: {…}`, `list: […]`, `variants: […]`, "
                      "`named: {…}`, `latin_hypercube: {…}`, `sobol: {…}`");
    return {};
  }
  const auto& [name, at, written] = block.entries.front();
  std::vector<std::string> names;
  for (const ReadBlock& each : readers()) {
    if (name == each.kind.name) return each.read(written, diagnostics);
    names.emplace_back(each.kind.name);
  }
  diagnostics.error(at, fmt::format("unknown way to choose points `{}`", name), suggestion(name, names));
  return {};
}

/// Whether the value is among those that an entry of `exclude` names: itself, in a list, or in a range. A value that
/// is a list, such as a stack, is named by `[a, b]`, by `[[a, b], [c]]`, or by `c` if that is its only entry.
bool matches(const std::string& value, const Value& written) {
  const std::string text = parameter_text(written);
  if (text == value || shown_value(text) == value) return true;
  const bool is_list = value.starts_with('[');
  if (written.is_list())
    return std::any_of(written.items.begin(), written.items.end(),
                       [&](const Value& item) { return (!is_list || item.is_list()) && matches(value, item); });
  if (is_list) return written.text == value || "[" + text + "]" == value;
  const auto found = parse_quantity(value);
  if (const auto wanted = parse_quantity(text)) return found == wanted;
  const auto range = parse_range(written.text);
  return range && found && found->kind == range->low.kind && found->steps >= range->low.steps &&
         found->steps <= range->high.steps;
}

bool matches(const Point& point, const Value& pattern) {
  return std::all_of(pattern.entries.begin(), pattern.entries.end(), [&](const Value::Entry& entry) {
    const std::string* value = point.find(entry.key);
    return value && matches(*value, entry.value);
  });
}

}  // namespace

const std::vector<BlockKind>& block_kinds() {
  static const std::vector<BlockKind> all = [] {
    std::vector<BlockKind> kinds;
    for (const ReadBlock& each : readers()) kinds.push_back(each.kind);
    return kinds;
  }();
  return all;
}

std::string blocks_schema() {
  std::string kinds;
  for (const ReadBlock& each : readers())
    kinds += fmt::format(R"({}"{}":{},"description":"{}"}})", kinds.empty() ? "" : ",", each.kind.name,
                         each.schema.substr(0, each.schema.size() - 1), each.kind.points);
  return fmt::format(R"({{"type":"array","items":{{"type":"object","minProperties":1,"maxProperties":1,)"
                     R"("additionalProperties":false,"properties":{{{}}}}}}})",
                     kinds);
}

PointSet read_blocks(const Value& written, Diagnostics& diagnostics) {
  PointSet all{.points = {Point{}}};
  for (const Value& block : written.items) {
    PointSet set = read_block(block, diagnostics);
    for (std::size_t i = 0; i < set.paths.size(); i++) {
      if (std::find(all.paths.begin(), all.paths.end(), set.paths[i]) != all.paths.end())
        diagnostics.error(set.places[i], fmt::format("`{}` is set by an earlier block already", set.paths[i]));
      all.paths.push_back(set.paths[i]);
      all.places.push_back(set.places[i]);
    }
    all.variants.insert(all.variants.end(), set.variants.begin(), set.variants.end());
    all.sampled.insert(all.sampled.end(), set.sampled.begin(), set.sampled.end());
    if (too_many(all.points.size(), set.points.size(), block.at, diagnostics)) return {};
    if (!set.points.empty()) all.points = combine(all.points, set.points);  // what is empty has been reported
  }
  return all;
}

void exclude_points(PointSet& set, const Value& written, Diagnostics& diagnostics) {
  for (const Value& pattern : written.items) {
    if (!is_map(pattern, "what to leave out: `{ path: value, path: [value, value] }`", diagnostics)) continue;
    bool known = true;
    for (const Value::Entry& entry : pattern.entries) {
      if (std::find(set.paths.begin(), set.paths.end(), entry.key) != set.paths.end()) continue;
      diagnostics.error(entry.at, fmt::format("`{}` is no parameter of this sweep", entry.key),
                        suggestion(entry.key, set.paths));
      known = false;
    }
    if (known && std::erase_if(set.points, [&](const Point& point) { return matches(point, pattern); }) == 0)
      diagnostics.error(pattern.at, "there is no such point to leave out");
  }
}

void include_points(PointSet& set, const Value& written, Diagnostics& diagnostics) {
  if (written.items.empty()) return;
  PointSet more = read_list(written, diagnostics);
  for (std::size_t i = 0; i < more.paths.size(); i++) {
    if (std::find(set.paths.begin(), set.paths.end(), more.paths[i]) != set.paths.end()) continue;
    set.paths.push_back(more.paths[i]);
    set.places.push_back(more.places[i]);
  }
  for (Point& point : more.points) {
    for (auto& [path, value] : point.parameters) {
      std::vector<std::string> names;
      for (const Variant& variant : set.variants)
        if (variant.parameter == path) names.push_back(variant.value);
      if (names.empty()) continue;
      value = shown_value(value);
      if (std::ranges::count(names, value) == 0)
        diagnostics.error(written.at, fmt::format("unknown {} `{}`", path, value), suggestion(value, names));
    }
  }
  for (Point& point : more.points) set.points.push_back(std::move(point));
}

}  // namespace conclave
