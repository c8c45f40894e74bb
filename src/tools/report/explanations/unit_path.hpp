// The critical path of a slowest unit, as a run folder stores it (run/waits/slowest_paths.hpp), in terms of the trace.
#pragma once

#include <cstddef>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "simulator/run/waits/path_segment.hpp"
#include "tools/report/causality/causal_trace.hpp"

namespace conclave {

/// The segments of a path that have the same part, timer and fault. The rows and times are those of the longest.
struct PathWait {
  WaitPart part{};
  std::string timer{};      ///< The timer, or the one that ended `waiting`.
  std::string waits_for{};  ///< The words of the stage, if the unit has stages.
  std::uint64_t count = 0;
  std::int64_t total_ns = 0;
  std::int64_t from_ns = 0;
  std::int64_t until_ns = 0;
  std::size_t input = 0;                    ///< The row of the input that ended the wait.
  std::size_t origin = CausalTrace::kNone;  ///< The input of the step that sent that message or set that timer.
  std::string circumstance{};               ///< A clause that can follow "while"; empty if no fault met the wait.
  std::string fault{};                      ///< The name of that fault, if it has one.
  std::optional<std::uint32_t> faulty_agent{};
};

struct UnitPath {
  std::int64_t ended_ns = 0;
  std::vector<std::size_t> inputs{};  ///< The rows of the inputs of the path's steps, in ascending order.
  std::vector<PathWait> waits{};      ///< The waits that take a notable share of the latency, the longest first.

  /// Whether the row is the input or an effect of a step on the path.
  bool contains(const CausalTrace& trace, std::size_t row) const;
};

/// Takes one kind of `slowest_paths`. Returns nothing if the trace lacks its steps.
std::optional<UnitPath> traced_path(const CausalTrace& trace, const nlohmann::ordered_json& stored);

}  // namespace conclave
