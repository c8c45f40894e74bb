#include "protocols/hierarchy/job_script.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <deque>
#include <map>
#include <memory>
#include <set>

#include "core/user_error.hpp"
#include "words/hierarchy/job_graph.hpp"

namespace conclave {

namespace {

constexpr std::uint64_t kCreatedByDefault = 10'000, kCreatedPerWrittenTask = 10;

/// Sub-streams of an attempt.
enum AttemptDraw : std::uint64_t { kDrawUncertainty, kDrawVariation, kDrawFailure, kDrawReview, kDrawModel };
/// Sub-streams of a task. The sub-stream of an attempt has the attempt's number.
constexpr std::uint64_t kDrawCreations = 0, kDrawChildren = UINT32_MAX;

/// The properties that tasks of one sort have in common.
struct TaskSort {
  std::string type;
  JobTask task;  ///< It has no predecessors.
  TaskRules rules;
  std::optional<ComputeSpeed> actual_work;
  std::shared_ptr<const CallPlan> calls{};
  std::shared_ptr<const CallPlan> review_calls{};
};
using TaskSortPtr = std::shared_ptr<const TaskSort>;

std::uint64_t bounded_flops(double flops) {
  return static_cast<std::uint64_t>(std::clamp(std::round(flops), 1.0, static_cast<double>(kTaskFlopsMax)));
}

TaskSortPtr with_tokens(TaskSort sort, const RecordedTokens& tokens) {
  CallPlan plan = *sort.calls;
  plan.input_tokens = TokenCount::fixed(tokens.input);
  plan.output_tokens = TokenCount::fixed(tokens.output);
  plan.cached_tokens = std::max<std::uint64_t>(plan.cached_tokens, tokens.cached);
  sort.calls = std::make_shared<const CallPlan>(std::move(plan));
  return std::make_shared<const TaskSort>(std::move(sort));
}

class ScriptWriter {
 public:
  ScriptWriter(std::uint64_t id, const JobSection& section, const Roster& roster, JobModel* model,
               const JobRequest& request)
      : id_(id), request_(request), section_(section), model_(model) {
    if (section.calls) job_calls_ = std::make_shared<const CallPlan>(*section.calls);
    for (const std::string& name : section.workers) columns_.push_back(roster.agent_called(name).value_or(kNobody));
    TaskRules defaults = section;
    defaults.creates.reset();
    for (const TaskTypeSection& type : section.types)
      types_[type.name] = sort_of(type.name, task_of(type), &type, type.over(defaults));
  }

  /// Tasks are taken breadth first, so the limit cuts a runaway job off at its deepest level.
  HierarchyJob write(const std::vector<JobTask>& written, const Stream& draws) {
    tasks_end_ = written.size() + creation_limit(section_, written.size());
    script_end_ = written.size() + kCreatedMax;

    for (std::uint32_t number = 0; number < written.size(); number++) {
      const TaskSection* own = section_.graph.empty() ? nullptr : &section_.graph[number];
      TaskSortPtr sort = sort_of({}, written[number], own, own ? own->over(section_) : TaskRules(section_));
      if (number == 0 && request_.tokens && sort->calls) sort = with_tokens(*sort, *request_.tokens);
      tasks_.push_back(written[number]);
      tasks_.back().details = sort->task.details;
      pending_.push_back({number, sort, draws.child(number), 0, number});
    }

    for (; !pending_.empty(); pending_.pop_front()) play_attempts(pending_.front());
    for (JobTask& task : tasks_)
      if (task.details == TaskDetails()) task.details.reset();

    HierarchyJob job;
    job.job = id_;
    const auto later = tasks_.begin() + static_cast<std::ptrdiff_t>(written.size());
    job.tasks.assign(std::make_move_iterator(tasks_.begin()), std::make_move_iterator(later));
    job.later.assign(std::make_move_iterator(later), std::make_move_iterator(tasks_.end()));
    return job;
  }

 private:
  struct Pending {
    std::uint32_t first;
    TaskSortPtr sort;
    Stream draws;
    std::uint32_t depth;
    std::uint64_t part;  ///< The part of the task's key that follows from its ancestry.
  };
  struct Child {
    CreatedTask task;
    std::uint64_t key;  ///< The key of the child's random stream, which is unique among its siblings.
  };

