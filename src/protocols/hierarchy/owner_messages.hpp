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
  std::uint64_t latest = 0;  ///< the owner's last job that the root knows; the owner may have lost its state since
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("latest", self.latest);
  }
};

struct HierarchyOpenJobs : RecordOf<HierarchyOpenJobs> {
  static constexpr std::string_view kName = "hierarchy_open_jobs";
  Epoch epoch;                      ///< of the query
  std::uint64_t latest = 0;         ///< the owner's jobs up to this one have ended, unless they are `open`
  std::vector<std::uint64_t> open;  ///< ascending
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("latest", self.latest);
    field("open", self.open);
  }
};

}  // namespace conclave
