#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "protocols/hierarchy/team/detail/running_tasks.hpp"

namespace conclave {

using namespace std::chrono_literals;

namespace {

/// A worker that has received the tasks 2, 1 and 0 in this order, at 1 s, 2 s and 3 s.
struct WatchedWorker {
  using Tasks = std::vector<std::uint32_t>;

  explicit WatchedWorker(std::uint32_t cores_of_task_1 = 1) {
    for (std::uint32_t task = 0; task < 3; task++) {
      const JobTask work{.details = TaskDetails{.cores = task == 1 ? cores_of_task_1 : 1}};
      given[{1, task}] = {.order = share(HierarchyDelegate{.name = {1, task}, .task = work}),
                          .since = Time(1s * (3 - task)),
                          .unsent = false,
                          .delivery = 3 - task};
    }
  }
  Tasks running(std::int64_t cores, Time given_by = Time(3s)) const {
    Tasks numbers;
    for (const TaskName name : tasks.among(given, cores, given_by)) numbers.push_back(name.task);
    return numbers;
  }

  TaskAssignments given;
  RunningTasks tasks;
};

}  // namespace

TEST_CASE("running tasks: a worker starts its tasks in the order of their arrival, while it has cores for the next") {
  struct Row {
    std::int64_t cores;
    std::uint32_t cores_of_task_1;
    WatchedWorker::Tasks running;
  };
  for (const Row& row : std::vector<Row>{{0, 1, {}}, {1, 1, {2}}, {2, 1, {1, 2}}, {2, 2, {2}}, {4, 2, {0, 1, 2}}}) {
    CAPTURE(row.cores);
    CHECK(WatchedWorker(row.cores_of_task_1).running(row.cores) == row.running);
  }
}

TEST_CASE("running tasks: an undelivered or finished task takes no core") {
  WatchedWorker worker;
  worker.given.at({1, 2}).finished = true;
  worker.given.at({1, 1}).transfer = 7;
  CHECK(worker.running(1) == WatchedWorker::Tasks{0});
}

TEST_CASE("running tasks: a redundant copy and a later task take a core, but are not blamed") {
  WatchedWorker worker;
  worker.given.at({1, 2}).redundant = true;
  CHECK(worker.running(1).empty());
  CHECK(worker.running(3, Time(2s)) == WatchedWorker::Tasks{1});
}

TEST_CASE("running tasks: the list in the newest heartbeat overrides the order of arrival") {
  WatchedWorker worker;
  worker.tasks.note_heartbeat(Time(6s), {.sent = Time(5s), .running = std::vector<TaskName>{{1, 0}, {9, 9}}});
  CHECK(worker.running(1) == WatchedWorker::Tasks{0});
  worker.tasks.note_heartbeat(Time(7s), {.sent = Time(4s)});
  CHECK(worker.running(1) == WatchedWorker::Tasks{0});
  CHECK(worker.tasks.heard() == Time(7s));
  worker.tasks.note_heartbeat(Time(8s), {.sent = Time(7s)});
  CHECK(worker.running(1) == WatchedWorker::Tasks{2});
}

}  // namespace conclave
