// Model limits: an honest provider admits no more than its limits allow.
//
// A bucket with the allowance L per period P admits at most L (1 + t / P) in any interval of length t. The checker
// tests this with the theoretical arrival time of the generic cell rate algorithm, and so shares no arithmetic with the
// provider. Times are those of the provider's own clock.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/violation.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/models/providers.hpp"
#include "words/models/events.hpp"

namespace conclave {
namespace {

class AdmittedAmount {
 public:
  /// Returns false if the amount exceeds the limit.
  bool add(std::uint64_t amount, std::uint64_t limit, const ModelLimits& limits, Time clock) {
    const auto now = static_cast<std::uint64_t>(nanoseconds(clock));
    const auto period = static_cast<std::uint64_t>(limits.per.count());
    if (limits.window == LimitWindow::fixed) {
      if (std::exchange(window_, now / period) != now / period) in_window_ = 0;
      return (in_window_ += amount) <= limit;
    }
    repaid_at_ = std::max(repaid_at_, Wide{now} * limit) + Wide{amount} * period;
    return repaid_at_ <= Wide{now + period} * limit;
  }

 private:
  __extension__ using Wide = unsigned __int128;
  Wide repaid_at_ = 0;  ///< The unit is nanoseconds times the limit.
  std::uint64_t window_ = 0;
  std::uint64_t in_window_ = 0;
};

class ModelLimitsHold final : public Checker {
 public:
  ModelLimitsHold(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), providers_(facts) {}

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<ConversationBegan, CallAdmitted, CallClosed, ProviderStarted>(kind);
  }

  void observe(const Event& event) override {
    any_conversation_ = any_conversation_ || event.record->as<ConversationBegan>();
    if (const auto* admitted = event.record->as<CallAdmitted>()) {
      const ProviderGroups::Entry* provider = providers_.of(event.agent);
      if (!provider || !roster_.truthful(event.agent)) return;
      const bool shared = judge(event, *admitted, provider->options.limits, "");
      const ModelOptions* model = provider->options.find(admitted->model);
      const bool own = model && judge(event, *admitted, model->limits, admitted->model);
      judged_ += shared || own;
    } else if (const auto* closed = event.record->as<CallClosed>()) {
      for (const std::string& scope : {std::string(), closed->model}) scopes_[event.agent][scope].in_progress--;
    } else if (event.record->as<ProviderStarted>()) {
      scopes_.erase(event.agent);
    }
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(judged_);
    if (!any_conversation_) return {true, "no conversation began", 0};
    if (judged_ == 0) return {true, "no call was admitted under a limit", 0};
    return {true, fmt::format("{} admitted within the limits", counted(judged_, "call")), judged_};
  }

 private:
  struct Scope {
    PerRateLimit<AdmittedAmount> amounts{};
    std::uint64_t in_progress = 0;
  };

  /// `model` is empty for the limits that all models share. Returns whether there is any limit.
  bool judge(const Event& event, const CallAdmitted& call, const ModelLimits& limits, const std::string& model) {
    const auto exceeds = [&](const std::string& limit) {
      violation_.note(roster_, event,
                      fmt::format("exceeded {} of {} with call {} of {}",
                                  model.empty() ? "its limit" : fmt::format("the limit for `{}`", model), limit,
                                  call.id.number, roster_.name(call.caller)),
                      {{call.caller}, {{"call", call.id.number}}, {}});
    };

    Scope& scope = scopes_[event.agent][model];
    const PerRateLimit<std::optional<std::uint64_t>> allowed = limits.rates();
    const PerRateLimit<std::uint64_t> amounts = limits.amounts(call.usage());
    constexpr PerRateLimit<const char*> kUnits{"requests", "input tokens", "output tokens", "tokens"};
    for (std::size_t i = 0; i < allowed.size(); i++)
      if (allowed[i] && !scope.amounts[i].add(amounts[i], *allowed[i], limits, call.clock))
        exceeds(fmt::format("{} {} per {}", *allowed[i], kUnits[i], text(limits.per)));

    scope.in_progress++;
    if (limits.concurrency && scope.in_progress > *limits.concurrency)
      exceeds(fmt::format("{} concurrent calls", *limits.concurrency));
    return limits.has_rate() || limits.concurrency;
  }

  const Roster& roster_;
  const ProviderGroups providers_;
  std::map<AgentId, std::map<std::string, Scope>> scopes_;
  bool any_conversation_ = false;
  std::uint64_t judged_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<ModelLimitsHold>(
    {.name = "model_limits",
     .family = "models",
     .summary = "providers admit no more requests, tokens and concurrent calls than their limits allow",
     .about = "It recomputes every bucket and window from the admitted calls, by the provider's own clock. A provider "
              "that restarts without its state begins with full allowances. Byzantine providers are not checked. A "
              "case is a call that is admitted under a limit.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
