// The keys of `outcome.models` and `outcome.voting`.

#include <string>
#include <vector>

#include "core/results/result_key_lists.hpp"
#include "observers/outcomes/outcome_keys.hpp"

namespace conclave {

namespace {

constexpr const char* kRefusalReasonKeys =
    "total requests tokens input_tokens output_tokens concurrency error too_large spending_limit invalid unknown_key "
    "budget";

/// The keys that the whole run, each group of providers and each model have.
std::vector<ResultKeys> model_usage_keys() {
  return {
      {"cost", "cost of all billed calls, also those of Byzantine agents; null if no model has prices"},
      {"abandoned_cost", "cost of the billed calls that their callers ended without the reply"},
      {"tokens{input cached output}", "tokens of all billed calls; `input` includes `cached`"},
      {"cache_written_tokens", "tokens written to a `cache`"},
      {"calls{sent replied failed timed_out cancelled open}", "all attempts of calls, and their state at the caller"},
      {"calls{retries fallbacks}", "repeated attempts at one model, and first attempts at a fallback"},
      {"calls{admitted billed}", "calls that were admitted and billed, as the providers count them"},
      {"calls{truncated}", "billed calls that `max_tokens` ended"},
      {"calls{abandoned}", "billed calls that their callers ended without the reply"},
      {std::string("refusals{") + kRefusalReasonKeys + "}",
       "refusals as the providers count them, in total and by reason"},
  };
}

/// Returns the keys of model_usage_keys() as one list.
std::string all_model_usage_keys() {
  std::string keys;
  for (const ResultKeys& each : model_usage_keys()) keys += each.keys + " ";
  return keys;
}

std::vector<ResultKeys> model_task_keys() {
  return {
      {"spending_limit", "the sum of the spending limits of all providers; null if one has none"},
      {"placeholders",
       "a gateway's generated replies without a stated length. With any, the costs and latencies of calls and tasks "
       "are null, also in `performance`"},
      {"tasks{begun completed failed open}",
       "tasks that call models, in total and by their state. A task is a request of a `model_client`, a poll, a job, "
       "an auctioned task, or what a Python agent marks with `begin_task()` or serves with `call(request=)`. A poll "
       "without a result is a failed task here"},
      {"tasks{unattributed_cost}", "cost of the calls that belong to no task"},
      {"tasks{" + summary_keys("latency_ns") + "}", "latency of completed tasks, from the offer of their request"},
      {"tasks{" + summary_keys("cost") + "}",
       "cost of completed and failed tasks, including all calls that any agent makes for them"},
      {"conversations{begun completed failed cancelled open}", "conversations, in total and by their state"},
      {std::string("failures{timeout ") + kRefusalReasonKeys + "}", "the failed conversations, by their last reason"},
      {summary_keys("latency_ns"),
       "latency of completed conversations; that of a `model_client` counts from the offer"},
      {summary_keys("waiting_ns"), "the part of a conversation's latency outside tools and calls that got a reply"},
      {summary_keys("call_latency_ns"), "time from sending a call to its reply"},
  };
}

std::vector<ResultKeys> model_answer_keys() {
  return {
      {"results correct accepted_wrong undecided unfinished",
       "results of the tasks that honest agents took up. `results` is the sum of `correct`, `accepted_wrong` and "
       "`undecided`, and the last includes those `unfinished` at the end. A run has none if its agents use only "
       "Python's `complete()`"},
      {"distinct_tasks", "the number of different tasks among the results"},
      {"accuracy%", "accuracy, which is `correct` / `results`"},
      {"accuracy_low% accuracy_high%",
       "the 95% Wilson interval of the accuracy. Groups with the same workload face the same tasks, so the sample size "
       "is (Σ m)² / Σ m², where m is the number of results of a task. It covers only the sampling error, not that of "
       "the inputs"},
      {"accuracy_of_accepted%", "accuracy without the undecided results"},
      {"single_agent_accuracy%",
       "the mean input accuracy of the answers to the same tasks; for an accepted job, the product over its tasks"},
      {"cost_per_correct", "the cost of all calls, divided by `correct`"},
      {"reviews{accepted_right accepted_wrong rejected_right rejected_wrong}",
       "reviews by their result and the truth, after any inversion by `wrong_answer`"},
      {"by_model[]{model$ kind$ answers right input_accuracy%}",
       "for each model and kind, its answers, the right ones, and its input accuracy"},
      definitions_key(),
  };
}

}  // namespace

std::vector<ResultKeys> models_result_keys() {
  const std::string usage = all_model_usage_keys();
  return joined_keys({
      model_usage_keys(),
      model_task_keys(),
      keys_below("answers{", model_answer_keys()),
      {
          {"purposes{NAME{conversations cost tokens{input cached output}}}",
           "usage by purpose, such as `work` and `review`"},
          {"providers{GROUP{" + usage + "}}", "usage of a group of providers, defined like that of the whole outcome"},
          {"providers{GROUP{models{MODEL{" + usage + summary_keys("call_latency_ns") + "}}}}",
           "usage of one model at a group of providers, defined like that of the whole outcome"},
      },
  });
}

std::vector<ResultKeys> voting_result_keys() {
  return {
      {"polls decided open", "all polls, those with a result, and those that are still open"},
      {"undecided{split_vote}",
       "polls in which no answer could have had enough votes; `work.polls` counts them as completed"},
      {"undecided{tie}", "polls in which several answers have the most votes; `work.polls` counts them as completed"},
      {"undecided{too_few_votes}",
       "polls in which abstentions or absent votes could have given an answer enough; `work.polls` counts them as "
       "failed"},
      {"undecided{no_tally}", "polls for which too few replicas reported a result; `work.polls` counts them as failed"},
      {"votes{counted abstained missed_deadline not_needed}",
       "votes of all polls, by their fate; `not_needed` had not arrived when a poll ended `early`"},
      {"unanimous unanimous_wrong",
       "polls in which every sample has the same answer, and those of them with a wrong one"},
      {"agreed_by_replicas agreed_by_replicas_wrong",
       "results on which replicas have agreed, and the wrong ones among them"},
      {summary_keys("latency"), "latency of polls, in nanoseconds"},
      definitions_key(),
  };
}

}  // namespace conclave
