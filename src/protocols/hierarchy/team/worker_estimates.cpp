#include "protocols/hierarchy/team/worker_estimates.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "protocols/hierarchy/role_switching.hpp"

namespace conclave {

namespace {

WorkerLoads::Booking booking_of(const TaskAssignment& assignment) {
  return {assignment.worker, assignment.takes, assignment.due, assignment.slots, assignment.memory()};
}

}  // namespace

std::vector<AgentId> subordinate_by_node(const std::vector<OrgNode>& nodes) {
  std::vector<AgentId> heads(nodes.size(), kNobody);
  for (std::size_t i = 1; i < nodes.size(); i++)
    heads[i] = nodes[i].parent == 0 ? nodes[i].holder : heads[nodes[i].parent];
  return heads;
}

WorkerEstimates::WorkerEstimates(const TeamRules& rules) : rules_(rules) {}

WorkerEstimates::~WorkerEstimates() = default;

bool WorkerEstimates::follows_plan(const HierarchyDelegate& order) const {
  if (order.only == kNobody || !workforce_.can(order.only, work_of(order))) return false;
  if (order.binding_plan && !rules_.rebalance) return true;
  return !speeds_.is_corrected(order.only) || details_of(order.task).previous != kNoTask;
}

bool WorkerEstimates::leaves_schedule(const HierarchyDelegate& order, AgentId worker) const {
  return order.binding_plan && speeds_.is_corrected(order.only) && worker != order.only;
}

bool WorkerEstimates::is_pinned(const HierarchyDelegate& order) const {
  return !rules_.rebalance || (order.binding_plan && follows_plan(order));
}

Duration WorkerEstimates::at_slowest_contractor(AgentId worker, Duration expected) const {
  if (rules_.slowest_contractor == 0 || !workforce_.has(worker)) return expected;
  const std::uint64_t own_speed = workforce_.kind(worker).speed;
  if (own_speed <= rules_.slowest_contractor) return expected;

  const double slowdown = static_cast<double>(own_speed) / static_cast<double>(rules_.slowest_contractor);
  return Duration(static_cast<std::int64_t>(std::min(static_cast<double>(expected.count()) * slowdown, 1e18)));
}

void WorkerEstimates::reset(Time now, const std::vector<OrgNode>& nodes) {
  workforce_.clear();
  loads_.clear();
  speeds_.clear();

  const std::vector<AgentId> heads = subordinate_by_node(nodes);
  for (std::size_t i = 1; i < nodes.size(); i++) {
    const OrgNode& node = nodes[i];
    if (node.skills == 0) continue;
    workforce_.add(node.holder, {index(heads[i]), node.skills, std::max<std::uint64_t>(1, node.speed), node.paces}, now,
                   node.cores, node.memory);
  }

  const bool switches = std::ranges::any_of(nodes, [](const OrgNode& node) { return node.assigned.has_value(); });
  expected_roles_ = switches ? std::make_unique<ExpectedRoles>(nodes, expected_roles_.get()) : nullptr;
}

void WorkerEstimates::book(const HierarchyDelegate& order, const Workforce::Choice& choice) {
  if (choice.worker == kNobody) return;
  CONCLAVE_ASSERT(workforce_.has(choice.worker));
  if (expected_roles_) expected_roles_->note_task(choice.worker, role_bit(order), choice.done);

  // A task that overtakes others ends early, and delays them.
  const Time busy =
      workforce_.cores(choice.worker) > 1 ? choice.done : std::max(choice.done, choice.free + choice.takes);
  loads_.book(workforce_, {choice.worker, choice.takes, busy, choice.slots, details_of(order.task).memory});
}

void WorkerEstimates::rebook(Time now, const TaskAssignment& assignment) {
  loads_.rebook(workforce_, now, booking_of(assignment));
}

void WorkerEstimates::release(Time now, const TaskAssignment& assignment) {
  loads_.release(workforce_, now, booking_of(assignment));
}

void WorkerEstimates::book_provisionally(const Workforce::Choice& choice) {
  CONCLAVE_ASSERT(choice.worker != kNobody);
  workforce_.book(choice.worker, choice.done, choice.slots, choice.memory);
}

void WorkerEstimates::cancel_provisional(Time now, const std::vector<Workforce::Choice>& bookings) {
  cancel_provisional_bookings(workforce_, now, bookings);
}

std::set<AgentId> WorkerEstimates::soonest_workers(Time now, const HierarchyJob& job) {
  std::set<AgentId> workers;
  std::vector<Workforce::Choice> bookings;
  for (const auto* tasks : {&job.tasks, &job.later})
    for (const JobTask& task : *tasks) {
      const auto soonest = [&](bool by_role) {
        return workforce_.soonest({task.flops, task.kind, by_role, task.details ? &*task.details : nullptr}, {}, now,
                                  [now](std::uint32_t) { return now; });
      };
      Workforce::Choice choice = soonest(task.kind != kNoSkill);
      if (choice.worker == kNobody) choice = soonest(false);
      if (choice.worker == kNobody) continue;

      choice.done = std::min(choice.done, Time(kPlanningHorizon));
      workers.insert(choice.worker);
      book_provisionally(bookings.emplace_back(choice));
    }

  cancel_provisional(now, bookings);
  return workers;
}

void WorkerEstimates::learn(Time now, AgentId worker, const HierarchyDelegate& order, Duration taken,
                            bool is_measured) {
  // The time of a sold task is that of a contractor, from whom every other seller can buy too.
  if (!rules_.restores_speeds) return;

  const TaskDetails& details = details_of(order.task);
  if (order.kind != OrderKind::by_role || !workforce_.has(worker) || !details.follows_speed()) return;

  // Some copy has a result by now, so the actual work is known. A wrong estimate of it says nothing about the worker.
  const std::uint64_t speed = workforce_.kind(worker).speed_at(order.task.kind);
  const Duration expected = work_time(order.task.actual_flops, speed) / std::max(1U, details.cores);
  speeds_.note_task(workforce_, now, worker, {expected, taken, is_measured});
}

}  // namespace conclave
