// The data of a report's latency and throughput plots, from the run's work ledger. It covers every unit of work.
#pragma once

#include <filesystem>
#include <nlohmann/json_fwd.hpp>

#include "tools/report/causality/causal_trace.hpp"

namespace conclave {

/// For each kind in the verdict's `work_timing`:
/// - `steps`: as in `over_time`, with the borders of report/page/plot_steps.hpp
/// - `latencies`: the end and the latency of each completed unit, or null if there are too many to draw
/// - `distribution`: ascending latencies, each with the number of completed units that took at most as long
/// - `ranks`: the number of ranks at which `distribution` was taken, or null if it has every latency
/// - `records`: how often each kind of record was emitted in each step; empty without a trace
///
/// Null if the folder has no work_units.csv. Throws UserError if that is damaged.
nlohmann::ordered_json work_plots(const std::filesystem::path& folder, const nlohmann::ordered_json& verdict,
                                  const CausalTrace* trace);

}  // namespace conclave
