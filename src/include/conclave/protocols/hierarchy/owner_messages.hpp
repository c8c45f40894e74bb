// How an elected root learns which jobs are still open. Only their owner knows for certain.
//
//   root  -> owner   job_query   I lead this term; which of your jobs are open?
//   owner -> root    open_jobs   these, and I accept no report of an earlier term from now on
//
// An owner can also end a job early. It repeats that until a report of the job arrives.
//
//   owner -> root    cancel      I no longer want this job
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/record.hpp"
#include "words/hierarchy/epoch.hpp"

namespace conclave {

struct HierarchyCancel : RecordOf<HierarchyCancel> {
  static constexpr std::string_view kName = "hierarchy_cancel";
  std::uint64_t job = 0;
  static void fields(auto& self, auto& field) { field("job", self.job); }
};

struct HierarchyJobQuery : RecordOf<HierarchyJobQuery> {
  static constexpr std::string_view kName = "hierarchy_job_query";
  Epoch epoch;
  /// The owner's last job that the root knows. The owner may have lost its state since it offered that job.
  std::uint64_t latest = 0;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("latest", self.latest);
  }
};

struct HierarchyOpenJobs : RecordOf<HierarchyOpenJobs> {
  static constexpr std::string_view kName = "hierarchy_open_jobs";
  /// The epoch of the query that this message answers.
  Epoch epoch;
  /// The owner's jobs up to this one have ended, unless `open` lists them.
  std::uint64_t latest = 0;
  /// The owner's open jobs, in ascending order.
  std::vector<std::uint64_t> open;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("latest", self.latest);
    field("open", self.open);
  }
};

}  // namespace conclave
