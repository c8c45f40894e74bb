// The work of a run across its families: the counts, and a warning for work that is not completed.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>

#include "core/outcome.hpp"

namespace conclave {

class WorkLedger;
struct Report;
struct WorkAssessment;

struct UndoneWork {
  bool is_incomplete = false;  ///< Some work has failed or is overdue.
  bool is_overdue = false;
};

/// Sets `work` and `work_timing`, and adds the warnings and notes. Requires the report's result, checks, disk
/// and `over_time`.
UndoneWork summarise_work(const WorkLedger& ledger, std::span<const Outcome* const> outcomes,
                          std::span<const WorkAssessment> instances, Report& report);

/// The object `work` of the results.
nlohmann::ordered_json work_value(std::span<const WorkCount> work);
/// The name of a kind of work in a sentence.
std::string kind_in_words(std::string kind);

}  // namespace conclave
