#include "protocols/hierarchy/root/expected_tasks.hpp"

#include <algorithm>
#include <cstddef>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// The limit on the edges that stand for the waits for descendants. Beyond it, a task waits only for the last ones.
constexpr std::size_t kDescendantEdgesMax = 1'000'000;

const JobTask& task_of_script(const HierarchyJob& job, std::size_t number) {
  return number < job.tasks.size() ? job.tasks[number] : job.later[number - job.tasks.size()];
}

/// Visits the script in preorder: each task is followed by all that descends from it. So the descendants of a task are
/// neighbours in the graph, and precede its successors.
class ScriptGraph {
 public:
  ScriptGraph(const HierarchyJob& job, std::vector<JobTask>& graph)
      : job_(job), graph_(graph), entries_(job.tasks.size() + job.later.size()), preorder_(entries_.size()) {
    std::size_t edges = 1;
    for (std::size_t number = entries_.size(); number-- > 0;) {
      edges += task_of_script(job, number).after.size();
      if (const std::uint32_t creator = creator_of(number); creator != kNoTask)
        entries_[creator].family_size += entries_[number].family_size;
    }
    descendants_most_ = std::max<std::size_t>(1, kDescendantEdgesMax / edges);

    std::vector<std::uint32_t> next_turn(entries_.size());  // the turn of each task's next child
    for (std::uint32_t number = 0, next_written = 0; number < entries_.size(); number++) {
      Entry& own = entries_[number];
      std::uint32_t& next = creator_of(number) == kNoTask ? next_written : next_turn[creator_of(number)];
      own.turn = next;
      next += own.family_size;
      next_turn[number] = own.turn + 1;
      preorder_[own.turn] = number;
      const std::uint32_t previous = details_of(task_of_script(job, number)).previous;
      own.first_attempt = previous == kNoTask ? number : entries_[previous].first_attempt;
    }
  }

  std::vector<std::uint32_t> append_all(const std::function<bool(std::uint32_t)>& is_wanted) {
    std::vector<std::uint32_t> numbers;
    for (const std::uint32_t number : preorder_) {
      sizes_at_turn_.push_back(static_cast<std::uint32_t>(graph_.size()));
      if (creator_of(number) != kNoTask) entries_[number].nearest = entries_[creator_of(number)].nearest;
      if (!is_wanted(number)) continue;
      append(number);
      numbers.push_back(number);
    }
    return numbers;
  }

 private:
  struct Entry {
    /// The number of the task's descendants, plus 1.
    std::uint32_t family_size = 1;
    /// The task's index in `preorder_`.
    std::uint32_t turn = 0;
    std::uint32_t first_attempt = 0;
    /// The task's position in the graph, or kNoTask.
    std::uint32_t position = kNoTask;
    /// The position of the task, or of its nearest ancestor in the graph.
    std::uint32_t nearest = kNoTask;
    /// For a first attempt, the position of the last attempt.
    std::uint32_t last_attempt = kNoTask;
  };

  std::uint32_t creator_of(std::size_t number) const { return details_of(task_of_script(job_, number)).creator; }
  std::uint32_t position_of(std::uint32_t number) const {
    return number == kNoTask ? kNoTask : entries_[number].position;
  }

  void append(std::uint32_t number) {
    const JobTask& source = task_of_script(job_, number);
    Entry& own = entries_[number];
    JobTask task = source;

    const bool is_review = details_of(task).origin == TaskOrigin::review;
    for (std::uint32_t& before : task.after)
      before = is_review ? position_of(before) : entries_[entries_[before].first_attempt].last_attempt;
    if (std::erase(task.after, kNoTask) > 0) task.takes.clear();
    if (!job_.later.empty()) add_waits(task, source, own.nearest);
    if (task.details) {
      task.details->creator = position_of(task.details->creator);
      task.details->previous = position_of(task.details->previous);
    }

    if (!leaves_.empty() && leaves_.back() == own.nearest) leaves_.pop_back();
    own.position = own.nearest = static_cast<std::uint32_t>(graph_.size());
    entries_[own.first_attempt].last_attempt = own.position;
    leaves_.push_back(own.position);
    graph_.push_back(std::move(task));
  }

