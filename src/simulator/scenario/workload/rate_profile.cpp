#include "simulator/scenario/workload/rate_profile.hpp"

#include <algorithm>
#include <cmath>

namespace conclave {

RateProfile::RateProfile(const std::optional<std::vector<RateStep>>& steps) {
  if (!steps) return;
  peak_ = 0;
  for (const RateStep& step : *steps) {
    const auto length = static_cast<double>(step.length.count());
    const double from = step.factor.value(), to = step.ramp_to.value_or(step.factor).value();
    steps_.push_back({period_, length, from, (to - from) / length, nominal_period_});
    period_ += length;
    nominal_period_ += length * (from + to) / 2;
    peak_ = std::max({peak_, from, to});
  }
}

RateProfile RateProfile::until(double end) const {
  if (end >= period_) return *this;

  RateProfile part = *this;
  std::erase_if(part.steps_, [end](const Step& step) { return step.begin >= end; });
  part.steps_.back().length = end - part.steps_.back().begin;
  part.period_ = end;
  part.nominal_period_ = nominal_at(end);

  part.peak_ = 0;
  for (const Step& step : part.steps_)
    part.peak_ = std::max({part.peak_, step.factor, step.factor + step.slope * step.length});
  return part;
}

double RateProfile::nominal_at(double time) const {
  if (steps_.empty()) return time;
  const double rest = std::fmod(time, period_), periods = std::round((time - rest) / period_);
  const Step& step = std::ranges::upper_bound(steps_, rest, {}, &Step::begin)[-1];
  const double elapsed = rest - step.begin;
  return periods * nominal_period_ + step.nominal_begin + elapsed * (step.factor + step.slope * elapsed / 2);
}

double RateProfile::time_of(double nominal) const {
  if (steps_.empty()) return nominal;
  const double rest = std::fmod(nominal, nominal_period_), periods = std::round((nominal - rest) / nominal_period_);
  // A pause has the same nominal begin as the step after it, which is the one found.
  const Step& step = std::ranges::upper_bound(steps_, rest, {}, &Step::nominal_begin)[-1];
  const double wanted = rest - step.nominal_begin;

  // The root of factor * t + slope * t^2 / 2 = wanted, in the form that also holds for a slope of 0.
  const double reached = std::sqrt(std::max(0.0, step.factor * step.factor + 2 * step.slope * wanted));
  const double elapsed = wanted > 0 ? 2 * wanted / (step.factor + reached) : 0;
  return periods * period_ + step.begin + std::min(elapsed, step.length);
}

double RateProfile::most_nominal_within(double window) const {
  if (steps_.empty()) return window;
  const double ahead = std::ceil(window / period_) * period_;  // keeps the times positive
  double most = 0;
  for (const Step& step : steps_) {
    const double boundary = ahead + step.begin, there = nominal_at(boundary);
    most =
        std::max({most, nominal_at(boundary + window) - there, there - nominal_at(std::max(boundary - window, 0.0))});
  }
  return most;
}

}  // namespace conclave
