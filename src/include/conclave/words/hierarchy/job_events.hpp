// The events of a hierarchy's jobs and tasks, from the submission of a job until its owner accepts the result.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/ids.hpp"
#include "core/record.hpp"
#include "core/time.hpp"
#include "words/hierarchy/epoch.hpp"

namespace conclave {

struct JobGraph;

/// An owner has submitted a job.
struct JobSubmitted : RecordOf<JobSubmitted> {
  static constexpr std::string_view kName = "job_submitted";
  std::uint64_t job = 0;
  std::uint64_t tasks = 0;
  /// The graph is null if no task depends on another, or the owner does not state it. It is not encoded.
  std::shared_ptr<const JobGraph> graph{};
  /// The time for all the job's tasks in turn on the slowest member, with their messages and data, or 0 if that is
  /// unknown. It is not encoded.
  Duration serial_time{};
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("tasks", self.tasks);
  }
};

/// A root has started a job.
struct JobStarted : RecordOf<JobStarted> {
  static constexpr std::string_view kName = "job_started";
  Epoch epoch;
  std::uint64_t job = 0;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("job", self.job);
  }
};

/// A worker has started a task. `epoch` is that of the order.
struct TaskStarted : RecordOf<TaskStarted> {
  static constexpr std::string_view kName = "task_started";
  Epoch epoch;
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  AgentId manager = kNobody;
  /// The name that the owner has given the task, or an empty string.
  std::string task_name;
  /// The worker has the cores for another such task, but not the memory. It is not encoded.
  bool is_memory_bound = false;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("job", self.job);
    field("task", self.task);
    field("manager", self.manager);
    field("task_name", self.task_name);
  }
};

struct TaskFinished : RecordOf<TaskFinished> {
  static constexpr std::string_view kName = "task_finished";
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  Duration elapsed{};
  std::string task_name;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("task", self.task);
    field("elapsed", self.elapsed);
    field("task_name", self.task_name);
  }
};

/// A root has recorded a task as completed or failed.
struct TaskSettled : RecordOf<TaskSettled> {
  static constexpr std::string_view kName = "task_settled";
  static constexpr bool kDecision = true;
  Epoch epoch;
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  bool completed = false;
  AgentId worker = kNobody;
  std::string reason;  ///< why the task failed
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("job", self.job);
    field("task", self.task);
    field("completed", self.completed);
    field("worker", self.worker);
    field("reason", self.reason);
  }
};

/// A root has settled every task of a job.
struct JobFinished : RecordOf<JobFinished> {
  static constexpr std::string_view kName = "job_finished";
  Epoch epoch;
  std::uint64_t job = 0;
  std::uint64_t completed = 0;
  std::uint64_t failed = 0;
  Duration makespan{};
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("job", self.job);
    field("completed", self.completed);
    field("failed", self.failed);
    field("makespan", self.makespan);
  }
};

/// An owner has accepted the result of its job from a root with the highest epoch that the owner has seen.
struct JobAccepted : RecordOf<JobAccepted> {
  static constexpr std::string_view kName = "job_accepted";
  static constexpr bool kDecision = true;
  Epoch epoch;
  std::uint64_t job = 0;
  std::uint64_t completed = 0;
  std::uint64_t failed = 0;
  bool sound = false;  ///< the sum of the results has the value that the owner expects
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("job", self.job);
    field("completed", self.completed);
    field("failed", self.failed);
    field("sound", self.sound);
  }
};

}  // namespace conclave
