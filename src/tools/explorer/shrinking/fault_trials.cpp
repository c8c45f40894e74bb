#include "tools/explorer/shrinking/fault_trials.hpp"

#include <algorithm>
#include <utility>

#include "core/overlay.hpp"
#include "simulator/scenario/faults/other_faults.hpp"

namespace conclave {

namespace {

/// Matching this many faults takes about as long as the rest of an execution.
constexpr std::size_t kFaultsPerCost = 100;
/// Executions of fewer hops would save nothing.
constexpr std::int64_t kHorizonHopsMin = 100;

}  // namespace

FaultTrials::FaultTrials(const TrialSubject& subject, StopCondition stop)
    : subject_(subject),
      run_(subject.scenario),
      hop_(longest_latency(run_, subject.scenario.roster)),
      stop_([this, stop = std::move(stop)] {
        cost_ += cost_per_poll_;
        return stop();
      }) {}

std::optional<Scenario> FaultTrials::variant_of(const FaultCase& tried) const {
  std::optional<Scenario> variant = with_other_faults(subject_.scenario, tried.faults);
  if (!variant) return std::nullopt;
  variant->crypto.signatures = SignatureScheme::modelled;
  if (std::exchange(variant->seed, tried.seed) != tried.seed) reseed_overlays(variant->roster, tried.seed);
  return variant;
}

Judgement FaultTrials::judge(const FaultCase& tried, bool extend, std::optional<Duration> end) {
  std::optional<Scenario> variant = variant_of(tried);
  if (!variant) return {};

  cost_per_poll_ = 1 + tried.faults.size() / kFaultsPerCost;
  CheckedExecution execution(run_, *variant, subject_.scenario);
  if (end) execution.end_at(*end);
  Judgement quick = execution.run({}, stop_, subject_.check);

  if (!quick.failure || !extend || !subject_.searched) return quick;
  return judge_extended(run_, *variant, *subject_.searched, stop_, subject_.check);
}

const Judgement& FaultTrials::establish(const FaultCase& tried) {
  judgement_ = judge(tried, true);
  horizon_.reset();
  defers_extensions_ = false;

  final_ = failure_is_final(subject_.scenario, subject_.check);
  const CheckerTraits& traits = traits_of(CheckerKind::kName, subject_.scenario.checks[subject_.check].name).checker;
  if (!final_ && traits.property == PropertyKind::undeclared && judgement_.failure &&
      !judgement_.failure->verdict.subject.events.empty()) {
    // Such a checker can have both kinds of properties. An interrupted execution shows only those of safety.
    const Judgement interrupted = judge(tried, false, subject_.scenario.stop_at);
    final_ = interrupted.failure && interrupted.failure->verdict.detail == judgement_.failure->verdict.detail;
    if (final_) horizon_ = subject_.scenario.stop_at;
  }

  if (!final_) return judgement_;
  for (Duration end = subject_.scenario.stop_at / 4; end > kHorizonHopsMin * hop_; end /= 2) {
    if (!is_alike(judge(tried, false, end))) break;
    horizon_ = 2 * end;
  }
  return judgement_;
}

Duration FaultTrials::failed_by(const FaultCase& failing) {
  constexpr std::int64_t kPrecision = 8;
  Duration passes{}, failed = horizon_.value_or(subject_.scenario.stop_at);
  while (failed - passes > std::max<Duration>(failed / kPrecision, std::chrono::milliseconds(2))) {
    const Duration middle = std::chrono::ceil<std::chrono::milliseconds>((passes + failed) / 2);
    const Judgement judged = judge(failing, false, middle);
    if (judged.failure && judgement_.failure && judged.failure->same_as(*judgement_.failure)) {
      failed = middle;
    } else {
      passes = middle;
    }
  }
  return failed;
}

bool FaultTrials::is_alike(const Judgement& judged) const {
  if (!judged.failure || !judgement_.failure) return false;
  // A search has met its subject by chance, and most faults may only serve to reach that one.
  if (subject_.searched && final_) return true;
  return judged.failure->same_as(*judgement_.failure);
}

bool FaultTrials::fails_alike(const FaultCase& tried) {
  const bool extend = !final_ && !defers_extensions_;
  Judgement judged = judge(tried, extend, horizon_);
  if (!is_alike(judged)) return false;

  judgement_.failure = judged.failure;
  if (extend) judgement_ = std::move(judged);
  return true;
}

bool FaultTrials::defer_extensions(const FaultCase& established) {
  if (final_ || !in_search()) return false;
  const Judgement quick = judge(established, false);
  defers_extensions_ = is_alike(quick) && quick.events < judgement_.events;
  return defers_extensions_;
}

bool FaultTrials::fails(const FaultCase& tried, bool extend) {
  if (horizon_ && judge(tried, false, horizon_).failure) return true;
  if (final_ && !failure_is_final(subject_.scenario, subject_.check)) return judge(tried, true).failure.has_value();
  return judge(tried, extend && !final_).failure.has_value();
}

std::unique_ptr<ExecutionLog> FaultTrials::log(const FaultCase& tried) {
  auto log = std::make_unique<ExecutionLog>();
  if (std::optional<Scenario> variant = variant_of(tried)) {
    log->attach(*variant);
    CheckedExecution execution(run_, *variant, subject_.scenario);
    if (horizon_) execution.end_at(*horizon_);
    execution.run({log.get()}, stop_);
  }
  return log;
}

}  // namespace conclave
