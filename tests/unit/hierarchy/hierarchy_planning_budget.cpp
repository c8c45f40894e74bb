#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>

#include "protocols/hierarchy/team/detail/planning_budget.hpp"

namespace conclave {

using namespace std::chrono_literals;

namespace {

/// The budget after one pass that has booked more tasks than the credit covers, all of which end at 5 s.
PlanningBudget after_long_pass(std::size_t workers, bool seeks_work, bool assigns) {
  PlanningBudget budget;
  for (std::int64_t task = 0; task < PlanningBudget::kCreditMax + 2 * PlanningBudget::kCreditPerPass; task++)
    budget.note_booking(Time(5s), seeks_work);
  if (assigns) budget.note_assignment();
  budget.end_pass(workers);
  return budget;
}

bool reaches_worker_done_at(const PlanningBudget& budget, Duration done) {
  return budget.is_within_reach({.worker = agent(1), .done = Time(done)}, {.done = Time(1s), .takes = 1s}, Time());
}

}  // namespace

TEST_CASE("planning budget: a pass pays if it is deep, or has sought work in vain") {
  CHECK_FALSE(after_long_pass(10, true, true).has_credit());
  CHECK_FALSE(after_long_pass(10'000, true, false).has_credit());
  CHECK(after_long_pass(10'000, true, true).has_credit());
  CHECK(after_long_pass(10'000, false, false).has_credit());
}

TEST_CASE("planning budget: later passes earn the credit back") {
  PlanningBudget budget = after_long_pass(10, true, false);
  budget.end_pass(10);
  CHECK_FALSE(budget.has_credit());
  budget.end_pass(10);
  CHECK(budget.has_credit());
}

TEST_CASE("planning budget: a worker is out of reach beyond 8 rounds, or beyond a queue that was planned in vain") {
  const PlanningBudget in_vain = after_long_pass(10, true, false), of_use = after_long_pass(10, true, true);
  CHECK(reaches_worker_done_at(in_vain, 5s));
  CHECK_FALSE(reaches_worker_done_at(in_vain, 6s));
  CHECK(reaches_worker_done_at(of_use, 9s));
  CHECK_FALSE(reaches_worker_done_at(of_use, 10s));
}

}  // namespace conclave
