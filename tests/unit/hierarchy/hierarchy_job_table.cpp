#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "protocols/hierarchy/root/detail/job_table.hpp"

namespace conclave {

namespace {

/// Its second task needs another role, and the large result of the first.
HierarchyJobPtr job_of_two_stages(std::uint64_t job) {
  return share(HierarchyJob{.job = job, .tasks = {{.bytes = 1'000'000}, {.kind = 1, .after = {0}}}});
}

}  // namespace

TEST_CASE("job table: a job waits, begins, and waits again without its failures when the root steps down") {
  JobTable jobs(false);
  CHECK(jobs.offer(agent(9), job_of_two_stages(1)));
  CHECK_FALSE(jobs.offer(agent(9), job_of_two_stages(1)));
  CHECK(jobs.mark_analysed(1));
  jobs.keep_early_result({.name = {1, 0}, .completed = true});
  jobs.keep_early_result({.name = {1, 1}, .completed = false});
  jobs.begin(1, Time(), std::vector<Duration>(2));
  CHECK_FALSE(jobs.has_waiting());
  CHECK(jobs.take_early_results(1).size() == 1);
  CHECK(jobs.count_failure({1, 0}) == 0);
  CHECK(jobs.count_failure({1, 0}) == 1);

  jobs.forget_progress();
  CHECK(jobs.has_waiting());
  CHECK(jobs.ledgers().empty());
  CHECK_FALSE(jobs.has_failed({1, 0}));
  CHECK_FALSE(jobs.mark_analysed(1));
}

TEST_CASE("job table: it knows the oldest waiting job, and keeps all reports") {
  JobTable jobs(false);
  for (const std::uint64_t job : {1U, 2U}) jobs.offer(agent(9), job_of_two_stages(job));
  jobs.drop(1);
  CHECK(jobs.first_waiting_arrival() == 1);
  jobs.begin(2, Time(), std::vector<Duration>(2));
  for (const std::uint64_t job : {5U, 2U, 2U, 3U}) jobs.close(share(HierarchyReport{.job = job}));
  CHECK(jobs.empty());
  CHECK(jobs.begun() == 0);
  CHECK(jobs.report(5) != nullptr);
  CHECK(jobs.report(2) != nullptr);
  CHECK(jobs.first_or_latest().job == 2);
}

TEST_CASE("job table: a completed task needs its role only if its result stays at the worker") {
  for (const bool direct_data : {false, true}) {
    JobTable jobs(direct_data);
    jobs.offer(agent(9), job_of_two_stages(1));
    jobs.begin(1, Time(), std::vector<Duration>(2)).settle(0, true, 0, {});
    CHECK(jobs.needed_kinds(2) == (direct_data ? 0b11 : 0b10));
    CHECK(jobs.remaining_tasks().size() == (direct_data ? 2 : 1));
  }
}

}  // namespace conclave
