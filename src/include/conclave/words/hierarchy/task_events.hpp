// The events of jobs that change while they run. Each further attempt, each review and each created task has its own
// task number, which follows those of the written tasks.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/record.hpp"
#include "core/time.hpp"
#include "words/hierarchy/epoch.hpp"

namespace conclave {

/// A root adds a task to a job, because task `by` has been executed. A new root emits it again.
struct TaskCreated : RecordOf<TaskCreated> {
  static constexpr std::string_view kName = "task_created";
  Epoch epoch;
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  std::uint32_t by = 0;
  std::uint32_t first = 0;  ///< the number of the task's first attempt
  /// The number of this attempt, counted from 1.
  std::uint32_t attempt = 1;
  /// Why the task is added: `created`, `review`, `failed` or `rejected`.
  std::string cause;
  std::string task_name;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("job", self.job);
    field("task", self.task);
    field("by", self.by);
    field("first", self.first);
    field("attempt", self.attempt);
    field("cause", self.cause);
    field("task_name", self.task_name);
  }
};

/// The execution that a worker has just finished has no usable result. A rejection names the review.
struct AttemptFailed : RecordOf<AttemptFailed> {
  static constexpr std::string_view kName = "attempt_failed";
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  std::uint32_t attempt = 1;
  /// Why the result is unusable: `failed`, `rejected`, `limit` or `budget`.
  std::string cause;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("task", self.task);
    field("attempt", self.attempt);
    field("cause", self.cause);
  }
};

/// A worker suspends a task for one of a higher priority.
struct TaskPreempted : RecordOf<TaskPreempted> {
  static constexpr std::string_view kName = "task_preempted";
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("task", self.task);
  }
};

struct TaskResumed : RecordOf<TaskResumed> {
  static constexpr std::string_view kName = "task_resumed";
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("task", self.task);
  }
};

/// The execution that a worker has just finished had more work than its estimate.
struct EstimateExceeded : RecordOf<EstimateExceeded> {
  static constexpr std::string_view kName = "estimate_exceeded";
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  Duration excess{};  ///< the time for that additional work
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("task", self.task);
    field("excess", self.excess);
  }
};

/// A task is ready, but none of the root's workers can run it. It waits until one can.
struct TaskUnplaceable : RecordOf<TaskUnplaceable> {
  static constexpr std::string_view kName = "task_unplaceable";
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  std::uint32_t cores = 1;
  /// The memory that the task needs, in bytes.
  std::uint64_t memory = 0;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("task", self.task);
    field("cores", self.cores);
    field("memory", self.memory);
  }
};

/// The `reason` of a TaskSettled whose task has been executed and has failed nevertheless.
inline constexpr std::string_view kFailedEveryAttempt = "its last attempt has failed";
inline constexpr std::string_view kRejectedEveryAttempt = "the last attempt was rejected";
inline constexpr std::string_view kCreationLimitReached = "its job has reached `created_most`";
inline constexpr std::string_view kCallsFailedEveryAttempt = "a model call of its last attempt has failed";
inline constexpr std::string_view kBudgetExhausted = "a budget does not cover its next model call";
/// The `reason` of a TaskSettled whose task has no result.
inline constexpr const char* kRoleVacant = "nobody holds its role";
inline constexpr const char* kRetriesExhausted = "given up by those in charge";
inline constexpr const char* kPredecessorFailed = "what it needs has failed";
inline constexpr const char* kJobAbandoned = "another task of its job has failed";
inline constexpr const char* kWorkerLossLimitReached = "it has lost too many workers";

}  // namespace conclave
