#include "protocols/hierarchy/team/detail/speed_estimates.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "core/estimate.hpp"

namespace conclave {

namespace {

/// A correction lasts this multiple of the time for which the worker has been slow.
constexpr std::uint64_t kCorrectionLifetimeFactor = 2;

/// Times and speeds that differ by no more than a factor of 1.5 count as equal.
template <class Quantity>
bool far_exceeds(Quantity quantity, Quantity other) {
  return quantity - other > other / 2;
}

}  // namespace

void SpeedEstimates::note_task(Workforce& workforce, Time now, AgentId worker, const Sample& sample) {
  const std::uint64_t present_speed = workforce.kind(worker).speed;
  Estimate& estimate = estimates_.try_emplace(worker, Estimate{.declared_speed = present_speed}).first->second;
  const auto speed = static_cast<double>(present_speed);

  const double declared_s = seconds(sample.expected) * speed / static_cast<double>(estimate.declared_speed);
  if (far_exceeds(seconds(sample.taken), declared_s)) {
    // A wait does not show that the worker was slow during that time, because a message may have been lost.
    if (!estimate.slow_since) estimate.slow_since = sample.is_measured ? now - sample.taken : now;
    estimate.expires = now + std::max(sample.taken, repeated(now - *estimate.slow_since, kCorrectionLifetimeFactor));
  } else {
    estimate.slow_since.reset();
    estimate.expires = now;
  }

  estimate.expected += sample.expected;
  estimate.taken += sample.taken;
  const bool is_wrong =
      far_exceeds(estimate.taken, estimate.expected) || far_exceeds(estimate.expected, estimate.taken);
  if (!is_wrong || estimate.taken == Duration()) return;

  const double share = static_cast<double>(estimate.expected.count()) / static_cast<double>(estimate.taken.count());
  workforce.set_speed(worker, static_cast<std::uint64_t>(speed * share) + 1);
  estimate.expected = estimate.taken = {};
  corrected_.insert(worker);
}

void SpeedEstimates::expire(Workforce& workforce, const WorkerLoads& loads, Time now) {
  for (auto worker = corrected_.begin(); worker != corrected_.end();) {
    CONCLAVE_ASSERT(workforce.has(*worker));
    Estimate& estimate = estimates_.at(*worker);
    const bool is_faster =
        far_exceeds(static_cast<double>(workforce.kind(*worker).speed), static_cast<double>(estimate.declared_speed));
    if (now < estimate.expires || loads.tasks(*worker) > 0 || is_faster) {
      ++worker;
      continue;
    }

    workforce.set_speed(*worker, estimate.declared_speed);
    estimate.expected = estimate.taken = {};
    worker = corrected_.erase(worker);
  }
}

}  // namespace conclave
