// The dependencies among the tasks of a job, as its owner states them to the checkers.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

namespace conclave {

struct JobGraph {
  struct Task {
    /// These tasks and all that they create must be complete before this one starts. They have lower numbers.
    std::vector<std::uint32_t> after{};
    /// The task whose completion adds this one to the job. It has a lower number.
    std::optional<std::uint32_t> creator{};
    /// The results of model calls decide whether this review or further attempt is needed.
    bool is_contingent = false;
  };
  std::vector<Task> tasks;  ///< The written tasks are followed by all that the job can create.
};

}  // namespace conclave
