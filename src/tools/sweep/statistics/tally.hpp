// Counts of how runs ended: by status, by failed check, by warning, by note and by missed expectation.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "simulator/run/trials/verdict_tally.hpp"
#include "tools/sweep/storage/run_record.hpp"

namespace conclave {

/// Adds the counts by stored status and by whole text, which `sweep status` prints.
struct RunTally : VerdictTally {
  std::uint64_t without_results = 0;
  std::map<std::string, std::uint64_t> by_status;
  std::map<std::string, std::uint64_t> by_warning;
  std::map<std::string, std::uint64_t> by_note;
  VerdictTally by_kind;  ///< In this tally, all advisories of one kind count together.

  std::uint64_t with_failed_checks() const { return statuses.of(RunStatus::failed); }
  void add(const RunRecord& run);
};

}  // namespace conclave
