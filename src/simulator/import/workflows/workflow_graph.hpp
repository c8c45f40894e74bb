// A workflow while it is read. The reader of each format adds nodes and dependencies in any order; this class derives
// the data that flows between tasks, sorts the tasks and removes the nodes that are not tasks.
//
// If no parent of a file's reader writes it, its only writer becomes a parent, provided that it comes earlier.
// Otherwise the file is not transferred. If the workflow declares no dependencies at all, the writers of a file precede
// its readers.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/import/workflows/workflow.hpp"
#include "simulator/import/workflows/workflow_source.hpp"

namespace conclave {

struct WorkflowNode {
  WorkflowTask task;       ///< `after` and `output_bytes` are filled in by the graph
  bool connector = false;  ///< a channel, an operator or a piece of data: it passes dependencies on and does no work
  SourceOffset at;
  std::set<std::string> inputs;                  ///< the files that it reads
  std::map<std::string, std::uint64_t> outputs;  ///< the size in bytes of each file that it writes
};

class WorkflowGraph {
 public:
  explicit WorkflowGraph(std::string_view text) : source_(text) {}

  const WorkflowSource& source() const { return source_; }

  /// Returns the node's index. Throws WorkflowError for a duplicate id and beyond kWorkflowTasksMax.
  std::uint32_t add_node(WorkflowNode node);
  std::optional<std::uint32_t> find(std::string_view id) const;
  /// The bytes of parallel dependencies add up. Throws WorkflowError beyond kWorkflowDependenciesMax.
  void add_dependency(std::uint32_t before, std::uint32_t after, std::uint64_t bytes = 0);
  void warn(std::string message) { report_.warnings.push_back(std::move(message)); }
  /// Reports how an attribute is read. Repetitions count once.
  void reads(const std::string& attribute, const char* read_as, std::string_view unit = {});
  /// An attribute that is not read gets a note if it holds a `quantity`.
  void ignores(const std::string& attribute, bool quantity);

  /// Consumes the graph. Throws WorkflowError if it has no task or has a cycle.
  Workflow finish();

 private:
  using FileWriters = std::map<std::string_view, std::vector<std::uint32_t>>;
  /// Data on its way from a task through connectors.
  struct Flow {
    std::uint32_t task = 0;  ///< index in the result
    std::uint32_t edge = 0;  ///< identifies the edge by which it left the task
    std::uint64_t bytes = 0;
  };

  void infer_dependencies(const FileWriters& writers);
  void add_file_sizes(std::uint32_t node, const FileWriters& writers);
  void add_distant_writers(const std::vector<std::uint32_t>& order, const FileWriters& writers);
  void note_ignored_attributes();
  std::vector<std::uint32_t> topological_order() const;
  [[noreturn]] void report_cycle(const std::vector<std::size_t>& waiting) const;
  std::vector<Flow> flows_into(std::uint32_t node, const std::vector<std::uint32_t>& positions,
                               const std::vector<std::vector<Flow>>& flows);
  void count_dependencies(std::size_t more);

  WorkflowSource source_;
  std::vector<WorkflowNode> nodes_;
  /// the dependencies of each node; `task` is the index of a node
  std::vector<std::vector<WorkflowDependency>> incoming_;
  std::map<std::string, std::uint32_t, std::less<>> ids_;
  FileReport report_;
  std::set<std::string> read_;           ///< the attributes that are read
  std::map<std::string, bool> ignored_;  ///< the other attributes, with true for those that hold a quantity
  std::size_t tasks_ = 0, dependencies_ = 0;
  std::uint32_t edges_numbered_ = 0;
};

// The readers of the formats. Each reads graph.source() and throws WorkflowError.
void read_wfcommons(WorkflowGraph& graph, std::optional<ComputeSpeed> speed);
void read_dax(WorkflowGraph& graph, ComputeSpeed speed);
void read_dot(WorkflowGraph& graph);

}  // namespace conclave
