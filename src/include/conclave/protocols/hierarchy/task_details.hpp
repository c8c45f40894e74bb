// The properties that only some tasks have: a priority, resources, a table of times, calls to a language model,
// and a part in a job that changes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "core/choices.hpp"
#include "core/ids.hpp"
#include "core/optional_part.hpp"
#include "core/time.hpp"

namespace conclave {

inline constexpr std::uint32_t kNoTask = UINT32_MAX;

/// One entry of a task's row in the table of times.
struct WorkerTime {
  AgentId worker = kNobody;
  Duration time{};
  bool operator==(const WorkerTime&) const = default;
  static void fields(auto& self, auto& field) {
    field("worker", self.worker);
    field("time", self.time);
  }
};

enum class AttemptEnd : std::uint8_t { succeeded, failed, rejected, limit, budget };
template <>
struct Choices<AttemptEnd> {
  static constexpr std::pair<AttemptEnd, std::string_view> kNames[] = {{AttemptEnd::succeeded, "succeeded"},
                                                                       {AttemptEnd::failed, "failed"},
                                                                       {AttemptEnd::rejected, "rejected"},
                                                                       {AttemptEnd::limit, "limit"},
                                                                       {AttemptEnd::budget, "budget"}};
};

enum class TaskOrigin : std::uint8_t { written, created, review, failed, rejected };
template <>
struct Choices<TaskOrigin> {
  static constexpr std::pair<TaskOrigin, std::string_view> kNames[] = {{TaskOrigin::written, "written"},
                                                                       {TaskOrigin::created, "created"},
                                                                       {TaskOrigin::review, "review"},
                                                                       {TaskOrigin::failed, "failed"},
                                                                       {TaskOrigin::rejected, "rejected"}};
};

std::string_view text_of(AttemptEnd end);
std::string_view text_of(TaskOrigin origin);

struct CallPlan;

/// A conversation with the worker's model, which a task has instead of a computation.
struct TaskCalls {
  /// The plan is part of the script, like HierarchyJob::later: it costs no bytes, and is null in a record that was
  /// decoded.
  std::shared_ptr<const CallPlan> plan{};
  /// The TaskKey that all attempts and reviews of the task share.
  std::uint64_t key = 0;
  /// The number of this attempt, or of the attempt under review, counted from 0.
  std::uint32_t sample = 0;
  /// The budget of the whole job, in the unit of Money::picos.
  std::optional<std::uint64_t> job_budget{};

  // The root and the managers fill these in.
  /// The expected duration of the conversation on any worker, if no call has to wait.
  Duration expected{};
  std::uint64_t context_tokens = 0;
  /// The answer that this task judges, if it is a review.
  std::optional<std::uint64_t> reviewed{};

  bool operator==(const TaskCalls&) const = default;
  static void fields(auto& self, auto& field) {
    field("key", self.key);
    field("sample", self.sample);
    field("job_budget", self.job_budget);
    field("expected", self.expected);
    field("context_tokens", self.context_tokens);
    field("reviewed", self.reviewed);
  }
};

/// How the conversation of a task has ended.
struct CallsResult {
  AttemptEnd end = AttemptEnd::succeeded;
  /// The model's answer or, for a review, the answer that it has judged.
  std::uint64_t answer = 0;
  /// The output tokens of the conversation's last turn.
  std::uint64_t output_tokens = 0;
  static void fields(auto& self, auto& field) {
    field("end", self.end);
    field("answer", self.answer);
    field("output_tokens", self.output_tokens);
  }
};

struct TaskDetails {
  // Schedulers may know these properties.
  std::uint32_t priority = 0;
  /// The task can be preempted at the end of each slice of this length. With 0 it cannot be preempted.
  Duration time_slice{};
  std::uint32_t cores = 1;
  /// The memory that the task needs, in bytes.
  std::uint64_t memory = 0;
  /// The task's time on each worker, sorted by worker. If there are entries, only these workers can run it.
  std::vector<WorkerTime> times;
  /// True if the task's `uncertainty` does not bound its actual work.
  bool varies = false;
  /// For a review, the worker whose result it judges. The root fills this in.
  AgentId author = kNobody;

  // These fields describe the task's origin.
  TaskOrigin origin = TaskOrigin::written;
  std::uint32_t creator = kNoTask;
  /// The task that was the previous attempt at the same work, or kNoTask.
  std::uint32_t previous = kNoTask;
  std::uint32_t attempt = 1;

  // Only the task's execution reveals these fields. As with `actual_flops`, nothing may depend on them before then.
  AttemptEnd end = AttemptEnd::succeeded;
  /// The number of tasks whose `creator` is this task.
  std::uint32_t creates = 0;

  std::optional<TaskCalls> calls{};

  bool operator==(const TaskDetails&) const = default;
  static void fields(auto& self, auto& field) {
    field("priority", self.priority);
    field("time_slice", self.time_slice);
    field("cores", self.cores);
    field("memory", self.memory);
    field("times", self.times);
    field("varies", self.varies);
    field("author", self.author);
    field("origin", self.origin);
    field("creator", self.creator);
    field("previous", self.previous);
    field("attempt", self.attempt);
    field("end", self.end);
    field("creates", self.creates);
    optional_part(field, "calls", self.calls);
  }

  /// The end of an execution: that of its calls if they did not succeed, and otherwise that of the script.
  AttemptEnd end_with(const std::optional<CallsResult>& result) const {
    return calls && result && result->end != AttemptEnd::succeeded ? result->end : end;
  }
  /// True if some workers may be unable to run the task.
  bool constrained() const { return cores > 1 || memory > 0 || !times.empty(); }
  /// True if a manager has no free choice of its worker: it is constrained, a review, or returns to its author.
  bool restricted() const { return constrained() || author != kNobody || previous != kNoTask; }
  /// False if its duration does not depend on its worker's speed and ability.
  bool follows_speed() const { return times.empty() && !calls; }
  /// Returns the task's time on that worker, if the table has one.
  std::optional<Duration> time_on(AgentId worker) const;
  /// A worker without a `worker_memory` has no limit.
  bool fits(AgentId worker, std::uint32_t worker_cores, std::optional<std::uint64_t> worker_memory) const;
};

/// The longest entry of a table of times.
inline constexpr Duration kTaskTimeMax = std::chrono::seconds(1'000'000);

}  // namespace conclave
