// The stages and ends of jobs, their tasks, auctioned tasks and the tasks of bundles (ledgers/work_stages.hpp).
//
// A job needs the accepted execution that ended last. An execution needs the same task's earlier attempt, or else the
// last result of the tasks before it. A task that was sold has the stages of its sale within its execution.

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "observers/ledgers/served_work.hpp"
#include "observers/outcomes/stages/sale_stage_log.hpp"
#include "words/auction/bundle_stream.hpp"
#include "words/auction/events.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/job_graph.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

namespace {

constexpr std::string_view kStagedJobTasks = "job_tasks";

/// The events of one job's tasks. A position is an index into all of them, so it orders them.
class JobMarks {
 public:
  enum class Kind : std::uint8_t { started, preempted, resumed, finished, settled };
  struct Mark {
    EventPlace event;
    Kind kind;
    std::uint32_t task;
    AgentId worker;
    std::optional<std::uint64_t> sale{};   ///< The worker's auctioned task that has finished it.
    std::optional<std::size_t> enabler{};  ///< The result of enabler_of(), once it is known.
    bool is_memory_bound = false;          ///< A start has this from its event.
  };
  static constexpr std::size_t kNone = SIZE_MAX;

  void set_graph(std::shared_ptr<const JobGraph> graph) { graph_ = std::move(graph); }
  void add(const Mark& mark) {
    by_task_[mark.task].push_back(marks_.size());
    marks_.push_back(mark);
  }
  const Mark& operator[](std::size_t position) const { return marks_[position]; }

  /// Returns the task's last mark before a position that passes the test, or kNone.
  template <class Test>
  std::size_t last_before(std::uint64_t task, std::size_t position, const Test& test) const {
    const auto known = by_task_.find(task);
    if (known == by_task_.end()) return kNone;
    for (auto each = known->second.rbegin(); each != known->second.rend(); ++each)
      if (*each < position && test(marks_[*each])) return *each;
    return kNone;
  }

  /// Returns the end of the execution that a root had last accepted for the task by this time.
  std::size_t accepted_end(std::uint64_t task, Time time) const {
    const std::size_t settled = last_before(
        task, kNone, [&](const Mark& mark) { return mark.kind == Kind::settled && mark.event.time <= time; });
    if (settled == kNone) return kNone;
    return last_before(task, settled, [&](const Mark& mark) {
      return mark.kind == Kind::finished && mark.worker == marks_[settled].worker;
    });
  }

  std::size_t last_accepted_end(Time time) const {
    std::size_t last = kNone;
    for (const auto& [task, positions] : by_task_) last = later(last, accepted_end(task, time));
    return last;
  }

  /// Returns the last earlier start of the same task, or the last end of a task that it needs, whichever is later.
  std::size_t enabler_of(std::size_t start) {
    Mark& own = marks_[start];
    if (own.enabler) return *own.enabler;

    std::size_t last = last_before(own.task, start, [](const Mark& mark) { return mark.kind == Kind::started; });
    const auto consider = [&](std::uint32_t task) {
      last = later(last, last_before(task, start, [](const Mark& mark) { return mark.kind == Kind::finished; }));
    };
    if (graph_ && own.task < graph_->tasks.size()) {
      const JobGraph::Task& task = graph_->tasks[own.task];
      std::ranges::for_each(task.after, consider);
      if (task.creator) consider(*task.creator);
    }
    own.enabler = last;
    return last;
  }

 private:
  static std::size_t later(std::size_t a, std::size_t b) { return a == kNone || (b != kNone && b > a) ? b : a; }

  std::shared_ptr<const JobGraph> graph_;
  std::vector<Mark> marks_;
  std::map<std::uint64_t, std::vector<std::size_t>> by_task_;
};

class TaskStages final : public StageTracker {
 public:
  explicit TaskStages(const Roster&) {}

  bool reads_record(const RecordType& type) const override {
    return SaleStageLog::reads_record(type) ||
           is_kind_among<JobSubmitted, JobStarted, TaskSettled, JobFinished, JobAccepted>(type) ||
           is_kind_among<TaskStarted, TaskPreempted, TaskResumed, TaskFinished>(type);
  }

