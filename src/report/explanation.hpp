// An explanation: the few events that a violation depends on, or the path of one request, with the messages between
// them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "report/causal_trace.hpp"

namespace conclave {

struct ExplanationStep {
  std::size_t row = 0;  ///< the event, or the first of those that are told together
  std::string text;
  std::string fault;  ///< what no correct run would have had here: `two_faced`, `lost`, `host off`; else empty
};

/// A message of the story, by the row of its arrival.
struct ExplanationArrow {
  std::size_t row = 0;
  std::uint32_t side = 0;  ///< position in `sides`
};

struct Explanation {
  std::string sentence;
  std::vector<ExplanationStep> steps;  ///< in the order of their times, kStepsMax at most
  std::vector<ExplanationArrow> arrows;
  std::vector<std::string> sides;      ///< told apart by colours: parts of a contradiction, or kinds of messages
  std::vector<std::size_t> decisions;  ///< rows of those that no step tells of
  std::vector<std::pair<std::string, std::string>> values;  ///< short names, and what they stand for

  std::string work;  ///< of a passing run: what the steps follow, such as `request`

  static constexpr std::size_t kStepsMax = 8;

  /// Adds the message of an arrival in the colour of its kind.
  void add_arrow(const CausalTrace& trace, std::size_t arrival);
};

/// Tells why a check has failed. `evidence` are the rows that show it, `detail` is what the checker says, and `agents`
/// are those that it names.
Explanation tell(const CausalTrace& trace, const std::vector<std::size_t>& evidence, const std::string& detail,
                 const std::vector<std::uint32_t>& agents = {});

/// The part of a story that is about two decisions on one slot that differ. `sides` are their rows.
Explanation tell_of_decisions(const CausalTrace& trace, std::size_t first, std::size_t second);

/// How the first request, message, job or auction of a run went, from its beginning to its end. No steps if there is
/// none.
Explanation tell_of_first(const CausalTrace& trace);

/// The path on which the first gossip message reached its last receiver. No steps if there is none.
Explanation tell_of_gossip(const CausalTrace& trace);

/// The messages that left in that time, and what was decided; no steps.
Explanation tell_of_time(const CausalTrace& trace, std::int64_t from_ns, std::int64_t until_ns);

/// The arrivals that led to a row, the last first: three at most, and none from before a timer.
std::vector<std::size_t> way_to(const CausalTrace& trace, std::size_t row);

/// Rows that a row's step has led to, in messages and reactions.
std::vector<char> consequences(const CausalTrace& trace, std::size_t row);

/// Which rows may have had a part in this one: all that its agent went through before, and what led to that elsewhere.
std::vector<char> causal_past(const CausalTrace& trace, std::size_t row);

}  // namespace conclave