  /// As in TaskLedger, a task waits for the descendants of those predecessors that have the same creator.
  void add_waits(JobTask& task, const JobTask& source, std::uint32_t ancestor) const {
    std::vector<std::uint32_t> waits, inputs = task.after;
    if (ancestor != kNoTask) waits.push_back(ancestor);
    for (const std::uint32_t before : source.after) {
      if (creator_of(before) != details_of(source).creator) continue;
      const Entry& family = entries_[before];
      CONCLAVE_ASSERT(family.turn + family.family_size < sizes_at_turn_.size());
      const auto first = std::ranges::lower_bound(leaves_, sizes_at_turn_[family.turn]);
      const auto end = std::ranges::lower_bound(leaves_, sizes_at_turn_[family.turn + family.family_size]);
      waits.insert(waits.end(), end - std::min(end - first, static_cast<std::ptrdiff_t>(descendants_most_)), end);
    }

    std::ranges::sort(inputs);
    std::erase_if(waits, [&](std::uint32_t wait) { return std::ranges::binary_search(inputs, wait); });
    if (waits.empty()) return;

    if (task.takes.empty())
      for (const std::uint32_t before : task.after) task.takes.push_back(graph_[before].bytes);
    task.after.insert(task.after.end(), waits.begin(), waits.end());
    task.takes.resize(task.after.size());
  }

  const HierarchyJob& job_;
  std::vector<JobTask>& graph_;
  /// The entries are indexed by the script's numbers.
  std::vector<Entry> entries_;
  std::vector<std::uint32_t> preorder_;
  /// The size of the graph when each visited task had its turn.
  std::vector<std::uint32_t> sizes_at_turn_;
  /// The positions of the job's tasks that have no descendant in the graph, in ascending order.
  std::vector<std::uint32_t> leaves_;
  std::size_t descendants_most_ = 1;
};

}  // namespace

std::vector<bool> contingent_tasks(const HierarchyJob& job, const TaskLedger* ledger) {
  std::vector<bool> is_contingent(job.tasks.size() + job.later.size());
  for (auto number = static_cast<std::uint32_t>(job.tasks.size()); number < is_contingent.size(); number++) {
    const TaskDetails& own = details_of(task_of_script(job, number));
    // The script gives a task's children to its last possible attempt, but any accepted attempt creates them.
    if (own.origin == TaskOrigin::created || (ledger && ledger->exists(number))) continue;
    const AttemptEnd end = details_of(task_of_script(job, own.creator)).end;
    const bool is_certain =
        own.origin == TaskOrigin::review || end == AttemptEnd::failed || end == AttemptEnd::rejected;
    is_contingent[number] = is_contingent[own.creator] || !is_certain;
  }
  return is_contingent;
}

std::vector<std::uint32_t> append_expected_tasks(const HierarchyJob& job, const TaskLedger* ledger,
                                                 const std::function<bool(std::uint32_t)>& is_wanted,
                                                 std::vector<JobTask>& graph) {
  const std::vector<bool> is_contingent = contingent_tasks(job, ledger);
  const auto is_expected = [&](std::uint32_t number) { return !is_contingent[number] && is_wanted(number); };
  return ScriptGraph(job, graph).append_all(is_expected);
}

ExpectedJob::ExpectedJob(const HierarchyJob& script) {
  const auto every_task = [](std::uint32_t) { return true; };
  job.job = script.job;
  numbers = append_expected_tasks(script, nullptr, every_task, job.tasks);
}

std::vector<std::uint32_t> ExpectedJob::renumbered(const std::vector<std::uint32_t>& tasks) const {
  std::vector<std::uint32_t> positions(tasks.size()), result = reordered(tasks, kNoTask);
  for (std::uint32_t position = 0; position < numbers.size(); position++)
    if (numbers[position] < positions.size()) positions[numbers[position]] = position;
  for (std::uint32_t& task : result)
    if (task != kNoTask) task = positions[task];
  return result;
}

}  // namespace conclave
