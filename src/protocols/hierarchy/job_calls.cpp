#include "protocols/hierarchy/job_calls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/roster.hpp"
#include "protocols/hierarchy/member/member_options.hpp"
#include "protocols/models/caller/model_caller.hpp"

namespace conclave {

namespace {

/// The value of a key, or the map itself if the user did not write the key.
const Value& key_or_map(const Value& map, std::string_view key) {
  const Value* value = map.is_map() ? map.find(key) : nullptr;
  return value ? *value : map;
}

const Value& item_or_list(const Value& list, std::size_t position) {
  return position < list.items.size() ? list.items[position] : list;
}

/// Whether the test holds for any task or type of the job, with the job's defaults. `own` is null for generated tasks.
bool any_task(const JobSection& job, const std::function<bool(const TaskRules& rules, const TaskSection* own)>& test) {
  const auto with_defaults = [&](const TaskSection& task) { return test(task.over(job), &task); };
  return (job.graph.empty() && test(job, nullptr)) || std::ranges::any_of(job.graph, with_defaults) ||
         std::ranges::any_of(job.types, with_defaults);
}

bool calls_models(const JobSection& job) {
  return any_task(job, [](const TaskRules& rules, const TaskSection*) { return rules.has_calls(); });
}

/// Returns the options of the members' caller, once for each model that a member has. The list is empty without a
/// caller.
std::vector<CallerOptions> callers_of(const Value& member) {
  Diagnostics none;  // the members report their own errors
  const std::optional<MemberOptions> options = ParamType<MemberOptions>::read(member, none);
  if (!options || !options->caller) return {};

  std::vector<CallerOptions> callers{*options->caller};
  std::set<std::string> seen;
  for (const ProfileSection& profile : options->profiles)
    if (profile.model && seen.insert(*profile.model).second)
      callers.emplace_back(*options->caller).model = profile.model;
  return callers;
}

class JobCallsCheck {
 public:
  JobCallsCheck(const JobSection& job, const Value& written, const Group& members, const Value& member,
                const Deployment& deployment, Diagnostics& diagnostics)
      : job_(job),
        written_(written),
        members_(members),
        callers_(callers_of(member)),
        deployment_(deployment),
        diagnostics_(diagnostics) {}

  void run() {
    if (job_.graph.empty()) check_task(job_, nullptr, written_);
    for (std::size_t i = 0; i < job_.graph.size(); i++)
      check_task(job_.graph[i].over(job_), &job_.graph[i], item_or_list(key_or_map(written_, "graph"), i));
    for (std::size_t i = 0; i < job_.types.size(); i++)
      check_task(job_.types[i].over(job_), &job_.types[i], item_or_list(key_or_map(written_, "types"), i));

    if (!job_.budget) return;
    const CallPlan priced{
        .input_tokens = TokenCount::fixed(1), .output_tokens = TokenCount::fixed(1), .budget = job_.budget};
    for (const CallerOptions& caller : callers_)
      caller.check_plan(priced, deployment_, key_or_map(written_, "budget").at, diagnostics_);
  }

 private:
  /// The task's own value of the key, or else the job's.
  const Value& rule_of(const Value& task, std::string_view key) const {
    return key_or_map(task.is_map() && task.find(key) ? task : written_, key);
  }

  void check_task(const TaskRules& rules, const TaskSection* own, const Value& task) {
    if (!rules.has_calls()) return;
    if (rules.attempts > kCallAttemptsMax)
      diagnostics_.error(rule_of(task, "attempts").at,
                         fmt::format("{} attempts for a task with `calls`", *rules.attempts),
                         fmt::format("expected at most {}", kCallAttemptsMax));
    if (rules.review && rules.review->calls)
      check_plan(*rules.review->calls, key_or_map(rule_of(task, "review"), "calls"));

    if (!rules.calls) return;
    check_plan(*rules.calls, rule_of(task, "calls"));
    if (own && (own->times || own->actual_work)) {
      const std::string_view key = own->times ? "times" : "actual_work";
      diagnostics_.error(key_or_map(task, key).at, fmt::format("`{}` for a task with `calls`", key),
                         "its duration comes from the model; to mix both sorts of task, give `calls` to single tasks");
    }
  }

  void check_plan(const CallPlan& plan, const Value& calls) {
    if (callers_.empty())
      diagnostics_.error(calls.at, fmt::format("`calls`, but the members of `{}` have no model", members_.name),
                         "expected `hierarchy_member: { caller: { provider: GROUP, model: NAME } }`");
    for (const CallerOptions& caller : callers_) caller.check_plan(plan, deployment_, calls.at, diagnostics_);
  }

