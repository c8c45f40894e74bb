// Counts of how runs ended: by status, by failed check, by warning and by note.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sweep/run_record.hpp"

namespace conclave {

struct RunTally {
  struct Check {
    std::uint64_t runs = 0;
    RunRecord first;  ///< of those runs, by point and seed; without its metrics
    std::string detail;
  };

  std::uint64_t runs = 0;
  std::uint64_t without_results = 0;
  std::uint64_t with_failed_checks = 0;
  std::uint64_t with_warnings = 0;
  std::uint64_t with_notes = 0;
  std::map<std::string, std::uint64_t> by_status;
  std::map<std::string, Check> by_check;
  std::map<std::string, std::uint64_t> by_warning;
  std::map<std::string, std::uint64_t> by_note;

  void add(const RunRecord& run);
};

}  // namespace conclave
