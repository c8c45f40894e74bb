// Rows of hierarchies: one of ten thousand members, a stream of jobs, and the assignment of a thousand roles to a
// thousand agents.

#include <fmt/format.h>

#include <limits>

#include "core/distribution.hpp"
#include "performance/bench/bench.hpp"
#include "performance/bench/play.hpp"
#include "performance/bench/process.hpp"
#include "protocols/hierarchy/root/assignment.hpp"

namespace conclave::bench {

namespace {

constexpr std::size_t kRoles = 1000;

Measurement ten_thousand_members() {
  return play(
             "platform: { star: { hosts: 10001, latency: 500us } }\n"
             "crypto: { signatures: modelled }\n"
             "agents:\n"
             "  - { group: member, count: 10000, stack: [hierarchy_member], hierarchy_member: { heartbeat: "
             "0s } }\n"
             "  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 10000, layers: 4, work: "
             "200Mf "
             "} }, workload: { requests: 1, every: 1s } }\n"
             "checks: [tree, completion, assignment_certificate, prediction]\n")
      .messages();
}

/// Costs from exp(1), in millionths: the optimum is near π²/6 = 1.64, greedy choice near H(1000) = 7.49.
AssignmentProblem thousand_by_thousand() {
  AssignmentProblem problem;
  problem.agents = kRoles;
  problem.counts.assign(kRoles, 1);
  problem.penalties.assign(kRoles, 1'000'000'000);
  problem.slots.assign(kRoles, 1);
  const Stream draws(1, "assignment");
  for (std::size_t i = 0; i < kRoles * kRoles; i++)
    problem.costs.push_back(static_cast<std::int64_t>(draw_exponential(draws.at(i)) * 1e6));
  return problem;
}

Measurement optimal() {
  const AssignmentProblem problem = thousand_by_thousand();
  const Stopwatch watch;
  const Solution solution = assign_optimally(problem);
  const double seconds = watch.seconds();
  const bool proven = bound_of(problem, solution.certificate) == solution.assignment.cost;
  return {seconds, proven ? static_cast<double>(kRoles) : 0};
}

Measurement greedy() {
  const AssignmentProblem problem = thousand_by_thousand();
  const Stopwatch watch;
  const RoleAssignment assignment = assign_greedily(problem);
  return {watch.seconds(), static_cast<double>(assignment.holders.size())};
}

/// Each job has as many tasks as there are members.
Case job_stream(std::string name, std::uint32_t members) {
  return {std::move(name), [=] {
            return messages_of_run("job_stream", {fmt::format("agents.member.count={}", members),
                                                  fmt::format("platform.star.hosts={}", members + 1),
                                                  fmt::format("agents.owner.job_owner.job.tasks={}", members)});
          }};
}

/// The start-up is subtracted, because it would hide some of the growth.
Row job_stream_row() {
  const auto growth = [](const Medians& medians) {
    const auto per_message = [&](const Measurement& run) {
      return (run.seconds - medians[2].seconds) / (run.work - medians[2].work);
    };
    return per_message(medians[0]) / per_message(medians[1]);
  };
  return {
      .title = "hierarchy/job_stream: 500 members",
      .counts = "messages",
      .cases = {job_stream("conclave", 500), job_stream("50 members", 50), job_stream("start-up", 3)},
      .targets =
          {{.against = 1, .sense = Target::Sense::at_most, .limit = 1.3, .unit = "× per message", .figure = growth}},
      .alike = std::numeric_limits<double>::infinity()};
}

}  // namespace

std::vector<Row> hierarchy_rows() {
  return {{.title = "10 000 members in one hierarchy, a job of 10 000 tasks",
           .counts = "messages",
           .cases = {{"conclave", ten_thousand_members}},
           .targets = {within_milliseconds(10'000)},
           .repeats = 3},
          {.title = "1 000 roles to 1 000 agents, the optimum with its proof; a quarter of what greedy costs",
           .counts = "roles",
           .cases = {{"conclave", optimal}, {"greedy choice", greedy}},
           .targets = {within_milliseconds(5000), times_faster(1, 0.001)},
           .repeats = 3},
          job_stream_row()};
}

}  // namespace conclave::bench