  const JobSection& job_;
  const Value& written_;
  const Group& members_;
  const std::vector<CallerOptions> callers_;
  const Deployment& deployment_;
  Diagnostics& diagnostics_;
};

}  // namespace

Conversation conversation_of(const HierarchyDelegate& order, const std::string& model, const ModelCaller& caller,
                             const Roster& roster) {
  const TaskDetails& details = *order.task.details;
  const TaskCalls& calls = *details.calls;
  Conversation conversation{.plan = *calls.plan, .task = calls.key, .sample = calls.sample, .reviewed = calls.reviewed};
  if (details.origin == TaskOrigin::review) {
    conversation.purpose = "review";
  } else if (calls.sample > 0) {
    conversation.purpose = "rework";
  }

  conversation.context_tokens = std::min(calls.context_tokens, kCallTokensMax);
  conversation.model = model;
  if (calls.job_budget) conversation.account = {.key = order.name.job + 1, .limit = *calls.job_budget};

  if (order.name.job >> 32 >= roster.size()) return conversation;  // a Byzantine manager can name any job
  const AgentId owner = agent(order.name.job >> 32);
  conversation.account_keeper = caller.sole_provider().value_or(owner);
  conversation.part_of = {owner, task_key(roster.group_of(owner).agents.rank(owner), order.name.job & UINT32_MAX)};
  return conversation;
}

CallsResult result_of(const TaskCalls& calls, const ConversationResult& conversation) {
  if (conversation.result == CallResult::budget || conversation.result == CallResult::spending_limit)
    return {.end = AttemptEnd::budget};
  if (!conversation.ok()) return {.end = AttemptEnd::failed};
  return {.end = calls.reviewed && !conversation.accepted ? AttemptEnd::rejected : AttemptEnd::succeeded,
          .answer = calls.reviewed.value_or(conversation.answer),
          .output_tokens = conversation.last_turn.output};
}

std::string profile_model(const std::vector<ProfileSection>& profiles, std::uint32_t rank) {
  std::string model;
  for (const ProfileSection& profile : profiles)
    if (rank >= profile.first && rank - profile.first < profile.count) model = profile.model.value_or("");
  return model;
}

void check_member_models(const MemberOptions& options, const Deployment& deployment, const Value& written,
                         Diagnostics& diagnostics) {
  if (options.caller) options.caller->check(deployment, written, "caller", diagnostics);
  for (std::size_t i = 0; i < options.profiles.size(); i++) {
    const std::optional<std::string>& model = options.profiles[i].model;
    if (!model) continue;
    const Location at = key_or_map(item_or_list(key_or_map(written, "profiles"), i), "model").at;
    if (!options.caller) {
      diagnostics.error(at, "a profile has a `model`, but the group has no `caller`",
                        "expected `caller: { provider: GROUP }` beside `profiles`");
      continue;
    }
    options.caller->check_model(*model, deployment, at, diagnostics);

    if (!options.caller->budget) continue;
    CallerOptions own = *options.caller;
    own.model = model;
    const CallPlan priced{
        .input_tokens = TokenCount::fixed(1), .output_tokens = TokenCount::fixed(1), .budget = own.budget};
    own.check_plan(priced, deployment, at, diagnostics);
  }
}

void report_unused_caller(const MemberOptions& options, const Deployment& deployment, Derivation& derivation) {
  if (!options.caller) return;
  for (const Group& group : deployment.roster.groups()) {
    const Value* owner = deployment.estimate.options(group.name, ProtocolCatalog::built_in_name("job_owner"));
    if (!owner || owner->find("members")->text != deployment.group.name) continue;
    const std::optional<JobSection> job = option_in<JobSection>(owner, "job");
    if (!job || calls_models(*job)) return;
  }
  derivation.no_effect("caller", "has no effect, because no job has a task with `calls`");
}

void check_job_calls(const JobSection& job, const Value& written, const Group& members, const Deployment& deployment,
                     Diagnostics& diagnostics) {
  const Value* member = deployment.estimate.options(members.name, ProtocolCatalog::built_in_name("hierarchy_member"));
  if (member && calls_models(job)) JobCallsCheck(job, written, members, *member, deployment, diagnostics).run();
}

void report_unused_call_options(const JobSection& job, const Group& members, const NetworkEstimate& estimate,
                                Derivation& derivation) {
  if (!calls_models(job)) {
    if (job.budget) derivation.no_effect("job.budget", "has no effect without `calls`");
    return;
  }

  const auto note_if = [&](std::string_view option, const auto& has) {
    if (any_task(job, [&](const TaskRules& rules, const TaskSection* own) { return rules.calls && has(rules, own); }))
      derivation.no_effect("job", fmt::format("has tasks with `calls`, on which {} has no effect", option));
  };
  note_if("`variation`", [](const TaskRules& rules, const TaskSection*) { return rules.variation.has_value(); });
  note_if("`time_slice`", [](const TaskRules& rules, const TaskSection*) { return rules.time_slice.has_value(); });
  note_if("`uncertainty`", [&](const TaskRules&, const TaskSection* own) {
    return (own ? own->uncertainty : job.uncertainty).value() > 0;
  });
  note_if("`spread`", [&](const TaskRules&, const TaskSection* own) { return !own && job.spread.value() > 0; });
  note_if("`work`", [&](const TaskRules&, const TaskSection* own) {
    return own && !own->calls && !job.file && own->work.flops != TaskSection().work.flops;
  });

  if (sells_work(estimate, members))
    derivation.no_effect("job",
                         "has tasks with `calls`, which `auctioned` does not sell: the members make these calls");
}

}  // namespace conclave
