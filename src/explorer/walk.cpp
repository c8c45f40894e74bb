#include "explorer/walk.hpp"

#include <algorithm>
#include <utility>

#include "explorer/sampler.hpp"

namespace conclave {

namespace {

constexpr std::uint64_t kWalkLengthMax = 6;
constexpr std::uint64_t kHeldSchedules = 120;
/// A walk loses at most this many kinds of repair messages.
constexpr std::size_t kLostRepairsMax = 5;

}  // namespace

Walks::Walks(Execution baseline, std::uint8_t rare, const Roster& roster, const Adversary& adversary, Duration hop,
             Stream draws)
    : baseline_(std::move(baseline)), roster_(roster), adversary_(adversary), hop_(hop), random_(draws), rare_(rare) {}

Generated Walks::next() {
  if (left_ == 0) begin();
  left_--;
  const Mix mix = !execution_ ? Mix::walk_start : held_ ? Mix::walk_held : Mix::walk;
  return generate(mix, {parent_, execution_ ? *execution_ : baseline_, roster_, adversary_, hop_, random_});
}

void Walks::advance(const Schedule& schedule, Execution execution) {
  for (const InjectionPoint& point : execution.injection_points)
    if (std::ranges::find(repairs_, point.kind) == repairs_.end() &&
        point.sample->meaning().role == MessageRole::none &&
        std::ranges::find(baseline_.injection_points, point.kind, &InjectionPoint::kind) ==
            baseline_.injection_points.end())
      repairs_.push_back(point.kind);
  if ((execution.situations & rare_) != 0) {
    rare_ &= static_cast<std::uint8_t>(~execution.situations);
    held_ = true;
    left_ = kHeldSchedules;
  } else if (held_) {
    return;
  }
  parent_ = schedule;
  execution_ = std::move(execution);
}

/// Some walks lose the messages that would repair their other faults. That leaves the fault-free execution as it is.
void Walks::begin() {
  left_ = 2 + random_.below(kWalkLengthMax - 1);
  held_ = false;
  parent_.clear();
  execution_.reset();
  Sampler sampler(random_);
  if (adversary_.links != LinkAssumption::lossy || !sampler.chance(50)) return;
  const bool all = sampler.chance(50);
  for (const RecordType* kind : repairs_)
    if (parent_.size() < kLostRepairsMax && (all || sampler.chance(50)))
      parent_.push_back({.act = Deviation::Act::lose, .others = everybody(roster_), .kind = kind});
}

}  // namespace conclave
