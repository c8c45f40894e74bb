// The work of a run across its families: the counts, and a warning for work that is not completed.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "core/outcome.hpp"

namespace conclave {

struct FinishedRun;
struct UndoneWork;
struct Verdicts;
struct WorkAssessment;

/// Returns the notes of the outcomes. An outcome does not know the checks, so its finding of a violation is instead
/// added as a warning, unless one of them has examined it.
std::vector<Advisory> notes_of_outcomes(std::span<const Outcome* const> outcomes, const RunEnd& end,
                                        const Verdicts& verdicts, Advisories& advisories);

/// Adds the warnings and notes about the work of the whole run. `over_time` is that object of the results.
UndoneWork summarise_work(const WorkAssessment& work, const FinishedRun& run, const nlohmann::ordered_json& over_time,
                          Advisories& advisories);

/// The object `work` of the results.
nlohmann::ordered_json work_value(std::span<const WorkCount> work);
/// The name of a kind of work in a sentence.
std::string kind_in_words(std::string kind);

}  // namespace conclave
