// Explains where the time of a unit that has ended went, by its critical path.
//
// A fault is shown only if it lies on that path, or if the run has named it beside a wait, or if it has met one of the
// unit's own messages or contracts. Other faults of the same period are left out.
#pragma once

#include "tools/report/explanations/explanation.hpp"
#include "tools/report/explanations/unit_path.hpp"
#include "tools/report/explanations/work_paths.hpp"

namespace conclave {

/// Adds steps and arrows to the story of the unit's stages. If the run has no `path`, it adds only the unit's own lost
/// messages and failed contracts.
void add_path_steps(const CausalTrace& trace, const KnownFaults& faults, const UnitProgress& unit, const UnitPath* path,
                    Explanation& story);

}  // namespace conclave
