// A manager's model of its workers: bookings, corrected speeds and plans.

#include <doctest/doctest.h>

#include <stdexcept>

#include "unit/hierarchy/lone_manager.hpp"

namespace conclave {

using namespace std::chrono_literals;

TEST_CASE("worker estimates: a booking delays the next task until it is released or cancelled") {
  const TeamRules rules;
  WorkerEstimates estimates(rules);
  estimates.reset(Time(), LoneManager::flat(1));
  const HierarchyDelegate order = LoneManager::order(0);
  const auto next = [&] { return estimates.workforce().of(agent(1), estimates.work_of(order), Time()); };

  const Workforce::Choice first = next();
  estimates.book_provisionally(first);
  CHECK(next().done == Time(2s));
  estimates.cancel_provisional(Time(), {first});
  CHECK(next().done == Time(1s));

  estimates.book(order, first);
  CHECK(next().done == Time(2s));
  estimates.release(Time(),
                    {.order = share(HierarchyDelegate(order)), .worker = agent(1), .takes = 1s, .due = first.done});
  CHECK(next().done == Time(1s));
  CHECK_THROWS_AS(estimates.book(order, {.worker = agent(5)}), std::logic_error);
}

TEST_CASE("worker estimates: a slow worker loses its planned tasks, unless the rules pin them") {
  for (const bool rebalance : {true, false}) {
    const TeamRules rules{.rebalance = rebalance};
    WorkerEstimates estimates(rules);
    estimates.reset(Time(), LoneManager::flat(2));
    HierarchyDelegate planned = LoneManager::order(0);
    planned.only = agent(1);
    planned.binding_plan = true;
    CHECK(estimates.is_pinned(planned));
    CHECK(estimates.is_pinned(LoneManager::order(1)) == !rebalance);

    estimates.learn(Time(4s), agent(1), planned, 4s, true);
    const Duration takes = estimates.workforce().time_on(agent(1), estimates.work_of(planned));
    CHECK(std::chrono::round<std::chrono::milliseconds>(takes) == 4s);
    CHECK(estimates.follows_plan(planned) == !rebalance);
    CHECK(estimates.leaves_schedule(planned, agent(2)));

    estimates.reset(Time(4s), LoneManager::flat(2));
    CHECK(estimates.follows_plan(planned));
  }
}

TEST_CASE("worker estimates: a seller's speed is never corrected, and its contractor may be slower") {
  const TeamRules rules{.restores_speeds = false, .slowest_contractor = LoneManager::kSpeed / 4};
  WorkerEstimates estimates(rules);
  estimates.reset(Time(), LoneManager::flat(1));
  estimates.learn(Time(4s), agent(1), LoneManager::order(0), 4s, true);
  CHECK(estimates.workforce().kind(agent(1)).speed == LoneManager::kSpeed);
  CHECK(estimates.at_slowest_contractor(agent(1), 1s) == 4s);
}

}  // namespace conclave
