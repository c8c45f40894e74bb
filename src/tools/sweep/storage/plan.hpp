// The description of a sweep that is stored with its runs, in databases and in journals.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "tools/sweep/design/design.hpp"
#include "tools/sweep/design/paths.hpp"
#include "tools/sweep/storage/identity.hpp"
#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

/// The rules by which this version runs a plan. Revision 1 ignored a seed in `set` or in a point, applied overlapping
/// paths in the order of the file, and stored neither failed checks nor warnings. Revisions 1 and 2 ignored an
/// override of `include`. Revisions up to 3 confused zeros and missing values (earlier_zeros.hpp). Revisions up to 4
/// began at seed 0 if no seed was stated.
inline constexpr int kPlanRevision = 5;

/// The `path=value` overrides that `hold` adds to each point, by Point::key(). A reference point has none.
using HeldOverrides = std::map<std::string, std::vector<std::string>>;

/// The expected values of one metric, from a formula or a table.
struct MetricReference {
  std::string metric;
  std::string name;
  bool is_formula = false;
  std::map<std::string, double> values{};  ///< The keys are Point::key(), and the values have the metric's unit.
  /// The texts of a formula by design, or one text for all under an empty key. Earlier versions stored none.
  std::map<std::string, std::string> formulas{};
  std::string unit{};  ///< It is the metric's unit, and is stored only with `formulas`.

  std::optional<double> at(const Point& point) const;
};

/// Returns (result - expected) / |expected|. There is no relative deviation from zero.
std::optional<double> relative_deviation(double result, double expected);

struct SweepPlan {
  std::string sweep;
  std::string title;
  Provenance provenance;
  std::vector<std::string> fixed;  ///< the sweep's `set`; the oldest files do not have it
  std::vector<std::string> paths;
  std::vector<Point> points;
  std::uint64_t repetitions = 0;  ///< the maximum for a point; 0 in the oldest files, which do not have it
  std::optional<StopRule> until;
  std::uint32_t repetitions_least = 0;  ///< repetitions before the stop rule applies
  int revision = kPlanRevision;
  std::string folder{};              ///< the sweep file's folder, from which a parameter `scenario` starts
  std::vector<std::string> notes{};  ///< advice about the design as a whole
  std::vector<Variant> variants{};
  std::string presentation{};          ///< see sweep/design/presentation.hpp; earlier versions stored none
  std::vector<std::string> sampled{};  ///< as in Sweep; a part of `presentation`
  std::optional<LimitRule> limit{};    ///< a part of `presentation`
  EntryNames entry_names{};            ///< The names for labels. They are a part of `presentation`.
  HeldOverrides held{};
  /// These say why the results may mislead. They are a part of `presentation`, or a Store adds them to an old plan.
  std::vector<std::string> warnings{};
  std::vector<MetricReference> references{};  ///< They are a part of `presentation`.

  /// Sets `presentation`, and the members that are parts of it.
  void present(std::string text);
  /// Replaces one part of `presentation`, which must not be empty.
  void present(const std::string& key, const nlohmann::ordered_json& part);
  /// The scenario file of a point, as the current folder finds it.
  std::string scenario_of(const Point& point) const;

  /// A parameter's value as this version would store it. Revisions 1 and 2 kept needless quotes.
  std::string current_spelling(const std::string& value) const;

  /// The seed of a point's first repetition.
  std::uint64_t first_seed(std::size_t point) const;
  /// Returns nothing if the plan has no repetition of the point with this seed.
  std::optional<std::uint64_t> repetition_of(std::size_t point, std::uint64_t seed) const;
  /// Whether the run is one of the repetitions that the plan asks for.
  bool includes(const RunRecord& run) const { return repetition_of(run.point, run.seed).has_value(); }
  /// The `path=value` overrides of a point, with those of `set` and of its variants, in the order in which they apply.
  std::vector<std::string> stated_settings(const Point& point) const;
  /// The overrides of stated_settings(), followed by those of `hold`.
  std::vector<std::string> settings(const Point& point) const;
};

/// The `conclave run` command of a point. Appending `--seed N` reproduces one of its runs.
std::string reproduce_command(const SweepPlan& plan, const Point& point);
/// The command that reproduces a run.
std::string reproduce_command(const SweepPlan& plan, const RunRecord& run);

/// How a run of revision 1 or 2 differs from what its parameters say.
std::vector<std::string> warnings_of_earlier_revision(const SweepPlan& plan, const RunRecord& run);

}  // namespace conclave
