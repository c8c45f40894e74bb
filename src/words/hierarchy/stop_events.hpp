// The events of jobs that end without a result on purpose, and of the executions that stop early.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// The job that the owner has just submitted should end within this time.
struct JobDue : RecordOf<JobDue> {
  static constexpr std::string_view kName = "job_due";
  std::uint64_t job = 0;
  Duration within{};
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("within", self.within);
  }
};

/// An owner no longer waits for a job. It accepts no result of it from now on.
struct JobStopped : RecordOf<JobStopped> {
  static constexpr std::string_view kName = "job_stopped";
  static constexpr bool kDecision = true;
  static constexpr std::string_view kCancelled = "cancelled", kExpired = "expired", kRefused = "refused";
  std::uint64_t job = 0;
  /// The reason is kCancelled, kExpired or kRefused.
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("reason", self.reason);
  }
};

/// A worker stops a task that it has started, because the task was recalled.
struct TaskStopped : RecordOf<TaskStopped> {
  static constexpr std::string_view kName = "task_stopped";
  std::uint64_t job = 0;
  std::uint32_t task = 0;
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("task", self.task);
  }
};

}  // namespace conclave
