// Says what the prediction for a job assumes. Some assumptions are known to fail before the job begins, and are always
// stated. Others usually do no harm, so they are stated only if the run has broken them and has missed its prediction.
// A miss without a known cause gets the assumptions that every forecast makes.
//
// After a fault, only contention for a core link and the later jobs that shared the workers with the first are named. A
// miss needs no large cause: on unequal links, one further task at a worker with a slow link can add seconds.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/record.hpp"
#include "core/time.hpp"
#include "core/units.hpp"
#include "core/value.hpp"
#include "observers/ledgers/link_contention.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {

struct PredictionMark {
  /// This text follows the word "predicted" in the summary.
  std::string summary;
  /// This text is a part of `predicted.assumes`.
  std::string assumption;
};

/// The forecast for the first job cannot foresee any other. Later forecasts estimate their load.
enum class JobInterference : std::uint8_t { none, fault, unforeseen_jobs, other_jobs };

/// A member that has worked on a job at another speed than it declares.
struct MisdeclaredSpeed {
  std::string member;
  ComputeSpeed declared;
  ComputeSpeed real;
};

class PredictionMarks {
 public:
  struct PredictedJob {
    const PerformancePredicted& predicted;
    /// The options of the root's protocol, or null.
    const Value* member_options = nullptr;
    bool is_sold = false;
    bool has_moved_tasks = false;
    bool has_overestimated_tasks = false;
    /// The makespan is empty if the job has not ended.
    std::optional<Duration> makespan{};
    JobInterference interference = JobInterference::none;
    Time began{};
    const LinkContention& contention;
    std::vector<MisdeclaredSpeed> speeds{};
  };

  static bool reads_record(const RecordType& kind);
  /// Takes the records that agents emit.
  void observe(const Record& record);

  std::vector<PredictionMark> of(const PredictedJob& job) const;

 private:
  /// How a job has differed from its forecast.
  struct Deviations {
    bool has_inexact_estimates = false;
    bool has_inputs = false;
    bool has_copies = false;
    bool has_further_attempts = false;
    bool has_failed_tasks = false;
  };

  std::vector<PredictionMark> broken_assumptions(const PredictedJob& job) const;

  std::map<std::uint64_t, Deviations> deviations_;
  /// The started tasks of each job that has not ended.
  std::map<std::uint64_t, std::set<std::uint32_t>> started_;
};

}  // namespace conclave
