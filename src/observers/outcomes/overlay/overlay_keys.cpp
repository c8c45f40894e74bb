// The keys of `outcome.overlay` and `outcome.movement`.

#include <vector>

#include "core/results/result_key_lists.hpp"
#include "observers/outcomes/outcome_keys.hpp"

namespace conclave {

std::vector<ResultKeys> overlay_result_keys() {
  const std::vector<ResultKeys> graph{
      {"members edges", "size of the overlay graph that a group declares, with all agents up"},
      {"degree{min mean max}", "number of neighbours"},
      {"components largest_component", "number of connected components, and the members of the largest"},
      {"distance{mean max}", "hops on a shortest path, over the pairs that have a path"},
      {"distance{sampled}",
       "true above 1,024 members: distances are then measured from 64 members, and `max` is a lower bound"},
  };
  return keys_below("GROUP{", graph);
}

std::vector<ResultKeys> movement_result_keys() {
  return {
      {"period_ns",
       "the time that the results of movement cover: until `stop_at`, even after the last event, unless an agent ends "
       "the run"},
      {"distance{total mean max} agents[]{agent$ distance}", "distance travelled, over all agents and for each"},
      {"transmissions", "messages that agents with a position have sent; a broadcast counts once"},
      {"copies out_of_range", "receivers of the transmissions that were in range, and out of range"},
      {"degree", "mean number of agents in mutual range; it ignores groups, fading and faults"},
      {"connected_pairs%", "share of the pairs of agents that a path connects; it ignores groups, fading and faults"},
      {"samples[]{time_ns degree connected_pairs%}",
       "the degree and the connected pairs at up to 100 evenly spaced times"},
  };
}

}  // namespace conclave
