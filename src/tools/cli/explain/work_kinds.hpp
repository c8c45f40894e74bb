// What the units of each built-in kind of work are, for `conclave explain` and the reference.
#pragma once

#include <span>
#include <string_view>

namespace conclave {

struct WorkKindMeaning {
  std::string_view name;
  std::string_view unit;
  std::string_view started;  ///< when a unit starts; empty for an auxiliary kind
  std::string_view completed;
  std::string_view failed;  ///< empty if a unit fails only when its owner loses it
};

/// The kinds of the outcomes' `work` and `auxiliary_work` (core/results/metric_catalogue.hpp), the auxiliary ones last.
std::span<const WorkKindMeaning> work_kind_meanings();

}  // namespace conclave