  TaskSortPtr sort_of(std::string type, JobTask task, const TaskSection* own, TaskRules rules) const {
    task.after.clear();
    task.takes.clear();

    TaskDetails& details = task.details.emplace();
    details.priority = rules.priority.value_or(0);
    details.time_slice = rules.time_slice.value_or(Duration());
    details.cores = rules.cores.value_or(1);
    details.memory = rules.memory ? rules.memory->bytes : 0;
    for (std::size_t i = 0; own && own->times && i < own->times->size(); i++)
      details.times.push_back({columns_[i], (*own->times)[i]});
    std::ranges::sort(details.times, {}, &WorkerTime::worker);
    details.varies = rules.variation.has_value();

    TaskSort sort{std::move(type), std::move(task), std::move(rules), own ? own->actual_work : std::nullopt};
    sort.calls = own && own->calls ? std::make_shared<const CallPlan>(*own->calls) : job_calls_;
    if (const auto& review = sort.rules.review; review && review->calls)
      sort.review_calls = std::make_shared<const CallPlan>(*review->calls);
    return std::make_shared<const TaskSort>(std::move(sort));
  }

  /// Without calls, the script ends with the first attempt that is accepted. With calls, any attempt may still fail or
  /// be rejected, so it goes on to the last one.
  void play_attempts(const Pending& task) {
    const TaskRules& rules = task.sort->rules;
    std::vector<std::uint32_t> accepting;  // the attempts or reviews that may end the task
    std::optional<std::vector<CreatedTask>> creates;
    std::uint32_t current = task.first, review = kNoTask, last = kNoTask;  // `last` decides what follows
    for (std::uint32_t attempt = 1;; attempt++) {
      const Stream draws = task.draws.child(attempt);
      AttemptResult result = ask_model(task, attempt, draws);
      set_actual_work(current, *task.sort, result.actual_flops, draws);
      const bool failed = result.failed.value_or(rules.fails && rules.fails->hits(draws.at(kDrawFailure)));
      const bool rejected = result.rejected.value_or(rules.review && !rules.review->accept.hits(draws.at(kDrawReview)));
      last = current;
      set_calls(current, task.sort->calls, task, attempt);

      if (failed) {
        tasks_[current].bytes = 0;
      } else if (rules.review) {
        if (!has_room_for_sequel(current, !accepting.empty())) return stop_at_limit(accepting);
        last = review = add_review(current, review, *rules.review);
        set_calls(review, task.sort->review_calls, task, attempt);
      }

      if (failed || rejected) {
        tasks_[last].details->end = failed ? AttemptEnd::failed : AttemptEnd::rejected;
      } else {
        if (accepting.empty()) creates = std::move(result.creates);
        accepting.push_back(last);
      }

      if (attempt >= rules.attempts.value_or(kDefaultAttempts) || (!accepting.empty() && !rules.has_calls())) break;
      if (!has_room_for_sequel(last, !accepting.empty())) return stop_at_limit(accepting);
      current = add_attempt(task, current, last);
    }

    if (accepting.empty()) return;
    const std::vector<Child> children = children_of(task, std::move(creates));
    if (tasks_.size() + children.size() > tasks_end_) return stop_at_limit(accepting);
    add_children(task, last, children);
  }

  void set_calls(std::uint32_t number, const std::shared_ptr<const CallPlan>& plan, const Pending& task,
                 std::uint32_t attempt) {
    if (!plan) return;
    TaskDetails& details = *tasks_[number].details;
    details.varies = true;
    details.calls = {.plan = plan, .key = task_key(request_.source, request_.number, task.part), .sample = attempt - 1};
    if (section_.budget) details.calls->job_budget = section_.budget->picos;
  }

  AttemptResult ask_model(const Pending& task, std::uint32_t attempt, const Stream& draws) const {
    if (!model_) return {};
    const JobTask& first = tasks_[task.first];
    return model_->execute({id_, task.first, first.name, task.sort->type, attempt, task.depth, first.flops},
                           draws.child(kDrawModel));
  }

  void set_actual_work(std::uint32_t number, const TaskSort& sort, std::optional<std::uint64_t> given,
                       const Stream& draws) {
    JobTask& task = tasks_[number];
    if (!given && sort.actual_work) given = sort.actual_work->flops;
    if (given) {
      task.actual_flops = std::clamp<std::uint64_t>(*given, 1, kTaskFlopsMax);
      task.details->varies = true;
      return;
    }

    // make_job() has applied `uncertainty` to the written tasks.
    if (task.details->origin != TaskOrigin::written)
      task.actual_flops = varied_work(task.flops, task.uncertainty, draws.at(kDrawUncertainty));
    const double ratio = sort.rules.variation ? sort.rules.variation->sample(draws.child(kDrawVariation)) : 1;
    task.actual_flops = bounded_flops(static_cast<double>(task.actual_flops) * ratio);
  }

