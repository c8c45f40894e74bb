// The keys of `outcome.maelstrom`.

#include <vector>

#include "observers/outcomes/outcome_keys.hpp"

namespace conclave {

std::vector<ResultKeys> maelstrom_result_keys() {
  return {
      {"operations ok fail info", "operations in total and by result; `info` means that the result is unknown"},
      {"final_reads{started ok}", "for sets and counters, the final reads that were started, and that were `ok`"},
      {"messages between_servers", "all messages, and those between nodes and services"},
      {"messages_per_operation", "messages per operation, including those of clients"},
      {"between_servers_per_operation",
       "messages between nodes and services per operation, which is Maelstrom's `:servers :msgs-per-op`"},
      {"stable_latency_ns{min p50 p95 p99 max}",
       "for sets, the time until no read misses an element. Conclave's percentiles can be one rank below Maelstrom's"},
      definitions_key(),
  };
}

}  // namespace conclave
