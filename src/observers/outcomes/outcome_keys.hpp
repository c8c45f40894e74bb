// The keys of each built-in outcome, with their meanings. Each family defines them in its folder, in a file whose name
// ends in `_keys.cpp`, and outcome_keys.cpp enters them in the metric catalogue.
#pragma once

#include <vector>

#include "core/results/metric_catalogue.hpp"

namespace conclave {

std::vector<ResultKeys> consensus_result_keys();
std::vector<ResultKeys> broadcast_result_keys();
std::vector<ResultKeys> auction_result_keys();
std::vector<ResultKeys> bundles_result_keys();
std::vector<ResultKeys> hierarchy_result_keys();
std::vector<ResultKeys> delivery_result_keys();
std::vector<ResultKeys> gossip_result_keys();
std::vector<ResultKeys> coded_result_keys();
std::vector<ResultKeys> overlay_result_keys();
std::vector<ResultKeys> movement_result_keys();
std::vector<ResultKeys> membership_result_keys();
std::vector<ResultKeys> maelstrom_result_keys();
std::vector<ResultKeys> models_result_keys();
std::vector<ResultKeys> voting_result_keys();

/// The object in which an outcome says how it counts.
inline ResultKeys definitions_key() {
  return {"definitions{NAME$}", "how a figure is counted, if that differs from the work or is not evident"};
}

}  // namespace conclave
