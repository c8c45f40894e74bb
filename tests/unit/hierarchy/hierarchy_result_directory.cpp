#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "protocols/hierarchy/root/detail/result_directory.hpp"

namespace conclave {
namespace {

/// Agent 1 has completed task 0, whose large result the tasks 1 and 2 need. Agent 2 executes those.
struct ForkedJob {
  using Resumed = std::vector<ResultDirectory::Resumed>;

  ForkedJob() {
    ledger.settle(0, true, 0, {});
    directory.note_result({1, 0}, agent(1));
  }
  /// Returns true if the task is parked.
  bool ask_for_input(std::uint32_t task) {
    return directory.locate(ledger, members, agent(2), {.name = {1, task}, .inputs = {0}}, out);
  }

  std::vector<JobTask> tasks{{.bytes = 1'000'000}, {.after = {0}}, {.after = {0}}};
  TaskLedger ledger{kNobody, share(HierarchyJob{.job = 1, .tasks = tasks}), Time(), std::vector<Duration>(3)};
  Profiles members{{agent(1), Profile()}, {agent(2), Profile()}};
  ResultDirectory directory;
  Outbox out;
};

}  // namespace

TEST_CASE("result directory: a lost result is computed once more, and its successors wait for it") {
  ForkedJob job;
  job.members.erase(agent(1));
  CHECK(job.ask_for_input(1));
  CHECK(job.directory.resume(job.ledger, job.members) == ForkedJob::Resumed{{.task = 0, .repeats = true}});
  CHECK(job.ask_for_input(2));
  CHECK(job.directory.resume(job.ledger, job.members).empty());
  CHECK(job.directory.needs_worker(job.ledger, {1, 0}));
  CHECK_FALSE(job.directory.needs_worker(job.ledger, {1, 1}));

  job.directory.note_result({1, 0}, agent(2));
  CHECK(job.directory.resume(job.ledger, job.members) == ForkedJob::Resumed{{.task = 1}, {.task = 2}});
  CHECK_FALSE(job.directory.needs_worker(job.ledger, {1, 0}));
}

TEST_CASE("result directory: only its holder can report a result as lost") {
  ForkedJob job;
  job.directory.note_loss({1, 0}, agent(2), job.members);
  CHECK_FALSE(job.ask_for_input(1));
  job.directory.note_loss({1, 0}, agent(1), job.members);
  CHECK(job.ask_for_input(1));
}

TEST_CASE("result directory: a pushed result is sent again only at the worker's second request") {
  ForkedJob job;
  for (const std::uint32_t successor : {1, 2})
    job.directory.push(job.ledger, job.members, {.name = {1, 0}, .worker = agent(1)}, successor, agent(2), job.out);
  job.ask_for_input(1);
  CHECK(job.out.effects().size() == 1);
  job.ask_for_input(1);
  CHECK(job.out.effects().size() == 2);
}

}  // namespace conclave
