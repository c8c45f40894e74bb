// The sums and indexes with which a root avoids a visit to all its jobs or workers.

#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "protocols/hierarchy/forecast/job_backlog.hpp"
#include "protocols/hierarchy/root/detail/job_demands.hpp"
#include "protocols/hierarchy/team/detail/resource_index.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

TaskPrecedence of_priority(std::uint32_t priority) {
  return {priority, 0, Duration()};
}

void queue_job(JobBacklog& backlog, std::uint64_t job, std::uint64_t flops, std::uint32_t priority) {
  QueuedWork work{.chain_flops = static_cast<double>(flops), .least = of_priority(priority)};
  work.existing.add(0, flops, 0);
  backlog.begin(job, static_cast<double>(flops));
  backlog.queue_newcomer(work);
}

std::vector<AgentId> workers_with_room(const ResourceIndex& resources, const WorkerResources& needs) {
  std::vector<AgentId> all;
  ResourceIndex::WorkersWithRoom workers(resources, needs);
  for (AgentId worker = workers.next(); worker != kNobody; worker = workers.next()) all.push_back(worker);
  return all;
}

}  // namespace

TEST_CASE("job backlog: the sums stand for the queued jobs unless a new job overtakes one") {
  JobBacklog backlog;
  queue_job(backlog, 1, 100, 1);
  queue_job(backlog, 2, 10, 2);
  CHECK(backlog.visited().empty());
  CHECK(backlog.queued_before(of_priority(1))->existing.flops.at(0) == 110);
  CHECK_FALSE(backlog.queued_before(of_priority(2)).has_value());

  backlog.note_started(1);
  CHECK(backlog.visited() == std::set<std::uint64_t>{1});
  CHECK(backlog.queued_before(of_priority(2))->existing.flops.at(0) == 10);
  CHECK(backlog.queued_before(of_priority(2))->chain_flops == 10);

  backlog.begin(3, 1);
  backlog.note_started(3);
  CHECK_FALSE(backlog.newcomer().has_value());
}

TEST_CASE("job backlog: no sum is used while it could be rounded") {
  JobBacklog backlog;
  queue_job(backlog, 1, 3, 0);
  queue_job(backlog, 2, UINT64_MAX, 0);
  CHECK_FALSE(backlog.queued_before(of_priority(0)).has_value());

  backlog.end(2);
  CHECK(backlog.queued_before(of_priority(0))->existing.flops.at(0) == 3);
}

TEST_CASE("job demands: a constraint counts once for each job, and ends with the last one") {
  const JobTask wide{.kind = 1, .details = TaskDetails{.cores = 4}};
  const HierarchyJob first{.tasks = {wide, wide}}, second{.tasks = {wide, {.kind = 0}}};
  JobDemands demands;
  demands.add(first);
  demands.add(second);
  CHECK(demands.kinds(2) == 0b11);
  CHECK(demands.kinds(1) == 0b01);
  REQUIRE(demands.constraints().size() == 1);
  CHECK(demands.constraints().begin()->second.lists == 2);

  demands.remove(second);
  CHECK(demands.kinds(2) == 0b10);
  demands.remove(first);
  CHECK(demands.constraints().empty());
}

TEST_CASE("resource index: a worker needs both the cores and the memory") {
  CHECK(workers_with_room(ResourceIndex(), {1, 0}).empty());

  ResourceIndex resources({agent(1), agent(3), agent(4), agent(7), agent(9)});
  resources.file(agent(1), {4, 1});
  resources.file(agent(3), {1, 8});
  resources.file(agent(9), {2, 2});
  CHECK(workers_with_room(resources, {1, 0}) == std::vector{agent(1), agent(3), agent(9)});
  CHECK(workers_with_room(resources, {2, 2}) == std::vector{agent(9)});

  resources.file(agent(9), {});
  CHECK(workers_with_room(resources, {2, 2}).empty());
}

TEST_CASE("resource index: the earliest eligible worker wins, and the lowest rank among those that are overdue") {
  std::map<AgentId, Time> due{{agent(1), Time(9s)}, {agent(2), Time(5s)}, {agent(3), Time(3s)}};
  ResourceIndex resources({agent(1), agent(2), agent(3)});
  const auto earliest = [&](Duration now, AgentId ineligible) {
    const auto least_start = [&](AgentId worker, const WorkerResources&) { return std::optional(due.at(worker)); };
    return resources.earliest({2, 0}, Time(now), least_start, [&](AgentId worker) {
      return worker == ineligible ? std::nullopt : std::optional(std::max(Time(now), due.at(worker)));
    });
  };
  CHECK(earliest(1s, kNobody) == agent(3));
  CHECK(earliest(1s, agent(3)) == agent(2));
  CHECK(earliest(6s, kNobody) == agent(2));

  due[agent(1)] = Time(2s);
  resources.file(agent(1), {});
  CHECK(earliest(1s, kNobody) == agent(1));
}

}  // namespace conclave
