#include "simulator/import/workflows/workflow_graph.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <queue>
#include <set>
#include <tuple>

#include "core/text/utf8.hpp"
#include "simulator/import/tables/column.hpp"

namespace conclave {

namespace {

void add_saturating(std::uint64_t& sum, std::uint64_t more) {
  sum += std::min(more, UINT64_MAX - sum);
}

/// Appends the id to every name that several tasks share.
void make_names_unique(std::vector<WorkflowTask>& tasks) {
  std::map<std::string, std::size_t> uses;
  for (const WorkflowTask& task : tasks) uses[task.name]++;
  for (WorkflowTask& task : tasks)
    if (uses[task.name] > 1) task.name += " " + task.id;
}

}  // namespace

std::uint32_t WorkflowGraph::add_node(WorkflowNode node) {
  const auto index = static_cast<std::uint32_t>(nodes_.size());
  if (!ids_.emplace(node.task.id, index).second)
    source_.fail(node.at, node.task.id, fmt::format("there are two tasks `{}`", node.task.id));
  if (!node.connector && ++tasks_ > kWorkflowTasksMax)
    throw WorkflowError(fmt::format("the workflow has more than {} tasks", kWorkflowTasksMax));

  for (const auto& [file, bytes] : node.outputs) add_saturating(node.task.output_bytes, bytes);
  nodes_.push_back(std::move(node));
  incoming_.emplace_back();
  return index;
}

std::optional<std::uint32_t> WorkflowGraph::find(std::string_view id) const {
  const auto found = ids_.find(id);
  return found == ids_.end() ? std::nullopt : std::optional(found->second);
}

void WorkflowGraph::count_dependencies(std::size_t more) {
  dependencies_ += more;
  if (dependencies_ > kWorkflowDependenciesMax)
    throw WorkflowError(fmt::format("the workflow has more than {} dependencies", kWorkflowDependenciesMax));
}

void WorkflowGraph::add_dependency(std::uint32_t before, std::uint32_t after, std::uint64_t bytes) {
  count_dependencies(1);
  incoming_[after].push_back({before, bytes});
  add_saturating(nodes_[before].task.output_bytes, bytes);
}

/// The writers of a file precede its readers. Tasks that both read and write it update it in the order of the workflow
/// file, after the tasks that only write it and before those that only read it.
void WorkflowGraph::infer_dependencies(const FileWriters& writers) {
  for (std::uint32_t node = 0; node < nodes_.size(); node++) {
    for (const std::string& file : nodes_[node].inputs) {
      const auto found = writers.find(file);
      if (found == writers.end()) continue;
      const auto updates = [&](std::uint32_t writer) { return nodes_[writer].inputs.contains(file); };
      const std::vector<std::uint32_t>& all = found->second;
      const auto updaters = std::partition_point(all.begin(), all.end(), [&](std::uint32_t i) { return !updates(i); });
      const auto end = nodes_[node].outputs.contains(file) ? std::lower_bound(updaters, all.end(), node) : all.end();
      for (auto writer = end == updaters ? all.begin() : end - 1; writer != end; ++writer)
        add_dependency(*writer, node);
    }
  }
}

void WorkflowGraph::add_file_sizes(std::uint32_t node, const FileWriters& writers) {
  std::vector<WorkflowDependency>& edges = incoming_[node];
  const auto by_task = [](const WorkflowDependency& a, const WorkflowDependency& b) { return a.task < b.task; };
  std::stable_sort(edges.begin(), edges.end(), by_task);

  for (const std::string& file : nodes_[node].inputs) {
    const auto found = writers.find(file);
    if (found == writers.end()) continue;
    const auto add_from = [&](std::uint32_t writer) {
      const auto edge = std::lower_bound(edges.begin(), edges.end(), WorkflowDependency{writer}, by_task);
      const auto output = nodes_[writer].outputs.find(file);
      if (edge != edges.end() && edge->task == writer && output != nodes_[writer].outputs.end())
        add_saturating(edge->bytes, output->second);
    };
    // Either list can be as long as the workflow, so go through the shorter one.
    if (found->second.size() <= edges.size()) {
      for (const std::uint32_t writer : found->second) add_from(writer);
    } else {
      for (std::size_t i = 0; i < edges.size(); i++)
        if (i == 0 || edges[i].task != edges[i - 1].task) add_from(edges[i].task);
    }
  }
}

/// A file may pass over tasks between its writer and its reader. Then it becomes a dependency of its own, which keeps
/// `order` valid. Requires the dependencies of each node to be sorted by task.
void WorkflowGraph::add_distant_writers(const std::vector<std::uint32_t>& order, const FileWriters& writers) {
  std::vector<std::size_t> positions(nodes_.size());
  for (std::size_t i = 0; i < order.size(); i++) positions[order[i]] = i;

  std::size_t lost = 0;
  std::string example;
  for (const std::uint32_t node : order) {
    std::map<std::uint32_t, std::uint64_t> added;
    std::vector<WorkflowDependency>& edges = incoming_[node];
    for (const std::string& file : nodes_[node].inputs) {
      const auto found = writers.find(file);
      if (found == writers.end()) continue;
      const std::vector<std::uint32_t>& all = found->second;

      const auto is_parent = [&](std::uint32_t writer) {
        return std::ranges::binary_search(edges, writer, {}, &WorkflowDependency::task);
      };
      const auto writes = [&](const WorkflowDependency& edge) { return nodes_[edge.task].outputs.contains(file); };
      if (all.size() <= edges.size() ? std::ranges::any_of(all, is_parent) : std::ranges::any_of(edges, writes))
        continue;

      const std::uint32_t writer = all.front();
      const std::uint64_t bytes = nodes_[writer].outputs.at(file);
      const bool updates = nodes_[node].outputs.contains(file);
      if (bytes == 0 || writer == node || (updates && nodes_[writer].inputs.contains(file))) continue;
      if ((all.size() == 1 || (all.size() == 2 && updates)) && positions[writer] < positions[node])
        add_saturating(added[writer], bytes);
      else if (lost++ == 0)
        example = fmt::format("`{}` of `{}`", cut_off(file, 100), cut_off(nodes_[node].task.id, 100));
    }

    count_dependencies(added.size());
    for (const auto& [writer, bytes] : added) edges.push_back({writer, bytes});
  }

  if (lost > 0)
    warn(
        fmt::format("{} input files, such as {}, are not transferred: they have several writers or a later one, and "
                    "none is a parent of their reader",
                    lost, example));
}

void WorkflowGraph::reads(const std::string& attribute, const char* read_as, std::string_view unit) {
  if (read_.insert(attribute).second) report_.columns.push_back({attribute, read_as, std::string(unit)});
}

void WorkflowGraph::ignores(const std::string& attribute, bool quantity) {
  constexpr std::size_t kIgnoredMax = 1000;
  if (ignored_.size() < kIgnoredMax) ignored_[attribute] |= quantity;
}

void WorkflowGraph::note_ignored_attributes() {
  std::vector<std::string> names;
  for (const auto& [name, quantity] : ignored_) {
    if (read_.contains(name) || name == "id" || name == "name" || name == "label") continue;
    report_.unused.push_back(name);
    if (quantity && name != "level" && !title_has(name, {"version"})) names.push_back(name);
  }
  if (!names.empty()) report_.notes.push_back("attributes with values are not read: " + listed_names(names));
}

std::vector<std::uint32_t> WorkflowGraph::topological_order() const {
  std::vector<std::vector<std::uint32_t>> outgoing(nodes_.size());
  std::vector<std::size_t> waiting(nodes_.size());
  // Connectors go first, so that their place in the file does not affect the order of the tasks.
  using Key = std::pair<bool, std::uint32_t>;
  std::priority_queue<Key, std::vector<Key>, std::greater<>> ready;
  for (std::uint32_t node = 0; node < nodes_.size(); node++) {
    for (const WorkflowDependency& edge : incoming_[node]) outgoing[edge.task].push_back(node);
    waiting[node] = incoming_[node].size();
    if (waiting[node] == 0) ready.emplace(!nodes_[node].connector, node);
  }

  std::vector<std::uint32_t> order;
  while (!ready.empty()) {
    order.push_back(ready.top().second);
    ready.pop();
    for (const std::uint32_t node : outgoing[order.back()])
      if (--waiting[node] == 0) ready.emplace(!nodes_[node].connector, node);
  }

  if (order.size() < nodes_.size()) report_cycle(waiting);
  return order;
}

/// Every node that is still waiting has a waiting predecessor, so following them leads into a cycle.
void WorkflowGraph::report_cycle(const std::vector<std::size_t>& waiting) const {
  std::vector<std::uint32_t> path;
  std::vector<bool> visited(nodes_.size());
  std::uint32_t node = 0;
  while (waiting[node] == 0) node++;
  while (!visited[node]) {
    visited[node] = true;
    path.push_back(node);
    const std::vector<WorkflowDependency>& edges = incoming_[node];
    node = std::find_if(edges.begin(), edges.end(), [&](const WorkflowDependency& edge) {
             return waiting[edge.task] > 0;
           })->task;
  }

  std::string names = fmt::format("`{}`", nodes_[node].task.id);
  for (auto next = path.rbegin(); next == path.rbegin() || next[-1] != node; ++next)
    names += fmt::format(" -> `{}`", nodes_[*next].task.id);
  source_.fail(nodes_[node].at, nodes_[node].task.id, "the tasks form a cycle: " + names);
}

/// Returns the data that reaches the node, sorted by task. Data that arrives by several paths counts once.
std::vector<WorkflowGraph::Flow> WorkflowGraph::flows_into(std::uint32_t node,
                                                           const std::vector<std::uint32_t>& positions,
                                                           const std::vector<std::vector<Flow>>& flows) {
  std::vector<Flow> found;
  for (const WorkflowDependency& edge : incoming_[node]) {
    if (!nodes_[edge.task].connector) {
      found.push_back({positions[edge.task], edges_numbered_++, edge.bytes});
      continue;
    }
    const std::vector<Flow>& passed = flows[edge.task];
    if (!passed.empty()) count_dependencies(passed.size() - 1);
    // A size behind a connector counts only if there is none before it. Its producers then share it equally.
    const bool sized = std::any_of(passed.begin(), passed.end(), [](const Flow& flow) { return flow.bytes > 0; });
    for (const Flow& flow : passed)
      found.push_back({flow.task, flow.edge, sized ? flow.bytes : edge.bytes / passed.size()});
  }

  std::sort(found.begin(), found.end(), [](const Flow& a, const Flow& b) {
    return std::tie(a.task, a.edge, b.bytes) < std::tie(b.task, b.edge, a.bytes);  // the largest size first
  });
  found.erase(std::unique(found.begin(), found.end(), [](const Flow& a, const Flow& b) { return a.edge == b.edge; }),
              found.end());
  return found;
}

Workflow WorkflowGraph::finish() {
  if (tasks_ == 0) throw WorkflowError("the workflow has no tasks");

  FileWriters writers;  // for each file, first the nodes that only write it, then those that also read it
  for (const bool updates : {false, true})
    for (std::uint32_t node = 0; node < nodes_.size(); node++)
      for (const auto& [file, bytes] : nodes_[node].outputs)
        if (nodes_[node].inputs.contains(file) == updates) writers[file].push_back(node);

  if (dependencies_ == 0) infer_dependencies(writers);
  for (std::uint32_t node = 0; node < nodes_.size(); node++) add_file_sizes(node, writers);
  const std::vector<std::uint32_t> order = topological_order();
  add_distant_writers(order, writers);
  note_ignored_attributes();

  Workflow workflow{{}, std::move(report_)};
  std::vector<std::uint32_t> positions(nodes_.size());  // the position of each node among the tasks
  std::vector<std::uint32_t> file_order;                // the node of each task
  std::vector<std::vector<Flow>> flows(nodes_.size());
  for (const std::uint32_t node : order) {
    std::vector<Flow> incoming = flows_into(node, positions, flows);
    if (nodes_[node].connector) {
      flows[node] = std::move(incoming);
      continue;
    }

    WorkflowTask& task = nodes_[node].task;
    for (const Flow& flow : incoming) {
      if (task.after.empty() || task.after.back().task != flow.task) task.after.push_back({flow.task});
      add_saturating(task.after.back().bytes, flow.bytes);
      std::uint64_t& produced = workflow.tasks[flow.task].output_bytes;
      produced = std::max(produced, task.after.back().bytes);
    }

    // Dependencies are listed in the order of the file. Fingerprints depend on it.
    std::sort(task.after.begin(), task.after.end(), [&](const WorkflowDependency& a, const WorkflowDependency& b) {
      return file_order[a.task] < file_order[b.task];
    });
    positions[node] = static_cast<std::uint32_t>(workflow.tasks.size());
    file_order.push_back(node);
    workflow.tasks.push_back(std::move(task));
  }

  make_names_unique(workflow.tasks);
  return workflow;
}

}  // namespace conclave
