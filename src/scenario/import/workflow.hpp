// Workflows as other tools write them: tasks, the files that they make and take, and who comes before whom. The tasks
// of a job are made of them.
//
//   WfCommons   JSON, schema 1.2 to 1.6 (github.com/wfcommons/WfFormat)
//   DAX         XML of Pegasus, versions 2 and 3
//   DOT         of Graphviz, where `size` of a node is its work in floating-point operations and that of an edge is in
//               bytes, as SimGrid has it
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "core/units.hpp"

namespace conclave {

struct WorkflowTask {
  std::string id;
  std::string name;                            ///< for people
  std::string skill;                           ///< the program that it runs; may be empty
  std::optional<double> flops;                 ///< nothing where the file does not say how long it takes
  std::vector<std::string> after;              ///< ids
  std::map<std::string, std::uint64_t> makes;  ///< bytes by file
  std::vector<std::string> takes;              ///< files
};

/// What is wrong with a workflow, and in which line of it.
struct WorkflowError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The speed of the machine that took the run times of a DAX, as SimGrid has it, and of one that other files are silent
/// about.
inline constexpr ComputeSpeed kDaxSpeed{4'200'000'000};
inline constexpr ComputeSpeed kWorkflowSpeed{1'000'000'000};

/// The tasks of a workflow in any of these formats, each after all that it needs, otherwise in the order of the file.
/// `speed` is that of the machine that the run times are of. Throws WorkflowError.
std::vector<WorkflowTask> read_workflow(std::string_view text, std::optional<ComputeSpeed> speed);

// By format, in the order of the file; who comes before whom is not judged yet.
std::vector<WorkflowTask> read_wfcommons(std::string_view text, ComputeSpeed speed);
std::vector<WorkflowTask> read_dax(std::string_view text, ComputeSpeed speed);
std::vector<WorkflowTask> read_dot(std::string_view text);

/// `line 12: `, where a word stands in the text for the first time, as a whole; empty if it does not.
std::string line_of(std::string_view text, std::string_view word);

/// Reads a number as these files have it; `what` says of whom it is. Throws WorkflowError.
double workflow_number(std::string_view number, std::string_view text, std::string_view what);

}  // namespace conclave
