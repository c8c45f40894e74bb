// What a consensus run reports about planned changes of members.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "core/results/run_cause.hpp"
#include "core/summary_figures.hpp"
#include "observers/ledgers/consensus/member_changes.hpp"

namespace conclave {

/// An array with each change that was due by the end.
nlohmann::ordered_json change_results(const MemberChanges& changes, const Roster& roster, Time end);
void add_change_figures(const MemberChanges& changes, Time end, SummaryFigures& figures);
/// Says what the first open change of each group awaits.
RunCauses stuck_changes(const MemberChanges& changes, Time end);

}  // namespace conclave
