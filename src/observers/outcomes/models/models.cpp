// What a run reports of its calls to language models: cost, tokens, refusals, times, and how many results are right.
// model_keys.cpp defines each value.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "core/component.hpp"
#include "core/outcome.hpp"
#include "core/results/placeholders.hpp"
#include "core/results/result_detail.hpp"
#include "core/results/run_cause.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "observers/outcomes/models/conversation_log.hpp"
#include "observers/outcomes/models/correctness.hpp"
#include "observers/outcomes/models/limit_options.hpp"
#include "observers/outcomes/models/provider_usage.hpp"
#include "observers/outcomes/models/task_totals.hpp"
#include "observers/outcomes/values.hpp"

namespace conclave {
namespace {

/// Completes "12 of 100 conversations failed because ...", by CallResult.
constexpr std::array<std::string_view, kCallResults> kFailureCauses{
    "",
    "the limit on `requests` refused their last attempt",
    "the limit on `input_tokens` refused their last attempt",
    "the limit on `output_tokens` refused their last attempt",
    "the limit on `concurrency` refused their last attempt",
    "their last attempt met a server error or a restart",
    "a call exceeded `context_window`, or a whole period's limit on tokens",
    "the provider had reached its `spending_limit`",
    "a call named an unknown model or impossible token counts",
    "the provider's `replies` lack their key",
    "the next call would have exceeded a `budget`",
    "their last attempt got no reply within `timeout`",
    "",
    "the limit on `tokens` refused their last attempt"};

class ModelsOutcome final : public Outcome {
 public:
  ModelsOutcome(const NoOptions&, const RunFacts& facts)
      : work_(facts), usage_(facts), conversations_(*work_), correctness_(facts), limit_options_(facts) {}

  EventKinds interests() const override { return work_->interests(); }
  bool reads_record(const RecordType& kind) const override { return is_tracked_record(kind); }

  void observe(const Event& event) override {
    work_.observe(event);
    if (event.kind != EventKind::emitted) return;
    usage_.observe(event, work_->tracker());
    conversations_.observe(event);
    correctness_.observe(event);
    limit_options_.observe(event);
  }

  OrderedJson value(const RunEnd&) const override {
    if (usage_.empty()) return {};
    const CallTotals totals = usage_.totals();
    const std::optional<double> limit = usage_.spending_limit();

    OrderedJson out = totals.value(usage_.has_cost());
    out["spending_limit"] = limit ? OrderedJson(*limit) : OrderedJson();
    out[std::string(kPlaceholdersKey)] = usage_.placeholders();
    out["tasks"] = task_totals().value(totals.cost, usage_.has_cost());
    out["conversations"] = conversations_.counts_value();
    out["failures"] = conversations_.results().value(true);
    out["latency_ns"] = usage_.if_known(conversations_.latency()).value();
    out["waiting_ns"] = usage_.if_known(conversations_.waiting()).value();
    out["call_latency_ns"] = usage_.latency().value();
    out["answers"] = correctness_.value(known_cost(totals));
    out["purposes"] = conversations_.purposes_value(usage_.has_cost());
    out["providers"] = usage_.value();
    return out;
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd&) const override {
    SummaryFigures figures;
    if (usage_.empty()) return figures;
    const CallTotals totals = usage_.totals();
    const ModelTaskTotals tasks = task_totals();
    const auto add_line = [&figures](const std::string& line, const std::string& key = {}) {
      figures.add(line, key);
      figures.new_line();
    };

    if (tasks.begun > 0 && tasks.begun != conversations_.begun()) add_line(tasks_line(tasks));
    add_line(conversations_line());
    const std::string calls = calls_text(totals);
    add_line(fmt::format("{} · {}, {}", calls, counted(totals.retries, "retry", "retries"),
                         counted(totals.fallbacks, "fallback")),
             calls);
    if (totals.refusals.refusals() > 0) add_line("refusals: " + totals.refusals.text());

    figures.add_key(total_cost_text(totals));
    add_line(tokens_text(totals));
    if (usage_.has_cost() && tasks.completed + tasks.failed > 0) {
      figures.add_key(fmt::format("cost per task: median {}, p99 {}", cost_text(tasks.cost_p50.value()),
                                  cost_text(tasks.cost_p99.value())));
      figures.new_line();
    }

    constexpr std::size_t kModelLinesMax = 8;
    std::vector<std::string> models = usage_.model_lines();
    if (models.size() > kModelLinesMax) {
      models[kModelLinesMax - 1] = fmt::format("and {} more models", models.size() - kModelLinesMax + 1);
      models.resize(kModelLinesMax);
    }
    for (const std::string& line : models) add_line(line);

    correctness_.add_figures(known_cost(totals), figures);
    return figures;
  }

  std::vector<Advisory> notes(const RunEnd&) const override {
    return model_task_notes(work_->tasks(), usage_.totals().cost, usage_.has_cost());
  }

  std::vector<const WorkAccount*> work_accounts() const override {
    return {&work_->requests(), &work_->conversations()};
  }

  RunCauses find_causes(const RunEnd& end, const CauseOptions&) const override {
    RunCauses found = model_task_causes(*work_, end.at);
    for (std::size_t i = 0; i < kCallResults; i++) {
      const std::uint64_t failed = conversations_.results()[static_cast<CallResult>(i)];
      if (failed > 0 && !kFailureCauses[i].empty())
        found.push_back({fmt::format("{} of {} failed because {}", failed,
                                     counted(conversations_.begun(), "conversation"), kFailureCauses[i]),
                         RunCause::reason, options_against(static_cast<CallResult>(i))});
    }
    add_open_causes(end, found);
    return found;
  }

