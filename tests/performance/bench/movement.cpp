// The cost of positions and a radio range, in the CPU time of a whole `conclave run`.

#include <limits>

#include "performance/bench/bench.hpp"
#include "performance/bench/process.hpp"

namespace conclave::bench {

std::vector<Row> movement_rows() {
  Target per_message = times_the_time(1, 2);
  per_message.unit = "× per message";
  return {{.title = "gossip/flood: 1000 moving peers",
           .counts = "messages",
           .cases = {{"conclave", [] { return messages_of_run("flood_moving"); }},
                     {"fixed peers on an overlay", [] { return messages_of_run("flood_fixed"); }}},
           .targets = {per_message},
           .repeats = 3,
           .alike = std::numeric_limits<double>::infinity()}};
}

}  // namespace conclave::bench
