// The end of a hierarchy's job in words.
#pragma once

#include <string>

#include "tools/report/causality/causal_trace.hpp"

namespace conclave {

/// Describes a row with the record `job_accepted`, without the name of its agent. The record counts the reviews of a
/// task as one more task. These words leave them out, so that their counts add up to the tasks of the job.
std::string job_result_words(const CausalTrace& trace, const CausalTraceRow& result);

}  // namespace conclave
