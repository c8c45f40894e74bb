// Finds a condition for `hold` that removes the differences that come from the environment, and no others.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/sweep/settings/point_settings.hpp"
#include "tools/sweep/storage/plan.hpp"

namespace conclave {

/// False if `hold` leaves the derived value of this option to each point. The path ends in `COMPONENT.OPTION`.
bool may_hold_setting(std::string_view path);

/// A *configuration* is a point's stacks with their stated options. Within one, only the environment can cause a
/// difference.
class HoldAdvice {
 public:
  struct Choice {
    std::string condition;
    std::set<std::string> equalised;  ///< These options then no longer differ within a configuration.
  };

  /// The points must come in ascending order.
  void add(std::size_t point, const PointSettings& settings);

  bool has_several_configurations() const { return configurations_.size() > 1; }
  /// Returns the paths of the options that differ within a configuration, and that can be held.
  std::set<std::string> environmental() const;
  /// Selects the point with the longest timers. Returns nothing if no condition gives each point a reference of its own
  /// configuration.
  std::optional<Choice> choose(const SweepPlan& plan) const;

 private:
  using Values = std::map<std::string, std::string>;
  /// The points of one configuration, by the values of the options that they do not state.
  using Tunings = std::map<Values, std::vector<std::size_t>>;

  std::size_t most_demanding_point() const;
  std::optional<Choice> try_condition(const Sweep& design, const std::string& condition) const;

  std::map<Values, Tunings> configurations_;
  std::map<std::size_t, std::uint32_t> agents_of_point_;
};

}  // namespace conclave