  void observe(const Event& event) override {
    using Kind = JobMarks::Kind;
    const Record& record = *event.record;
    if (const auto* submitted = record.as<JobSubmitted>()) {
      jobs_[submitted->job].set_graph(submitted->graph);
    } else if (const auto* job = record.as<JobStarted>()) {
      first_starts_.try_emplace(job->job, event);
    } else if (const auto* started = record.as<TaskStarted>()) {
      jobs_[started->job].add({event, Kind::started, started->task, event.agent, {}, {}, started->is_memory_bound});
    } else if (const auto* preempted = record.as<TaskPreempted>()) {
      jobs_[preempted->job].add({event, Kind::preempted, preempted->task, event.agent});
    } else if (const auto* resumed = record.as<TaskResumed>()) {
      jobs_[resumed->job].add({event, Kind::resumed, resumed->task, event.agent});
    } else if (const auto* finished = record.as<TaskFinished>()) {
      jobs_[finished->job].add(
          {event, Kind::finished, finished->task, event.agent, sales_.closed_at(event.agent, event.time)});
    } else if (const auto* settled = record.as<TaskSettled>()) {
      jobs_[settled->job].add({event, Kind::settled, settled->task, settled->worker});

      // A job's id has its owner in the upper half.
      const AgentId owner{static_cast<std::uint32_t>(settled->job >> 32)};
      task_ends_.add(event, owner, settled->job & UINT32_MAX, settled->worker);
    } else if (const auto* done = record.as<JobFinished>()) {
      first_finishes_.try_emplace(done->job, event.time);
    } else if (const auto* accepted = record.as<JobAccepted>()) {
      // The owner's acceptance also ends the tasks that no honest root has settled.
      job_ends_.add(event, event.agent, accepted->job & UINT32_MAX);
      task_ends_.add(event, event.agent, accepted->job & UINT32_MAX);
    } else {
      sales_.observe(event);
      if (const auto* closed = record.as<TaskClosed>()) sale_ends_.add(event, event.agent, closed->task);
    }
  }

  WorkEnds* ends_of(std::string_view kind) override {
    if (kind == kAuctionedWork) return &sale_ends_;
    if (kind == kJobsWork) return &job_ends_;
    return kind == kStagedJobTasks ? &task_ends_ : nullptr;
  }

  bool covers(std::string_view kind) const override {
    return kind == kAuctionedWork ? !sales_.empty() : (kind == kJobsWork || kind == kStagedJobTasks) && !jobs_.empty();
  }

  void list(std::string_view kind, const StagedUnit& unit, EventSteps&, std::vector<UnitStage>& stages) override {
    if (kind == kAuctionedWork) {
      sales_.list(unit.owner, unit.number, unit.ended, stages);
      stages.push_back({{}, kBeforeCall});
      return;
    }

    // A job's id has its owner in the upper half.
    const std::uint64_t id = std::uint64_t{index(unit.owner)} << 32 | unit.number;
    if (const auto done = first_finishes_.find(id); done != first_finishes_.end())
      stages.push_back(milestone_at(done->second, after_job_));

    std::string_view before_first = before_task_;
    if (const auto known = jobs_.find(id); known != jobs_.end()) {
      JobMarks& job = known->second;
      before_first = add_chain(
          job, kind == kJobsWork ? job.last_accepted_end(unit.ended) : job.accepted_end(unit.part, unit.ended),
          kind == kJobsWork ? during_task_ : "its result to reach the root", stages);
    }
    if (const auto started = first_starts_.find(id); started != first_starts_.end())
      stages.push_back({started->second, before_first});
    stages.push_back({{}, before_job_});
  }

 private:
  static constexpr std::string_view kBeforeCall = "its turn to be offered to the bidders";

  /// Returns what the first task of the chain has waited for.
  std::string_view add_chain(JobMarks& job, std::size_t position, std::string_view after_last,
                             std::vector<UnitStage>& stages) const {
    std::string_view before_start = before_task_;
    for (std::string_view after_end = after_last; position != JobMarks::kNone; after_end = before_start) {
      const JobMarks::Mark& mark = job[position];
      if (mark.kind == JobMarks::Kind::started) {
        stages.push_back({mark.event, "another attempt at a task", UnitStage::Role::attempt, mark.worker});
      } else {
        stages.push_back({mark.event, after_end});
        position = add_execution(job, position, stages);
      }
      if (position == JobMarks::kNone) break;

      before_start = job[position].is_memory_bound ? "a worker with free memory" : before_task_;
      position = job.enabler_of(position);
    }
    return before_start;
  }

