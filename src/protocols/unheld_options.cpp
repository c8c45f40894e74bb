// The options of the built-in families that a sweep's `hold` leaves to each point.

#include "core/options/unheld_options.hpp"

namespace conclave {
namespace {

bool declare_unheld_options() {
  constexpr UnheldOption kOptions[] = {
      {"", "f"},
      {"consensus", "first_leader"},  // A smaller group may lack this rank.
      {"consensus", "outstanding"},   // It decides whether the workload is an open loop.
      {"hierarchy", "electors"},      // A group cannot have more electors than members.
      {"hierarchy", "structure"},     // It follows from options that a point may lack, such as `chart`.
      {"coded", "needed"},            // The honest members alone must have this many fragments.
      {"gossip", "rounds"},           // A larger group needs more rounds to reach every peer.
      {"gossip", "until"},            // Gossip must outlast the workload.
  };
  for (const UnheldOption& option : kOptions) unheld_options().push_back(option);
  return true;
}

const bool are_unheld_options_declared = declare_unheld_options();

}  // namespace
}  // namespace conclave
