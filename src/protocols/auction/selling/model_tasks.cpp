#include "protocols/auction/selling/model_tasks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/derivation.hpp"
#include "core/groups/group_stack.hpp"
#include "core/variants.hpp"
#include "core/work/offered_tokens.hpp"
#include "protocols/auction/bidder_options.hpp"
#include "protocols/models/caller/workload_calls.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {

namespace {

/// A call may take this many times its mean, which is the default cap of a random duration.
constexpr std::uint64_t kSlowCallFactor = 20;
constexpr Duration kCallsLimitMax = std::chrono::hours(24 * 365);

bool has_calls(const TaskOptions& plan) {
  return plan.calls.has_value();
}

/// Returns nothing unless the group's protocol is `bidder`.
std::optional<BidderOptions> bidder_options_of(const Deployment& deployment, const std::string& group) {
  return stack_options<BidderOptions>(deployment.estimate, group,
                                      version_in_stack(deployment.estimate, group, "bidder"));
}

Duration capped_sum(Duration a, Duration b) {
  return std::min(std::min(a, kCallsLimitMax) + std::min(b, kCallsLimitMax), kCallsLimitMax);
}

Duration longest_retry_waits(const CallerOptions& caller, const ProviderOptions& provider) {
  if (provider.retry_after) return repeated(std::max(caller.retry_after_cap, caller.backoff_cap), caller.retries);

  Duration sum{}, wait = caller.backoff;
  std::uint32_t left = caller.retries;
  for (; left > 0 && wait > Duration() && wait < caller.backoff_cap; left--, wait = capped_sum(wait, wait))
    sum = capped_sum(sum, wait);
  return capped_sum(sum, repeated(std::min(wait, caller.backoff_cap), left));
}

void check_task_calls(const TaskOptions& plan, const Deployment& deployment, Location at, Diagnostics& diagnostics) {
  if (deployment.group.protocol != ProtocolCatalog::built_in_name("auctioneer"))
    diagnostics.error(at, "`auctioned` sells computations, so its tasks cannot have `calls`",
                      "expected a group with the protocol `auctioneer`");
  if (plan.operations.flops > 0)
    diagnostics.error(at, fmt::format("`{}` has both `operations` and `calls`", plan.name), "expected one of them");
  if (plan.calls->recording.file.empty() && !(plan.calls->input_tokens && plan.calls->output_tokens))
    diagnostics.error(at, fmt::format("the `calls` of `{}` lack token counts, which all bidders must know", plan.name),
                      "expected `input_tokens` and `output_tokens`, or a `recording`");
}

}  // namespace

ModelTasks::ModelTasks(const AuctioneerOptions& options, const Deployment& deployment)
    : replayed_(offered_tokens(deployment.estimate, deployment.group.agents, deployment.self)),
      seed_(deployment.seed),
      rank_(deployment.group.agents.rank(deployment.self)),
      lot_(options.lot) {
  if (std::ranges::none_of(options.tasks, has_calls)) return;

  for (const std::string& name : options.bidders.names) {
    const std::optional<BidderOptions> bidder = bidder_options_of(deployment, name);
    if (!bidder || !bidder->caller) continue;

    const CallerOptions& caller = *bidder->caller;
    BidderGroup& group = bidders_.emplace_back(BidderGroup{.routes = {}, .margin = bidder->margin});
    for (const FallbackOptions& choice : caller.choices()) {
      const Group* providers = deployment.roster.find(*choice.provider);
      auto provider = std::make_shared<const ProviderOptions>(*provider_options(deployment.estimate, *providers));
      const Duration waits = longest_retry_waits(caller, *provider);
      group.routes.push_back({std::move(provider), *choice.model, waits});
    }
  }
}

void ModelTasks::check(const AuctioneerOptions& options, const Deployment& deployment, const Value& written,
                       Diagnostics& diagnostics) {
  std::optional<CallerOptions> caller;
  bool calls = false, computes = false;
  for (const std::string& name : options.bidders.names) {
    const std::optional<BidderOptions> bidder = bidder_options_of(deployment, name);
    calls = calls || !bidder || bidder->caller;
    computes = computes || !bidder || !bidder->caller;
    if (bidder && bidder->caller) caller = bidder->caller;
  }

  const Value* tasks = written.is_map() ? written.find("tasks") : nullptr;
  for (std::size_t i = 0; i < options.tasks.size() && !options.bidders.names.empty(); i++) {
    const TaskOptions& plan = options.tasks[i];
    const Location at = tasks && i < tasks->items.size() ? tasks->items[i].at : written.at;

    if (plan.calls) check_task_calls(plan, deployment, at, diagnostics);
    if (plan.calls && caller && diagnostics.empty()) caller->check_plan(*plan.calls, deployment, at, diagnostics);
    if (plan.calls && !calls)
      diagnostics.error(at, fmt::format("`{}` has `calls`, but no bidder has a model", plan.name),
                        "expected `caller` in the options of a group of bidders");
    if (!plan.calls && !computes)
      diagnostics.error(at, fmt::format("`{}` has no `calls`, but every bidder has a `caller`", plan.name),
                        "expected `calls` in the task, or bidders without `caller`");
  }
}

void ModelTasks::prepare(AuctionTask& task, const TaskOptions& plan, Outbox& out) const {
  if (!plan.calls) return;

  const std::uint64_t request = (task.number - 1) / lot_, part = (task.number - 1) % lot_;
  const CallSubject subject{.task = task_key(rank_, request + 1, part), .kind = plan.calls->kind};
  std::optional<TokenUsage> replayed;
  if (part == 0 && request < replayed_.size())
    replayed = {
        .input = replayed_[request].input, .cached = replayed_[request].cached, .output = replayed_[request].output};

  task.calls = {.key = subject.task,
                .kind = subject.kind,
                .turns = draw_turns(with_tokens(*plan.calls, replayed), {}, seed_, subject),
                .cache_context = plan.calls->cache_context,
                .budget_picos = plan.calls->budget ? std::optional(plan.calls->budget->picos) : std::nullopt};
  if (plan.calls->max_tokens || plan.calls->tool_time)
    task.calls->terms = {plan.calls->max_tokens,
                         draw_tool_times(*plan.calls, task.calls->turns.size(), seed_, subject)};

  out.emit(ResultWanted{.task = subject.task});
}

Duration ModelTasks::time_limit(const AuctionedCalls& calls) const {
  Duration limit{};
  for (const BidderGroup& group : bidders_) {
    Duration sum = repeated(group.margin, 2 * calls.turns.size());
    if (calls.terms)
      for (const Duration tool : calls.terms->tool_times) sum = capped_sum(sum, tool);
    for (const Route& route : group.routes)
      for (const TokenUsage& turn : calls.turns) {
        const Duration call = route.provider->find(route.model)->mean_duration(turn.output);
        sum = capped_sum(sum, capped_sum(repeated(call, kSlowCallFactor), route.retry_waits));
      }
    limit = std::max(limit, sum);
  }
  return rounded_up(limit);
}

void ModelTasks::accept(const AuctionTask& task, std::uint64_t answer, Outbox& out) {
  if (task.calls) out.emit(ResultAccepted{.task = task.calls->key, .answer = answer});
}

void ModelTasks::abandon(const AuctionTask& task, const std::string& reason, Outbox& out) {
  if (task.calls) out.emit(ResultAbandoned{.task = task.calls->key, .reason = reason});
}

}  // namespace conclave
