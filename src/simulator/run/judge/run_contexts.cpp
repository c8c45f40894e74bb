#include "simulator/run/judge/run_contexts.hpp"

#include "simulator/engine/run.hpp"

namespace conclave {

const RunFacts& RunContexts::add(const RunFacts& facts, JointDemand* demand, JointDemand::Waits waits) {
  RunFacts& added = facts_.emplace_back(facts);
  added.run = &contexts_.emplace_back(times_, listeners_, demand, waits);
  return added;
}

void RunContexts::connect(RunOptions& options) {
  options.computations = this;
  options.on_idle.emplace_back([this] {
    for (const auto& listener : listeners_.idle_end.current()) listener();
  });
}

void RunContexts::annotated(Time at, const Record& note) {
  for (ComputationReader* reader : listeners_.computations.current()) reader->annotated(at, note);
}

void RunContexts::computed(Time at, const Record& note, Duration core_time) {
  for (ComputationReader* reader : listeners_.computations.current()) reader->computed(at, note, core_time);
}

}  // namespace conclave
