// A sweep file: which scenario, which points of its parameters, how often each, what to keep of each run.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/params.hpp"
#include "tools/sweep/design/hold_rule.hpp"
#include "tools/sweep/design/limit_rule.hpp"
#include "tools/sweep/design/metric_spec.hpp"
#include "tools/sweep/design/variant.hpp"

namespace conclave {

/// Points of a sweep at most.
inline constexpr std::size_t kPointsMax = 1'000'000;
/// Repetitions of a point at most.
inline constexpr std::uint32_t kRepetitionsMax = 1'000'000;

/// The path of the scenario's seed. As a parameter, it is the seed of the point's first repetition.
inline constexpr std::string_view kSeedPath = "seed";
/// The parameter that names a point's scenario file, relative to the sweep file.
inline constexpr std::string_view kScenarioPath = "scenario";

/// One combination of values, in the order in which the sweep file names the parameters.
struct Point {
  struct Parameter {
    std::string path;   ///< as after `--set`
    std::string value;  ///< as one would write it
    bool operator==(const Parameter&) const = default;
  };
  std::vector<Parameter> parameters;

  /// `a=1 b=2`
  std::string text() const;
  /// `path=value` for each.
  std::vector<std::string> settings() const;
  const std::string* find(std::string_view path) const;
  /// Equal for points of equal parameters, in whatever order they are.
  std::string key() const;
};

/// Repeat a point until its mean is known well enough.
struct StopRule {
  std::string metric;                              ///< its name among those kept
  Factor rel_ci;                                   ///< half the confidence interval, relative to the mean
  std::uint32_t max = 0;                           ///< repetitions at most
  Probability confidence = Probability::of(0.95);  ///< of the interval
  std::uint32_t every = 1;                         ///< repetitions between two looks
  static const ParamTable& params();
};

struct Sweep {
  std::filesystem::path file;
  std::string name;  ///< the file's stem
  std::string title;
  std::filesystem::path scenario;     ///< as the current folder finds it; the first of a list
  std::vector<std::string> fixed;     ///< `path=value`, the same for all points
  std::vector<std::string> paths;     ///< of all parameters, in order
  std::vector<Location> path_places;  ///< where the file names them
  std::vector<Point> points;
  std::optional<std::uint64_t> seed;  ///< of the first repetition; the scenario's if not given
  std::uint32_t repetitions = 1;
  std::optional<StopRule> until;
  std::vector<MetricSpec> metrics;        ///< empty for all numbers of the results
  Duration time_limit{};                  ///< of each run
  std::optional<ByteCount> memory_limit;  ///< of each run
  std::vector<std::string> inputs{};      ///< further files and folders, relative to the sweep file
  std::vector<std::string> warnings{};
  std::vector<Variant> variants{};
  std::string presentation{};  ///< see sweep/design/presentation.hpp
  std::vector<std::string> sampled{};  ///< the paths whose values a sampler has drawn
  std::optional<LimitRule> limit{};
  std::size_t searched_points_max = 0;  ///< that the search for `limit` can need; the campaign sets it
  std::optional<HoldRule> hold{};
  Value references{};  ///< The key is kept as it is written, for read_references().

  /// Repetitions of a point at most.
  std::uint32_t repetitions_max() const { return until ? until->max : repetitions; }
  /// Runs at most.
  std::uint64_t runs_max() const {
    return (limit ? searched_points_max : points.size()) * std::uint64_t{repetitions_max()};
  }
};

struct LoadedSweep {
  std::optional<Sweep> sweep;
  std::string errors;  ///< for people; empty if and only if there is a sweep
  std::string source;  ///< the file's text
};

/// Reads a seed as a scenario spells it; nothing if the text is not a seed.
std::optional<std::uint64_t> read_seed(const std::string& text);

LoadedSweep load_sweep(const std::filesystem::path& file);
/// As if `text` stood in `file`.
LoadedSweep load_sweep_text(std::string_view text, const std::filesystem::path& file);

/// The table of a sweep file's keys, for documentation.
const ParamTable& sweep_params();
/// JSON Schema of sweep files, for editors.
std::string sweep_schema();

}  // namespace conclave
