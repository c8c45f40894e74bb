// Reads the task graph of a job from another tool's workflow file.
//
//   WfCommons   JSON, schema 1.2 to 1.6 (github.com/wfcommons/WfFormat)
//   DAX         Pegasus XML, versions 2 and 3
//   DOT         Graphviz. As in SimGrid, `size` is floating-point operations on a node and bytes on an edge.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/units.hpp"
#include "simulator/import/file_report.hpp"

namespace conclave {

inline constexpr std::size_t kWorkflowTasksMax = 100'000;
inline constexpr std::size_t kWorkflowDependenciesMax = 4'000'000;

struct WorkflowDependency {
  std::uint32_t task = 0;   ///< index of an earlier task
  std::uint64_t bytes = 0;  ///< the bytes that are read from that task's output
  bool operator==(const WorkflowDependency&) const = default;
};

struct WorkflowTask {
  std::string id;
  std::string name;                        ///< the name for traces and outcomes
  std::string skill;                       ///< the program or process that it runs; may be empty
  std::vector<std::string> skill_aliases;  ///< other names by which a role may refer to the skill
  std::optional<double> flops;  ///< the operations of each of its cores; absent if the file gives no run time
  std::uint32_t cores = 1;
  std::uint64_t memory_bytes = 0;
  double priority = 0;  ///< higher ones go first
  std::uint64_t output_bytes = 0;
  std::vector<WorkflowDependency> after;  ///< at most one dependency on each task
};

struct Workflow {
  std::vector<WorkflowTask> tasks;  ///< in topological order; ties keep the order of the file
  FileReport report;
};

/// A workflow that cannot be read. The message begins with the line, if it is known.
struct WorkflowError : TableError {
  using TableError::TableError;
};

/// The default speed of the machine on which run times were measured: SimGrid's for DAX, and one for other formats.
inline constexpr ComputeSpeed kDaxSpeed{4'200'000'000};
inline constexpr ComputeSpeed kWorkflowSpeed{1'000'000'000};

/// Detects the format from the content. `speed` converts run times to work; by default it is that of the machine that
/// the file names for a task, at one operation per cycle, or else the default of the format. Throws WorkflowError.
Workflow read_workflow(std::string_view bytes, std::optional<ComputeSpeed> speed);

}  // namespace conclave
