#include "simulator/run/waits/step_forecast.hpp"

#include <algorithm>
#include <vector>

#include "core/offers.hpp"

namespace conclave {

namespace {

constexpr std::uint64_t kStepsPerOfferLeast = 2;
/// The sample leaves out the start of the period of offers, where groups often form.
constexpr std::int64_t kPeriodsPerSkippedStart = 50;
constexpr std::int64_t kPeriodsPerSample = 10;
/// The pace must exceed the limit by this factor, because the sample can have more than its share of the steps.
constexpr double kPaceMargin = 1.25;
constexpr double kSampledShareLeast = 0.125;
constexpr std::int64_t kLooksPerSample = 8;

}  // namespace

StepForecast::StepForecast(const RunFacts& facts, std::uint64_t steps_max) {
  std::vector<OfferSchedule> schedules;
  std::uint64_t offers = 0;
  TimeWindow period{kNever, kStartOfRun};
  for (const Group& group : facts.roster.groups())
    for (const AgentId id : group.agents) {
      // An agent may take up only a part of a burst before the end.
      const OfferSchedule schedule = offer_schedule(facts.estimate, id);
      const std::uint64_t count = schedule.before(facts.stop_at);
      if (count == 0 || schedule.burst()) continue;

      offers += std::min(count, steps_max);
      period = {std::min(period.from, schedule.at(1)), std::max(period.until, schedule.at(count))};
      schedules.push_back(schedule);
    }
  has_too_many_offers_ = kStepsPerOfferLeast * offers >= steps_max;
  if (has_too_many_offers_ || period.until <= period.from) return;

  const Duration length = period.until - period.from;
  sample_.from = period.from + length / kPeriodsPerSkippedStart;
  sample_.until = sample_.from + length / kPeriodsPerSample;
  next_look_ = sample_.from;

  // Any earlier offer can cause steps in the sample.
  std::uint64_t early_offers = 0;
  for (const OfferSchedule& schedule : schedules) early_offers += schedule.before(sample_.until);
  const double share = std::max(static_cast<double>(early_offers) / static_cast<double>(offers), kSampledShareLeast);
  sampled_steps_max_ = static_cast<std::uint64_t>(kPaceMargin * share * static_cast<double>(steps_max));
}

bool StepForecast::is_too_fast(const StepLog& log) const {
  std::uint64_t steps = 0;
  for (const AgentSteps& own : log.agents) {
    const auto first = std::ranges::lower_bound(own.steps, sample_.from, {}, &LoggedStep::done);
    const auto after = std::ranges::lower_bound(first, own.steps.end(), sample_.until, {}, &LoggedStep::done);
    steps += static_cast<std::uint64_t>(after - first);
  }
  return steps > sampled_steps_max_;
}

bool StepForecast::looks_too_fast(Time now, const StepLog& log) {
  if (now < next_look_) return false;
  next_look_ = now < sample_.until ? now + (sample_.until - sample_.from) / kLooksPerSample : kNever;
  return is_too_fast(log);
}

}  // namespace conclave