  /// If the job has no room for a review or a further attempt, its creator fails. A sequel is `contingent` if only
  /// model calls can make it necessary, and then it does not count towards `created_most`.
  bool has_room_for_sequel(std::uint32_t creator, bool contingent) {
    if (contingent && tasks_end_ < script_end_) tasks_end_++;
    if (tasks_.size() < tasks_end_) return true;
    stop_at_limit({creator});
    return false;
  }

  void stop_at_limit(const std::vector<std::uint32_t>& creators) {
    for (const std::uint32_t creator : creators) tasks_[creator].details->end = AttemptEnd::limit;
  }

  std::uint32_t add(JobTask task, TaskOrigin origin, std::uint32_t creator, std::uint32_t previous = kNoTask) {
    TaskDetails& details = *task.details;
    details.origin = origin;
    details.creator = creator;
    details.previous = previous;
    details.attempt = previous == kNoTask ? 1 : tasks_[previous].details->attempt + 1;
    details.end = AttemptEnd::succeeded;
    details.creates = 0;

    tasks_[creator].details->creates++;
    tasks_.push_back(std::move(task));
    return static_cast<std::uint32_t>(tasks_.size() - 1);
  }

  std::uint32_t add_review(std::uint32_t reviewed, std::uint32_t previous, const ReviewSection& section) {
    const JobTask& judged = tasks_[reviewed];
    JobTask review;
    review.flops = review.actual_flops = section.work.flops;
    review.kind = judged.kind;
    review.skill = section.skill.empty() ? judged.skill : section.skill;
    review.after = {reviewed};
    if (!judged.name.empty()) review.name = "review of " + judged.name;
    review.details.emplace().priority = judged.details->priority;
    review.details->time_slice = judged.details->time_slice;
    return add(std::move(review), TaskOrigin::review, reviewed, previous);
  }

  std::uint32_t add_attempt(const Pending& task, std::uint32_t previous, std::uint32_t creator) {
    JobTask again = tasks_[previous];
    again.bytes = task.sort->task.bytes;
    const bool failed = tasks_[creator].details->end == AttemptEnd::failed;
    return add(std::move(again), failed ? TaskOrigin::failed : TaskOrigin::rejected, creator, previous);
  }

  /// Stops sampling once there are too many for the job.
  std::vector<Child> children_of(const Pending& task, std::optional<std::vector<CreatedTask>> given) const {
    std::vector<Child> children;
    if (given)
      for (CreatedTask& each : *given) children.push_back({std::move(each), children.size()});

    const auto& creates = task.sort->rules.creates;
    for (std::uint64_t rule = 0; !given && creates && rule < creates->size(); rule++) {
      const CreationSection& creation = (*creates)[rule];
      for (std::uint64_t i = 0; i < creation.count && tasks_.size() + children.size() <= tasks_end_; i++)
        if (const std::uint64_t key = rule << 32 | i;
            creation.probability.hits(task.draws.child(kDrawCreations).at(key)))
          children.push_back({{.type = creation.type}, key});
    }
    return children;
  }

  TaskSortPtr sort_of_child(const Pending& parent, const CreatedTask& child) const {
    const auto type = types_.find(child.type);
    if (!child.type.empty() && type == types_.end()) {
      std::vector<std::string> names;
      for (const auto& [name, sort] : types_) names.push_back(name);
      throw UserError(fmt::format("the job model created a task of the unknown type `{}`; {}", child.type,
                                  names.empty() ? "the job has no `types`" : suggestion(child.type, names)));
    }

    TaskSortPtr like = child.type.empty() ? parent.sort : type->second;
    if (!child.name && !child.flops && !child.bytes && !child.skill) return like;
    TaskSort own = *like;
    own.task.name = child.name.value_or(own.task.name);
    own.task.flops = std::clamp<std::uint64_t>(child.flops.value_or(own.task.flops), 1, kTaskFlopsMax);
    own.task.bytes = std::min(child.bytes.value_or(own.task.bytes), kResultBytesMax);
    own.task.skill = child.skill.value_or(own.task.skill);
    if (child.flops) {
      own.actual_work.reset();
      own.task.details->times.clear();
    }
    return std::make_shared<const TaskSort>(std::move(own));
  }

  /// Each child takes the result of its parent, and those of the siblings that it comes after.
  void add_children(const Pending& parent, std::uint32_t creator, const std::vector<Child>& children) {
    const auto base = static_cast<std::uint32_t>(tasks_.size());
    for (const Child& child : children) {
      const TaskSortPtr sort = sort_of_child(parent, child.task);
      JobTask task = sort->task;
      task.after = {parent.first};
      for (const std::uint32_t sibling : child.task.after) {
        if (sibling >= tasks_.size() - base)
          throw UserError(fmt::format("the job model put created task {} after task {}; expected an earlier position",
                                      tasks_.size() - base, sibling));
        task.after.push_back(base + sibling);
      }

      const std::uint32_t number = add(std::move(task), TaskOrigin::created, creator);
      pending_.push_back({number, sort, parent.draws.child(kDrawChildren).child(child.key), parent.depth + 1,
                          mix(mix(parent.part + 1) + child.key)});
    }
  }

