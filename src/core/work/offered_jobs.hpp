// The jobs that a workload replays from the log of a batch system.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

namespace conclave {

/// The most operations of one simulated task. One core of a recorded job must not exceed it.
inline constexpr double kRecordedFlopsMax = 1e18;

struct RecordedJob {
  std::uint32_t tasks = 1;
  std::uint32_t cores = 1;  ///< the number of cores of each task
  double flops = 0;         ///< the number of operations on each core
  std::optional<double> estimated_flops{};
  std::shared_ptr<const std::string> file{};  ///< the log's file, as the scenario names it
  std::uint32_t line = 0;
};

/// The engine's OfferedLoad has this interface too.
class OfferedJobs {
 public:
  virtual ~OfferedJobs() = default;
  /// Returns the jobs of the whole group, whose agents take them in turn. There are none unless it replays a job log.
  virtual std::span<const RecordedJob> jobs() const = 0;
};

}  // namespace conclave
