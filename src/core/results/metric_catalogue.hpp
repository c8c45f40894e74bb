// Every path in the results of a run, so that `expect` and sweeps can be checked before a run, and `explain` can list
// them.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// Keys of one object, with their meaning. `keys` is a list such as `total by_kind{NAME} rounds[]{view}`:
///
///   a{b c}   an object, or with `a[]` a list of objects
///   a$       a text
///   a%       a share from 0 to 1; `a+` is a sum of such shares
///   a~       a number that can be negative, unlike all others
///   a{...}   anything below `a`
///   NAME     in capitals: any name; KIND is a kind of work
struct ResultKeys {
  std::string keys;
  std::string_view meaning;
};

/// Returns the keys of a DurationSummary: `key{count min mean p50 …}`.
std::string summary_keys(std::string_view key);

struct OutcomeKeys {
  std::string_view outcome;
  std::vector<std::string> work;  ///< the kinds of work that the outcome reports in `work`
  std::vector<ResultKeys> (*keys)();
  std::vector<std::string> auxiliary_work{};
  std::string_view cost{};  ///< the key of the money that the run has spent, if it has one
  /// The paths whose totals are the sums, or the joined lists, of the instances' values, because an outcome that sees
  /// several instances would mix them up.
  std::vector<std::string> summed{};
};

/// Declares the keys of outcomes. Call it before main(). An outcome that declares nothing can have any keys.
bool declare_outcome_keys(std::vector<OutcomeKeys> outcomes);
std::span<const OutcomeKeys> declared_outcomes();

/// The keys that belong to no family, those of `performance` first.
std::vector<ResultKeys> common_result_keys();

struct MetricInfo {
  std::string path;
  std::string_view meaning;
  bool text = false;
};
/// Returns all paths of the results, in the order of their declaration.
std::vector<MetricInfo> all_metrics();
/// Returns `0..1` for a share, `sum` for a sum of shares, `+/-` for a signed number, and otherwise an empty text.
/// Requires a path of all_metrics().
std::string_view declared_range(std::string_view path);

/// What the catalogue knows of a path as trace/results/result_path.hpp reads it.
struct ResultLookup {
  enum class Shape { number, text, container, unknown };

  std::string problem;  ///< why no run can have the path; empty if a run can have it
  std::string hint;
  Shape shape = Shape::unknown;
  std::string function;  ///< the function that the path applies, such as `mean`
  std::string pattern;   ///< the path as all_metrics() spells it
  std::string kind;      ///< the kind of work, if the path names one
  std::string outcome;   ///< the outcome, if the path names one
  std::string instance;  ///< the instance, if the path names one

  bool is_below(std::string_view prefix) const;
};
ResultLookup look_up_result(std::string_view path);

}  // namespace conclave
