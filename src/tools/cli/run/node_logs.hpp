// Writes the standard error of each program to node-logs/NODE.log in the run folder, as Maelstrom does.
// A hidden index there lists the logs with their hashes, so that the next run can tell them from the user's files.
//
// So that the logs of two runs are not mixed, a later run in the same folder removes the earlier node logs. Other files
// and edited logs stay, unless they have the name of a new log.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "core/event.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

class NodeLogs final : public Observer {
 public:
  /// Throws OutputError if a log would overwrite one of the inputs. With `echo`, lines also go to standard error.
  NodeLogs(const Scenario& scenario, const std::filesystem::path& run_folder, const InputPaths& inputs,
           bool echo = false);

  /// True if the scenario has no programs.
  bool empty() const { return logs_.empty(); }
  /// Throws OutputError if a log would replace a file that was edited, or that no run has written.
  void require_unedited() const;
  EventKinds interests() const override { return {EventKind::emitted}; }
  void observe(const Event& event) override;
  /// `run_folder` is where the results have been published. Removes the unchanged logs of the previous run there.
  /// Throws OutputError.
  void publish(const std::filesystem::path& run_folder);

 private:
  struct Log {
    std::string node;
    std::string buffered{};
  };
  void spill(Log& log);
  void remove_previous_logs() const;

  std::filesystem::path folder_;
  const InputPaths inputs_;
  const bool echo_;
  std::map<AgentId, Log> logs_;
  std::optional<Scratch> scratch_;  ///< It holds the start of long logs.
};

}  // namespace conclave
