#include "explorer/fault_trials.hpp"

#include <utility>

#include "core/overlay.hpp"
#include "scenario/other_faults.hpp"

namespace conclave {

FaultTrials::FaultTrials(const TrialSubject& subject, StopCondition stop)
    : subject_(subject),
      run_(subject.scenario),
      hop_(longest_latency(run_, subject.scenario.roster)),
      stop_([this, stop = std::move(stop)] {
        cost_++;
        return stop();
      }) {}

std::optional<Scenario> FaultTrials::variant_of(const FaultCase& tried) const {
  std::optional<Scenario> variant = with_other_faults(subject_.scenario, tried.faults);
  if (!variant) return std::nullopt;
  variant->crypto.signatures = SignatureScheme::modelled;
  if (std::exchange(variant->seed, tried.seed) != tried.seed) reseed_overlays(variant->roster, tried.seed);
  return variant;
}

Judgement FaultTrials::judge(const FaultCase& tried, bool extend) {
  std::optional<Scenario> variant = variant_of(tried);
  if (!variant) return {};
  Judgement quick = CheckedExecution(run_, *variant, subject_.scenario).run({}, stop_, subject_.check);
  if (!quick.failure || !extend || !subject_.searched) return quick;
  return judge_extended(run_, *variant, *subject_.searched, stop_, subject_.check);
}

const Judgement& FaultTrials::establish(const FaultCase& tried) {
  return judgement_ = judge(tried, true);
}

bool FaultTrials::fails_alike(const FaultCase& tried) {
  const bool extend = !failure_is_final(subject_.scenario, subject_.check);
  Judgement judged = judge(tried, extend);
  if (!judged.failure || !judgement_.failure || !judged.failure->same_as(*judgement_.failure)) return false;
  judgement_.failure = judged.failure;
  if (extend) judgement_ = std::move(judged);
  return true;
}

bool FaultTrials::fails(const FaultCase& tried, bool extend) {
  return judge(tried, extend && !failure_is_final(subject_.scenario, subject_.check)).failure.has_value();
}

std::unique_ptr<ExecutionLog> FaultTrials::log(const FaultCase& tried) {
  auto log = std::make_unique<ExecutionLog>();
  if (std::optional<Scenario> variant = variant_of(tried)) {
    log->attach(*variant);
    CheckedExecution(run_, *variant, subject_.scenario).run({log.get()}, stop_);
  }
  return log;
}

}  // namespace conclave