  const std::uint64_t id_;
  const JobRequest request_;
  const JobSection& section_;
  JobModel* const model_;
  std::shared_ptr<const CallPlan> job_calls_;
  std::vector<AgentId> columns_;  ///< The workers of the table of times.
  std::map<std::string, TaskSortPtr> types_;
  std::vector<JobTask> tasks_;  ///< Each of them has details.
  std::size_t tasks_end_ = 0;   ///< the largest size of `tasks_`
  std::size_t script_end_ = 0;  ///< the upper limit of `tasks_end_`
  std::deque<Pending> pending_;
};

bool needs_script(const JobSection& section) {
  const auto has_rules = [](const TaskSection& task) { return task.any() || task.times || task.actual_work; };
  return section.any() || std::ranges::any_of(section.graph, has_rules);
}

}  // namespace

std::uint32_t creation_limit(const JobSection& section, std::size_t written) {
  const std::uint64_t by_default = kCreatedByDefault + kCreatedPerWrittenTask * written;
  return section.created_most.value_or(static_cast<std::uint32_t>(std::min<std::uint64_t>(by_default, kCreatedMax)));
}

HierarchyJob script_job(std::uint64_t id, const JobSection& section, const Stream& draws, const Roster& roster,
                        JobModel* model, const JobRequest& request) {
  HierarchyJob job;
  job.job = id;
  job.tasks = make_job(section, draws);
  if (!model && !needs_script(section)) return job;
  const Stream of_no_task = draws.child(kNoTask);
  return ScriptWriter(id, section, roster, model, request).write(job.tasks, of_no_task);
}

bool has_calls(const HierarchyJob& job) {
  const auto calls = [](const JobTask& task) { return details_of(task).calls.has_value(); };
  return std::ranges::any_of(job.tasks, calls) || std::ranges::any_of(job.later, calls);
}

std::shared_ptr<const JobGraph> graph_of_job(const HierarchyJob& job) {
  const auto is_independent = [](const JobTask& task) { return task.after.empty(); };
  if (job.later.empty() && std::ranges::all_of(job.tasks, is_independent)) return nullptr;

  auto graph = std::make_shared<JobGraph>();
  graph->tasks.reserve(job.tasks.size() + job.later.size());
  for (const JobTask& task : job.tasks) graph->tasks.push_back({.after = task.after});

  const bool calls_models = has_calls(job);
  for (const JobTask& task : job.later) {
    const TaskDetails& details = details_of(task);
    JobGraph::Task own{task.after, details.creator, calls_models && details.origin != TaskOrigin::created};
    // Its other inputs come from its ancestors, or from tasks for which these have waited.
    std::erase_if(own.after, [&](std::uint32_t before) { return graph->tasks[before].creator != own.creator; });
    graph->tasks.push_back(std::move(own));
  }
  return graph;
}

bool models_review_all(const HierarchyJob& job) {
  std::set<TaskKey> answered, reviewed;
  for (const auto* tasks : {&job.tasks, &job.later})
    for (const JobTask& task : *tasks) {
      const TaskDetails& details = details_of(task);
      if (!details.calls) continue;
      std::set<TaskKey>& keys = details.origin == TaskOrigin::review ? reviewed : answered;
      keys.insert(details.calls->key);
    }
  return !answered.empty() && std::ranges::includes(reviewed, answered);
}

JobTally tally(const HierarchyJob& job, const std::vector<std::uint32_t>& failed,
               const std::vector<std::uint32_t>& skipped) {
  JobTally found;
  std::vector<bool> passed(job.tasks.size() + job.later.size());  // the task was executed or skipped
  std::vector<bool> counted(passed.size());                       // it or an earlier attempt has counted
  for (std::uint32_t number = 0; number < passed.size(); number++) {
    const TaskDetails* later = number < job.tasks.size() ? nullptr : &*job.later[number - job.tasks.size()].details;
    if (later && !passed[later->creator]) continue;
    passed[number] = !std::ranges::binary_search(failed, number);
    counted[number] = later && later->previous != kNoTask && counted[later->previous];

    if (later && std::ranges::binary_search(skipped, number)) continue;
    found.tasks += !counted[number];
    counted[number] = true;
    if (passed[number]) found.sum += true_value({job.job, number});
  }
  return found;
}

}  // namespace conclave
