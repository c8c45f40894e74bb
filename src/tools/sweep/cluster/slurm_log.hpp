// The log that Slurm writes for a task of a sweep, which says why the task has not done its part.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tools/sweep/cluster/submission.hpp"

namespace conclave {

struct SlurmLog {
  enum class State : std::uint8_t {
    found,
    missing,
    unnamed,  ///< The user's `--output` has a placeholder whose value only Slurm knows, so `path` still contains it.
  };

  std::string path;
  State state = State::missing;
  std::string last_line{};   ///< Indented lines do not count, because they continue a message.
  std::string slurm_line{};  ///< Slurm's last message, such as that on a time limit; empty if there is none.
};

/// The pattern for sbatch's `--output` that puts a log named `name` into the folder of the journals.
std::string log_pattern(const std::string& journals, const std::string& name);

/// The name of a task's log, unless the user gives `--output`.
inline constexpr const char* kTaskLogName = "slurm-%A_%a.log";

/// The log of the latest task that was given a part. Returns nothing if no job of the submission can have had it.
std::optional<SlurmLog> log_of_part(const Submission& submission, const std::string& sweep, std::uint32_t part);

}  // namespace conclave
