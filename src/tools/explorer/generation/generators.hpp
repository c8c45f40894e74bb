// The table of generators. A generator derives a schedule from a parent, which can be the empty schedule. A mix is a
// weighted choice among generators.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/random.hpp"
#include "tools/explorer/adversary.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"

namespace conclave {

struct GeneratorInput {
  const Schedule& parent;
  const Execution& execution;  ///< the parent's execution
  const Roster& roster;
  const Adversary& adversary;
  Duration hop;  ///< the longest latency
  Random& random;
};

enum class Mix : std::uint8_t {
  random,
  varied,
  by_view,
  varied_or_by_view,
  twins,
  timed,
  timed_byzantine,  ///< takes the place of `timed` if agents may be Byzantine
  walk_start,
  walk,
  walk_held,  ///< see Walks::advance()
  addition,   ///< one further deviation, for the generator `variation`
  addition_byzantine,
  clocks,
  crashes,
  outages,
  splits,
  writes,
  segments,
  repeats,
};

struct Generated {
  Schedule schedule;
  std::string_view generator;  ///< empty if none applied; the schedule is then the parent
};

/// Chooses by weight among the generators that the adversary has not left out, until one applies. The schedule may be
/// outside the fault model.
Generated generate(Mix mix, const GeneratorInput& input);

}  // namespace conclave
