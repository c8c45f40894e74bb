// Rows against SimGrid's actors.

#include <fmt/format.h>

#include "performance/bench/bench.hpp"
#include "performance/bench/play.hpp"
#include "performance/bench/simgrid_actors.hpp"

namespace conclave::bench {

namespace {

constexpr std::uint32_t kAgents = 100;

Case ours(std::uint32_t rounds, bool batched = true) {
  return {batched ? "conclave" : "without vote batching", [=] {
            return play(fmt::format("platform: {{ star: {{ hosts: {0}, latency: 500us, spread: 100ns }} }}\n"
                                    "network: {{ header: 0B }}\n"
                                    "agents: [ {{ group: voter, count: {0}, stack: [{2}],"
                                    " {2}: {{ rounds: {1} }} }} ]\n",
                                    kAgents, rounds, batched ? "bench_rounds" : "bench_rounds_unbatched"))
                .messages();
          }};
}

Case actors(std::string name, std::uint32_t rounds, ActorsForm form) {
  return {std::move(name), [=] { return vote_with_actors(kAgents, rounds, form); }};
}

}  // namespace

std::vector<Row> voting_rows() {
  // One round: the plain form slows down as rounds overlap.
  return {{.title = fmt::format("all-to-all voting, n = {}, 1 round", kAgents),
           .counts = "messages",
           .cases = {ours(1), actors("SimGrid actors, default form", 1, ActorsForm::plain), ours(1, false)},
           .targets = {times_faster(1, 2000), case_times_faster(2, 1, 2000)},
           .repeats = 3},
          {.title = fmt::format("all-to-all voting, n = {}, 5 rounds", kAgents),
           .counts = "messages",
           .cases = {ours(5), actors("SimGrid actors, fastest form", 5, ActorsForm::fastest), ours(5, false)},
           .targets = {times_faster(1, 50), case_times_faster(2, 1, 50)}}};
}

}  // namespace conclave::bench
