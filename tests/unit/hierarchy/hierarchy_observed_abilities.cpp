#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "protocols/hierarchy/root/detail/observed_abilities.hpp"

namespace conclave {
namespace {

/// Agent 1 claims the ability 100 for a role that needs 50, and at least 20.
struct ObservedWorker {
  /// Returns its ability after it has needed this work for a task of 100 flops.
  std::uint32_t complete(std::uint64_t flops, std::uint32_t uncertainty = 0) {
    Outbox out;
    abilities.note_result({.worker = agent(1), .flops = flops}, {.flops = 100, .uncertainty = uncertainty},
                          {RoleSection{.needs = 50, .least = 20}}, profile, out);
    return profile.abilities[1];
  }

  ObservedAbilities abilities;
  Profile profile{.abilities = {100, 100}};
};

}  // namespace

TEST_CASE("observed abilities: three tasks with twice the work halve the ability, also in a later claim") {
  ObservedWorker worker;
  CHECK(worker.complete(200) == 100);
  CHECK(worker.complete(200) == 100);
  CHECK(worker.complete(200) == 25);
  CHECK(worker.abilities.take_unfit().empty());
  Profile claimed{.abilities = {100, 100}};
  worker.abilities.correct_claim(agent(1), claimed);
  CHECK(claimed.abilities == std::vector<std::uint32_t>{100, 25});
}

TEST_CASE("observed abilities: one task with four times the work makes a worker unfit, unless it was uncertain") {
  ObservedWorker worker;
  CHECK(worker.complete(400) == 12);
  CHECK(worker.abilities.take_unfit() == std::vector<AgentId>{agent(1)});
  CHECK(ObservedWorker().complete(400, 1000) == 100);
}

}  // namespace conclave
