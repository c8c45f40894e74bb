// The properties of continuous CBBA that the checker `cbba_bundles` examines:
//
//   one winner    no two honest agents win the same attempt at a task
//   no idleness   no task stays without a running holder while an agent that wants it holds nothing
//
// The time allowed for the second property counts from the last fault in the group. That property does not apply while
// a quorum is required and half of the group is down, nor to the tasks of a silent holder without `reallocate`.
#pragma once

#include <string>

#include "checkers/violation.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/auction/bundle_stream_log.hpp"

namespace conclave {

struct BundleStreamEnd {
  Time at;
  Time cut_until;  ///< When the network last kept agents of the group apart.
};

/// Returns the detail of a verdict that holds.
std::string judge_bundle_stream(const BundleStreamLog::GroupLog& group, const Roster& roster,
                                const FaultTimeline& faults, BundleStreamEnd end, Violation& violation);

}  // namespace conclave
