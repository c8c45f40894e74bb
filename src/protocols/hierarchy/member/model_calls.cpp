// Tasks that are conversations with a language model. The root plans with the mean duration on the group's model, each
// manager adds to the context, and the worker's caller makes the calls (labour.hpp).

#include <algorithm>
#include <utility>

#include "protocols/hierarchy/job_script.hpp"
#include "protocols/hierarchy/member/detail/task_flow.hpp"
#include "protocols/models/caller/model_caller.hpp"

namespace conclave {

/// Roles and ranks are designed from work, so a task also gets the work that takes this member as long as its calls.
HierarchyJobPtr TaskFlow::with_call_times(const HierarchyJobPtr& job) const {
  if (!caller_ || !has_calls(*job)) return job;
  const auto speed = static_cast<double>(profile_.machine.speed > 0 ? profile_.machine.speed : options_.speed.flops);
  HierarchyJob timed = *job;
  std::shared_ptr<const CallPlan> plan;  // neighbours often share it
  Duration expected{};
  for (auto* tasks : {&timed.tasks, &timed.later})
    for (JobTask& task : *tasks) {
      if (!details_of(task).calls || !task.details->calls->plan) continue;
      TaskCalls& calls = *task.details->calls;
      if (std::exchange(plan, calls.plan) != calls.plan) {
        const Duration trips = repeated(2 * options_.latency, plan->turns);
        expected = std::min(std::min(caller_->estimate({.plan = *plan}).duration, kTaskTimeMax) + trips, kTaskTimeMax);
      }
      calls.expected = expected;
      task.flops = task.actual_flops =
          static_cast<std::uint64_t>(std::clamp(seconds(expected) * speed, 1.0, static_cast<double>(kTaskFlopsMax)));
    }
  return share(std::move(timed));
}

OrderPtr TaskFlow::with_delegation_context(const OrderPtr& order) const {
  if (options_.delegation_tokens == 0 || !details_of(order->task).calls) return order;
  HierarchyDelegate longer = *order;
  longer.task.details->calls->context_tokens += options_.delegation_tokens;
  return share(std::move(longer));
}

bool TaskFlow::on_caller_input(const View& view, const Input& input, Outbox& out) {
  return caller_->handle(view, input, out);
}

/// A report can start the next conversation, which a budget can end at once.
void TaskFlow::report_conversations(const View& view, Outbox& out) {
  while (const std::optional<ConversationResult> ended = caller_->take_result())
    report_own_result(view, labour_.finish(view, *ended, out), out);
}

}  // namespace conclave
