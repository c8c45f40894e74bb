// Collects the trait `idle_when_silent` of a run's components. Their state is not visible from outside, so only these
// declarations allow a run to end early.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "core/advisory.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

class IdleDeclarations {
 public:
  /// Adds the scenario's protocols, layers, behaviours and checkers.
  explicit IdleDeclarations(const Scenario& scenario);
  void add(std::string_view kind, std::string_view name);

  bool all_idle() const { return !refused_ && undeclared_.empty(); }
  /// True if a component has declared that it is not idle.
  bool refused() const { return refused_; }
  /// Names the undeclared components, if most of a long run came after its settled point and after `last_emitted`.
  std::optional<Advisory> note(const RunResult& result, Time last_emitted) const;

 private:
  bool refused_ = false;
  std::set<std::string> undeclared_;
};

}  // namespace conclave
