// Tasks that are conversations with a language model. The root plans with the mean duration on the group's model, each
// manager adds to the context, and the worker's caller makes the calls (labour.hpp).
//
// Attempt n is sample n - 1 of its task, whichever worker runs it. Its purpose is `work` at first, and then `rework`.
// `attempts` is at most 100. A review reads the attempt that it judges. If the reviewer's model rejects the answer, the
// next attempt goes to the same worker. If the conversation of the attempt or its review fails, the next attempt goes
// to any worker. If a budget or a `spending_limit` refuses a call, the task fails at once, and other tasks continue.
//
// `fails` and `accept` apply in addition, whatever the answer is. Attempts and reviews that only a model's result can
// make necessary do not count towards `created_most`. The first task of a job is the one that a `model_client` with the
// same workload faces, and takes the replayed token counts.
//
// The root cannot know the wait for a rate limit, so some rules change. A member whose calls miss a deadline loses the
// task, but is not dismissed. A root that has given out calls accuses no manager of favouring a subordinate. The
// default bounds of `completion` and `prediction` leave out the time in which any live member has a conversation.
//
// The input of the first turn is `input_tokens`, plus `delegation_tokens` for each level of managers. It also has the
// last output of each predecessor, of the creating task, and of all rejected attempts and their reviews.

#include <algorithm>
#include <map>
#include <utility>

#include "protocols/hierarchy/job_script.hpp"
#include "protocols/hierarchy/member/detail/task_flow.hpp"
#include "protocols/models/caller/model_caller.hpp"

namespace conclave {

namespace {

/// The caller's estimate is for the token counts of one task. Where these vary, this averages it over many tasks.
Duration mean_conversation_time(const ModelCaller& caller, const CallPlan& plan) {
  constexpr std::int64_t kSampledTasks = 256;
  const bool is_fixed = plan.output_tokens && plan.output_tokens->distribution == DurationLaw::fixed;
  const std::int64_t samples = is_fixed ? 1 : kSampledTasks;
  Conversation conversation{.plan = plan};
  Duration total{};
  for (std::int64_t sample = 0; sample < samples; sample++, conversation.task++)
    total += std::min(caller.estimate(conversation).duration, kTaskTimeMax);
  return total / samples;
}

}  // namespace

/// Roles and ranks are designed from work, so a task also gets the work that takes this member as long as its calls.
HierarchyJobPtr TaskFlow::with_call_times(const HierarchyJobPtr& job) const {
  if (!caller_ || !has_calls(*job)) return job;

  const auto speed = static_cast<double>(profile_.machine.speed > 0 ? profile_.machine.speed : options_.speed.flops);
  HierarchyJob timed = *job;
  std::map<const CallPlan*, Duration> times;  // only looked up; many tasks share a plan
  for (auto* tasks : {&timed.tasks, &timed.later})
    for (JobTask& task : *tasks) {
      if (!details_of(task).calls || !task.details->calls->plan) continue;
      TaskCalls& calls = *task.details->calls;
      const auto [known, is_new] = times.try_emplace(calls.plan.get());
      Duration& expected = known->second;
      if (is_new) {
        const Duration trips = repeated(2 * options_.latency, calls.plan->turns);
        expected = std::min(mean_conversation_time(*caller_, *calls.plan) + trips, kTaskTimeMax);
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
