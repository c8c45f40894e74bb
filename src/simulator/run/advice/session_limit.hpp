// Tells the user if a latency is largely the wait for a client's single default session, and so does not measure the
// system behind the client.
#pragma once

#include <vector>

#include "core/advisory.hpp"
#include "core/estimate.hpp"
#include "simulator/run/results/work/work_ledger.hpp"

namespace conclave {

struct Scenario;

/// A note `session_limit` for each group whose option `outstanding` was derived and causes such a wait.
std::vector<Advisory> session_limit_notes(const WorkLedger& ledger, const Scenario& scenario,
                                          const NetworkEstimate& estimate);

}  // namespace conclave
