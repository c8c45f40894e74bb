// The row for calls to language models: the CPU time and the peak memory of a whole `conclave run` with all checkers.

#include "performance/bench/bench.hpp"
#include "performance/bench/process.hpp"

namespace conclave::bench {

std::vector<Row> model_rows() {
  return {{.title = "models/calls: 1000 agents, a million calls",
           .counts = "messages",
           .cases = {{"conclave", [] { return messages_of_run("model_calls"); }}},
           .targets = {within_milliseconds(20'000), within_mebibytes(500)},
           .repeats = 1}};
}

}  // namespace conclave::bench
