// Counts of how runs ended: by status, by failed check, by warning and by note.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "run/advisory_json.hpp"
#include "sweep/run_record.hpp"

namespace conclave {

struct RunTopics {
  explicit RunTopics(const RunRecord& run);
  std::vector<AdvisoryTopic> warnings;
  std::vector<AdvisoryTopic> notes;
};

struct RunTally {
  struct Check {
    std::uint64_t runs = 0;
    RunRecord first;  ///< of those runs, by point and seed; without its metrics
    std::string detail;
  };

  struct Topic {
    std::uint64_t runs = 0;
    std::pair<std::size_t, std::uint64_t> first;  ///< the lowest point and seed of those runs
    AdvisoryTopic example;                        ///< of that run
    bool texts_differ = false;
  };
  using Topics = std::map<std::string, Topic>;  ///< by key

  std::uint64_t runs = 0;
  std::uint64_t without_results = 0;
  std::uint64_t with_failed_checks = 0;
  std::uint64_t with_warnings = 0;
  std::uint64_t with_notes = 0;
  std::map<std::string, std::uint64_t> by_status;
  std::map<std::pair<bool, std::string>, Check> by_check;  ///< by whether it was untested, and its name
  std::map<std::string, std::uint64_t> by_warning;
  std::map<std::string, std::uint64_t> by_note;
  Topics warning_topics;
  Topics note_topics;

  void add(const RunRecord& run);
};

}  // namespace conclave