  /// Adds the stages of the execution that ends at this position, and returns the position of its start.
  std::size_t add_execution(const JobMarks& job, std::size_t position, std::vector<UnitStage>& stages) const {
    using Kind = JobMarks::Kind;
    const JobMarks::Mark& end = job[position];
    if (end.sale) sales_.list(end.worker, *end.sale, end.event.time, stages);

    const auto is_of_execution = [&](const JobMarks::Mark& mark) {
      return mark.worker == end.worker && mark.kind != Kind::settled && mark.kind != Kind::finished;
    };
    while ((position = job.last_before(end.task, position, is_of_execution)) != JobMarks::kNone) {
      const JobMarks::Mark& mark = job[position];
      if (mark.kind == Kind::preempted) {
        stages.push_back({mark.event, "tasks of a higher priority"});
      } else if (end.sale) {
        stages.push_back({mark.event, kBeforeCall});
      } else {
        stages.push_back({mark.event, during_task_, UnitStage::Role::execution});
      }
      if (mark.kind == Kind::started) break;
    }
    return position;
  }

  const std::string_view before_job_ = waits_after("hierarchy", JobSubmitted::kName);
  const std::string_view before_task_ = waits_after("hierarchy", JobStarted::kName);
  const std::string_view during_task_ = waits_after("hierarchy", TaskStarted::kName);
  const std::string_view after_job_ = waits_after("hierarchy", JobFinished::kName);
  SaleStageLog sales_;
  std::map<std::uint64_t, JobMarks> jobs_;
  std::map<std::uint64_t, EventPlace> first_starts_;
  std::map<std::uint64_t, Time> first_finishes_;
  WorkEnds sale_ends_, job_ends_, task_ends_;
};

/// The stages of a bundle's task are the last win and the start of the agent that has executed it.
class BundleStages final : public StageTracker {
 public:
  explicit BundleStages(const Roster&) {}

  bool reads_record(const RecordType& type) const override {
    return is_kind_among<BundleAgreed, BundleTaskWon, TaskBegun, TaskLeft>(type);
  }

  void observe(const Event& event) override {
    if (const auto* agreed = event.record->as<BundleAgreed>()) {
      for (const std::uint64_t task : agreed->tasks) holdings_[{event.agent, task}].won = event;
    } else if (const auto* won = event.record->as<BundleTaskWon>()) {
      holdings_[{event.agent, won->task}].won = event;
    } else if (const auto* left = event.record->as<TaskLeft>()) {
      if (left->auctioneer == kNobody && left->executed) ends_.add(event, kNobody, left->task, event.agent);
    } else if (const auto* begun = event.record->as<TaskBegun>(); begun->auctioneer == kNobody) {
      holdings_[{event.agent, begun->task}].begun = event;
    }
  }

  WorkEnds* ends_of(std::string_view kind) override { return kind == kBundleWork ? &ends_ : nullptr; }
  bool covers(std::string_view kind) const override { return kind == kBundleWork && !holdings_.empty(); }

  void list(std::string_view, const StagedUnit& unit, EventSteps&, std::vector<UnitStage>& stages) override {
    if (const auto known = holdings_.find({unit.peer, unit.number}); known != holdings_.end()) {
      const auto& [won, begun] = known->second;
      if (begun.agent != kNobody) stages.push_back({begun, "its holder's result", UnitStage::Role::execution});
      if (won.agent != kNobody) stages.push_back({won, "its turn on its holder's route"});
    }
    stages.push_back({{}, before_win_});
  }

 private:
  struct Holding {
    EventPlace won;
    EventPlace begun;
  };

  const std::string_view before_win_ = waits_after("auction", BundlesBegun::kName);
  std::map<std::pair<AgentId, std::uint64_t>, Holding> holdings_;  ///< The key is the agent and the task.
  WorkEnds ends_;
};

const bool registered = add_stage_tracker<TaskStages>() && add_stage_tracker<BundleStages>();

}  // namespace

}  // namespace conclave