 private:
  ModelTaskTotals task_totals() const {
    ModelTaskTotals tasks(work_->tasks());
    tasks.latency = usage_.if_known(tasks.latency);
    return tasks;
  }

  std::optional<double> known_cost(const CallTotals& totals) const {
    return usage_.has_cost() ? std::optional(totals.cost.value()) : std::nullopt;
  }

  static std::string tasks_line(const ModelTaskTotals& tasks) {
    std::string line = fmt::format("{} of {} completed", tasks.completed, counted(tasks.begun, "task"));
    if (tasks.latency.count > 0)
      line += fmt::format(" · latency median {}, p99 {}", rounded(tasks.latency.p50), rounded(tasks.latency.p99));
    return line;
  }

  std::string conversations_line() const {
    std::string line = fmt::format("{} of {} completed", conversations_.results()[CallResult::replied],
                                   counted(conversations_.begun(), "conversation"));
    if (const DurationSummary latency = usage_.if_known(conversations_.latency()); latency.count > 0)
      line += fmt::format(" · latency median {}, p99 {} · mean waiting time {}", rounded(latency.p50),
                          rounded(latency.p99), rounded(conversations_.waiting().mean));
    return line;
  }

  static std::string calls_text(const CallTotals& totals) {
    std::string line = fmt::format("{} of {} replied", totals.ended[CallResult::replied], counted(totals.sent, "call"));
    if (totals.truncated > 0) line += fmt::format(" ({} truncated by `max_tokens`)", totals.truncated);

    std::vector<std::string> others;
    for (const auto& [count, fate] :
         {std::pair{totals.ended.refusals(), "refused"}, std::pair{totals.ended[CallResult::timeout], "timed out"},
          std::pair{totals.ended[CallResult::cancelled], "cancelled"}, std::pair{totals.open(), "open"}})
      if (count > 0) others.push_back(fmt::format("{} {}", count, fate));
    return others.empty() ? line : line + " · " + join_text(others, ", ");
  }

  std::string total_cost_text(const CallTotals& totals) const {
    if (usage_.placeholders() > 0)
      return fmt::format("cost and latency unknown: {} had no stated length; give the gateway `calls.output_tokens`",
                         counted(usage_.placeholders(), "reply", "replies"));

    std::string line = usage_.has_cost() ? "cost " + cost_text(totals.cost.value()) : "no prices";
    if (const std::optional<double> limit = usage_.spending_limit()) line += " of at most " + cost_text(*limit);
    if (usage_.has_cost() && totals.abandoned > 0)
      line += fmt::format(" ({} for abandoned calls)", cost_text(totals.abandoned_cost.value()));
    return line;
  }

  static std::string tokens_text(const CallTotals& totals) {
    std::string line = fmt::format("tokens: {} input", totals.tokens.input);
    if (totals.cache_written > 0)
      line += fmt::format(" ({} cached, {} written)", totals.tokens.cached, totals.cache_written);
    else if (totals.tokens.cached > 0)
      line += fmt::format(" ({} cached)", totals.tokens.cached);
    return line + fmt::format(", {} output", totals.tokens.output);
  }

  /// Adds the states of the conversations that have not ended, unless their callers have crashed.
  CauseOptions options_against(CallResult failure) const {
    if (failure == CallResult::concurrency) return {"retries", "outstanding"};
    if (failure == CallResult::error) return {"retries", "fallbacks"};
    return limit_options_.of(failure);
  }

  void add_open_causes(const RunEnd& end, RunCauses& found) const {
    const auto is_lost = [&](AgentId id, Time since) {
      return work_->timeline().down(id, end.at) || work_->timeline().lost_state(id, {since, kNever});
    };

    std::uint64_t in_progress = 0, unanswered = 0, backing_off = 0, in_tool = 0, paced = 0;
    work_->tracker().each_call([&](AgentId caller, CallId, const TrackedCall& call) {
      if (call.ended || is_lost(caller, call.sent_at)) return;
      const bool is_served = call.stage == TrackedCall::Stage::admitted && !is_lost(call.provider, call.sent_at);
      std::uint64_t& calls = is_served ? in_progress : unanswered;
      calls++;
    });
    work_->tracker().each_conversation([&](const TrackedConversation& open) {
      if (open.calls_open > 0 || is_lost(open.caller, open.began_at)) return;
      if (open.tool_until >= end.at) {
        in_tool++;
      } else if (open.paced_until >= end.at) {
        paced++;
      } else {
        backing_off++;
      }
    });

    const auto add = [&](std::uint64_t count, std::string_view state, const CauseOptions& options) {
      if (count > 0)
        found.push_back({fmt::format("{} of {} {}", count, counted(conversations_.begun(), "conversation"), state),
                         RunCause::reason, options});
    };
    add(in_progress, "had a call in progress at the end", {"stop_at"});
    add(unanswered, "awaited a lost or delayed message at the end", {"timeout", "stop_at"});
    add(backing_off, "were waiting to retry at the end", {"stop_at"});
    add(in_tool, "were waiting for a tool at the end", {"tool_time", "stop_at"});
    add(paced, "were held back by their caller at the end", {"pace", "stop_at"});
  }

  WorkView<ConversationWork> work_;
  ProviderUsage usage_;
  ConversationLog conversations_;
  Correctness correctness_;
  RateLimitOptions limit_options_;
};

const bool registered = OutcomeCatalog::add<ModelsOutcome>(
    {.name = "models",
     .family = "models",
     .summary = "tasks and calls to language models: cost, tokens, refusals, retries, latency and correct results",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
