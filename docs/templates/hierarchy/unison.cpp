// Unison: the first member of the group is the foreman, which assigns the tasks of a job to idle workers.
//
//   owner       foreman      workers
//     |---job----->|            |
//     |            |---order--->|    a task whose predecessors are complete
//     |            |<--result---|    after the worker's host has computed it
//     |<--report---|            |    when all tasks are complete
//
// Each task is counted exactly once: a worker has one task at a time, and only the first result for that task counts.
//
// Failed workers and a failed foreman are not replaced, and nothing is retransmitted. To tolerate message loss, add a
// layer: `stack: [exactly_once, unison]`. Skills are ignored, and data between tasks is not transferred.

#include <algorithm>
#include <map>
#include <set>

#include "core/catalog.hpp"
#include "core/promises.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace unison_hierarchy {

using namespace conclave;

struct UnisonOrder : RecordOf<UnisonOrder> {
  static constexpr std::string_view kName = "unison_order";
  TaskName task;
  std::uint64_t flops = 0;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("flops", self.flops);
  }
};

struct UnisonResult : RecordOf<UnisonResult> {
  static constexpr std::string_view kName = "unison_result";
  TaskName task;
  std::uint64_t value = 0;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("value", self.value);
  }
};

class Unison final : public Protocol {
 public:
  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input,
        [&](const Start&) {
          for (const AgentId each : view.peers)
            if (each != view.self) idle_.insert(each);
        },
        [&](const Message& message) {
          if (message.body->as<HierarchyJob>() && view.self == view.peers.first)
            return on_job(view, message.from, std::static_pointer_cast<const HierarchyJob>(message.body), out);
          if (const auto* result = message.body->as<UnisonResult>()) return on_result(view, message.from, *result, out);
          const auto* order = message.body->as<UnisonOrder>();
          if (order && message.from == view.peers.first) on_order(view, *order, out);
        },
        [&](const WorkFinished& work) { on_work(view, work, out); });
  }

 private:
  struct Job {
    HierarchyJobPtr wanted;
    AgentId owner = kNobody;
    Time since{};
    std::set<std::uint32_t> done;
    std::uint64_t sum = 0;  ///< sum of the results, which the owner verifies
  };

  // The foreman.

  void on_job(const View& view, AgentId owner, const HierarchyJobPtr& wanted, Outbox& out) {
    if (const auto report = reports_.find(wanted->job); report != reports_.end())
      return out.send(owner, report->second);
    if (!jobs_.try_emplace(wanted->job, Job{.wanted = wanted, .owner = owner, .since = view.now}).second) return;
    out.emit(JobStarted{.epoch = kEpoch, .job = wanted->job});
    for (std::uint32_t task = 0; task < wanted->tasks.size(); task++)
      if (wanted->tasks[task].after.empty()) ready_.insert({wanted->job, task});
    give_out(out);
  }

  void give_out(Outbox& out) {
    while (!ready_.empty() && !idle_.empty()) {
      const TaskName task = ready_.extract(ready_.begin()).value();
      const AgentId worker = idle_.extract(idle_.begin()).value();
      busy_[worker] = task;
      out.send(worker,
               share(UnisonOrder{.task = task, .flops = jobs_.at(task.job).wanted->tasks[task.task].actual_flops}));
    }
  }

  void on_result(const View& view, AgentId worker, const UnisonResult& result, Outbox& out) {
    const auto task = busy_.find(worker);
    if (task == busy_.end() || task->second != result.task) return;
    busy_.erase(task);
    idle_.insert(worker);
    Job& job = jobs_.at(result.task.job);
    job.done.insert(result.task.task);
    job.sum += result.value;
    out.emit(TaskSettled{.epoch = kEpoch,
                         .job = result.task.job,
                         .task = result.task.task,
                         .completed = true,
                         .worker = worker,
                         .reason = {}});
    release(job, result.task.task);
    if (job.done.size() == job.wanted->tasks.size()) finish(view, job, out);
    give_out(out);
  }

  /// Tasks whose last missing predecessor is this one become ready.
  void release(const Job& job, std::uint32_t done) {
    const auto is_done = [&](std::uint32_t task) { return job.done.contains(task); };
    for (std::uint32_t task = done + 1; task < job.wanted->tasks.size(); task++) {
      const std::vector<std::uint32_t>& after = job.wanted->tasks[task].after;
      const bool waited = std::find(after.begin(), after.end(), done) != after.end();
      if (waited && std::all_of(after.begin(), after.end(), is_done)) ready_.insert({job.wanted->job, task});
    }
  }

  void finish(const View& view, const Job& job, Outbox& out) {
    const std::uint64_t name = job.wanted->job;
    out.emit(JobFinished{
        .epoch = kEpoch, .job = name, .completed = job.done.size(), .failed = 0, .makespan = view.now - job.since});
    const auto report = share(HierarchyReport{.epoch = kEpoch, .job = name, .failed = {}, .sum = job.sum});
    out.send(job.owner, report);
    reports_[name] = report;
    jobs_.erase(name);
  }

  // A worker.

  void on_order(const View& view, const UnisonOrder& order, Outbox& out) {
    out.emit(TaskStarted{
        .epoch = kEpoch, .job = order.task.job, .task = order.task.task, .manager = view.peers.first, .task_name = {}});
    out.compute({.name = order.task.task, .id = order.task.job}, order.flops);
  }

  void on_work(const View& view, const WorkFinished& work, Outbox& out) {
    const TaskName task{work.key.id, work.key.name};
    if (work.completed) out.send(view.peers.first, share(UnisonResult{.task = task, .value = true_value(task)}));
  }

  static constexpr Epoch kEpoch{.term = 1, .revision = 0};  ///< the foreman never changes

  std::map<std::uint64_t, Job> jobs_;           ///< unfinished jobs
  std::map<std::uint64_t, ReportPtr> reports_;  ///< reports of finished jobs, in case an owner asks again
  std::set<TaskName> ready_;
  std::set<AgentId> idle_;
  std::map<AgentId, TaskName> busy_;
};

const bool registered = ProtocolCatalog::add<Unison>(
    {.name = "unison", .family = "hierarchy", .summary = "a foreman assigns tasks to idle workers", .uses_host = true});

// Every scenario runs these checks, unless it declines them.
const bool promised = declare_promises("unison", {.checks = "completion"});

}  // namespace unison_hierarchy
