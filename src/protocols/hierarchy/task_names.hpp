// Lets `after` refer to the tasks of a job's `graph` by name. The names become positions when the graph is read, so all
// other code, and the resolved scenario, have only positions.
#pragma once

#include "core/params.hpp"

namespace conclave {

/// The kind of the option JobSection::graph. It reports a name that is unknown, ambiguous, or not that of an earlier
/// task.
const ParamKind& task_list_kind();

/// The kind of the option TaskSection::after. It reads positions, and describes the names as well.
const ParamKind& predecessor_list_kind();

}  // namespace conclave
