// The work of a run across its families: the counts, a warning for work that is not completed, and the evidence of why.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>

#include "core/outcome.hpp"

namespace conclave {

class FaultLog;
class WorkLedger;
struct Report;
struct WorkAssessment;

/// Sets `work`, `work_timing` and `causes`, and adds the warnings and notes. Requires the report's result, checks, disk
/// and `over_time`.
void summarise_work(const WorkLedger& ledger, std::span<const Outcome* const> outcomes,
                    std::span<const WorkAssessment> instances, const FaultLog& faults, Report& report);

/// The object `work` of the results.
nlohmann::ordered_json work_value(std::span<const WorkCount> work);
/// The name of a kind of work in a sentence.
std::string kind_in_words(std::string kind);

}  // namespace conclave
