// An explanation consists of the few events that account for a verdict, with the messages between them.
//
// For a violation of safety, these are the conflicting events and the faults that led to them. For a violation of
// liveness, they are the waits of the stuck unit of work. A passing run follows its first unit that ended, or the
// critical path of its slowest one if it has faults or that unit is far slower than the median. A failure detector's
// run always explains its first detection. If the necessary faults suffice for a failure, the other faults are left
// out, unless they lost a message of the stuck unit.
//
// A slowest unit counts as far slower if it takes more than twice the median. A fault is red only if it lies on the
// unit's critical path, or if it met something for which a timer on that path waited.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/report/causality/causal_trace.hpp"
#include "tools/report/explanations/known_faults.hpp"

namespace conclave {

struct ExplanationStep {
  std::size_t row = 0;  ///< the event, or the first of those that the step describes together
  std::string text;
  std::string fault;                      ///< the fault that the step shows, such as `lost` or `host off`; else empty
  std::optional<std::int64_t> time_ns{};  ///< set for something that has no event; `row` is then its first effect

  std::int64_t time_in(const CausalTrace& trace) const { return time_ns.value_or(trace.rows()[row].time_ns); }
};

/// A unit of work that never ended, or ended too late.
struct Stall {
  struct Wait {
    std::string waits_for;
    std::int64_t from_ns = 0;
    std::int64_t length_ns = 0;
    bool open = false;          ///< it lasted until the end of the run
    bool has_obstacle = false;  ///< Whether a step says what held the unit up.
  };
  std::string unit;
  std::int64_t from_ns = 0;
  std::optional<std::int64_t> until_ns{};
  std::vector<Wait> waits{};  ///< only the long waits
};

/// A message of the story, by the row of its arrival.
struct ExplanationArrow {
  std::size_t row = 0;
  std::uint32_t side = 0;  ///< position in `sides`; a lost message needs none
};

struct Explanation {
  std::string sentence;
  std::vector<ExplanationStep> steps;  ///< in the order of their times
  std::vector<ExplanationArrow> arrows;
  std::vector<std::string> sides;      ///< one for each colour: the parts of a contradiction, or kinds of messages
  std::vector<std::size_t> decisions;  ///< the rows of the decisions that no step describes
  std::vector<std::pair<std::string, std::string>> values;  ///< short names, and what they stand for

  std::string work;                     ///< for a passing run: the work that the steps follow, such as `request`
  std::vector<std::uint32_t> agents{};  ///< the agents that the sentence names; each has a lane
  std::optional<Stall> stall{};
  bool is_slowest = false;  ///< whether the steps follow the slowest unit of `work` instead of the first
  bool lacks_path = false;  ///< whether they do so without its critical path, which the run did not measure

  static constexpr std::size_t kStepsMax = 8;

  /// Adds the message of an arrival in the colour of its kind.
  void add_arrow(const CausalTrace& trace, std::size_t arrival);
  /// Puts the steps in the order of their times.
  void sort_steps(const CausalTrace& trace);
};

struct TracedFailure {
  std::vector<std::size_t> evidence;  ///< the rows that show the failure
  std::string detail;
  std::string name{};
  std::vector<std::uint32_t> agents{};                         ///< the agents of its subject
  std::map<std::string, std::uint64_t, std::less<>> things{};  ///< the things of its subject
  KnownFaults faults{};
  std::optional<std::string> kind{};        ///< nothing in the results of earlier versions
  std::vector<std::uint32_t> mentioned{};   ///< the agents among its values
  std::optional<std::uint32_t> receiver{};  ///< its value `receiver`
};

/// Explains why a check has failed.
Explanation tell(const CausalTrace& trace, const TracedFailure& check);

/// Explains work that was stuck or late. Returns nothing if the failure is of another kind.
std::optional<Explanation> tell_of_stall(const CausalTrace& trace, const TracedFailure& check);

class UnitProgress;
/// The stages in which a unit that has ended has waited long, without the reasons.
Explanation tell_of_stages(const CausalTrace& trace, const UnitProgress& unit);

struct Forwarding {
  std::vector<ExplanationStep> steps;
  std::vector<std::size_t> arrivals;
};
/// Where the neighbours of a peer sent a gossip message that it missed.
Forwarding tell_of_forwarding(const CausalTrace& trace, const TracedFailure& check, const UnitProgress& message);

/// The beginning of the link fault that dropped the message of a step; nothing if it was there from the start.
std::optional<ExplanationStep> onset_of(const CausalTrace& trace, const KnownFaults& faults,
                                        const ExplanationStep& step);

/// Explains two different decisions for one slot. `first` and `second` are their rows.
Explanation tell_of_decisions(const CausalTrace& trace, std::size_t first, std::size_t second);

/// Follows the first request, message, job or auction of a run from its beginning to its end. The result has no steps
/// if there is none.
Explanation tell_of_first(const CausalTrace& trace);

/// Explains what held up the slowest unit of work of a run, or else is tell_of_first(). `verdict` is the content of
/// verdict.json. `has_faults` says whether any fault was in force.
Explanation tell_of_passing_run(const CausalTrace& trace, const KnownFaults& faults,
                                const nlohmann::ordered_json& verdict, bool has_faults);

/// The path on which the first gossip message from the row `from` on reached its last receiver. No steps if there is
/// none.
Explanation tell_of_gossip(const CausalTrace& trace, std::size_t from = 0);

/// Shows the messages that were sent in that period, and the decisions. The result has no steps.
Explanation tell_of_time(const CausalTrace& trace, std::int64_t from_ns, std::int64_t until_ns);

/// The arrivals that led to a row, the last first. There are at most `limit`, and none from before a timer.
std::vector<std::size_t> way_to(const CausalTrace& trace, std::size_t row, std::size_t limit = 3);

/// Marks the rows that a row's step has led to, through messages and reactions.
std::vector<char> consequences(const CausalTrace& trace, std::size_t row);

/// Marks the rows that may have influenced this one: all earlier events of its agent, and whatever led to those at
/// other agents.
std::vector<char> causal_past(const CausalTrace& trace, std::size_t row);

}  // namespace conclave
