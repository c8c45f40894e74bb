// What the options of a behaviour or link rule mean for a run. A fault declares this beside its registration:
//
//   const bool declared =
//       declare_fault_options(LinkKind::kName, "fading", {.intervals = "clear", .off_if = "by is 0s"});
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace conclave {

struct FaultOptions {
  /// The options that give the time between two failures, separated by commas. No work waits for them. Every other
  /// duration of a fault without an end lengthens the run and its liveness bounds (docs/reference/checks.md).
  std::string intervals{};
  /// A condition on the options (core/setting_scope.hpp) that switches the fault off, so that a sweep can begin at
  /// zero. The common option `probability` needs none.
  std::string off_if{};

  std::vector<std::string> interval_names() const;
};

/// `kind` is BehaviourKind::kName or LinkKind::kName. Replaces an earlier declaration. Call it before main(), or while
/// no scenario is being loaded or run. Returns true.
bool declare_fault_options(std::string_view kind, std::string_view fault, FaultOptions options);
/// Returns the fault's declaration, which is empty if it has made none.
const FaultOptions& fault_options_of(std::string_view kind, std::string_view fault);

}  // namespace conclave
