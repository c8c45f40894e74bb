#include "tools/explorer/generation/walk.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "tools/explorer/generation/forgeries.hpp"
#include "tools/explorer/generation/sampler.hpp"

namespace conclave {

namespace {

// The chances of a walk.
constexpr Chance kLosesRepairs = 50, kLosesAllRepairs = 50, kLosesThisRepair = 50;

constexpr std::uint64_t kWalkLengthMax = 6;
constexpr std::uint64_t kHeldSchedules = 120;
/// A walk loses at most this many kinds of repair messages.
constexpr std::size_t kLostRepairsMax = 5;
/// A situation or a kind of message is rare if fewer than one in this many executions have it.
constexpr std::uint64_t kRareOneIn = 50;
/// The generator that the forgeries of rare messages belong to.
constexpr std::string_view kForgery = "forgery";

}  // namespace

Walks::Walks(Execution baseline, const SearchState& state, const Roster& roster, const Adversary& adversary,
             Duration hop, Stream draws)
    : baseline_(std::move(baseline)), state_(state), roster_(roster), adversary_(adversary), hop_(hop), random_(draws) {
  for (std::size_t i = 0; i < kSituations; i++)
    if (is_rare(state.situations[i])) rare_ |= static_cast<std::uint8_t>(1u << i);
}

Generated Walks::next() {
  interrupted_ = !forgeries_.empty();
  if (interrupted_) {  // forgeries are tried in random order, because the job may end first
    std::swap(forgeries_[random_.below(forgeries_.size())], forgeries_.back());
    Generated forged{std::move(forgeries_.back()), kForgery};
    forgeries_.pop_back();
    return forged;
  }

  if (left_ == 0) begin();
  left_--;
  const Mix mix = !execution_ ? Mix::walk_start : held_ ? Mix::walk_held : Mix::walk;
  return generate(mix, {parent_, execution_ ? *execution_ : baseline_, roster_, adversary_, hop_, random_});
}

void Walks::advance(const Schedule& schedule, Execution execution) {
  if (interrupted_) return;

  for (const InjectionPoint& point : execution.injection_points) {
    const std::vector<InjectionPoint>& usual = baseline_.injection_points;
    if (std::ranges::find(usual, point.kind, &InjectionPoint::kind) != usual.end()) continue;
    if (point.sample->meaning().role == MessageRole::none && std::ranges::find(repairs_, point.kind) == repairs_.end())
      repairs_.push_back(point.kind);
    plan_forgeries(schedule, point);
  }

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

bool Walks::is_rare(std::uint64_t executions) const {
  return executions * kRareOneIn + state_.directed < state_.schedules;
}

/// Single deviations forge only the messages of the fault-free execution, and random forgeries seldom meet a rare one.
void Walks::plan_forgeries(const Schedule& schedule, const InjectionPoint& point) {
  const auto hits = state_.hits.find(sending_feature(point.kind->tag));
  if (hits != state_.hits.end() && !is_rare(hits->second)) return;
  if (std::ranges::count(forged_, point.kind) > 0 || std::ranges::count(adversary_.without_generators, kForgery) > 0)
    return;

  const std::vector<Schedule> forgeries = each_forgery(schedule, point, roster_, adversary_);
  if (!forgeries.empty()) forged_.push_back(point.kind);
  forgeries_.insert(forgeries_.end(), forgeries.begin(), forgeries.end());
}

/// Some walks lose the messages that would repair their other faults. That leaves the fault-free execution as it is.
void Walks::begin() {
  left_ = 2 + random_.below(kWalkLengthMax - 1);
  held_ = false;
  parent_.clear();
  execution_.reset();

  Sampler sampler(random_);
  if (adversary_.links != LinkAssumption::lossy || !sampler.chance(kLosesRepairs)) return;
  const bool all = sampler.chance(kLosesAllRepairs);
  for (const RecordType* kind : repairs_)
    if (parent_.size() < kLostRepairsMax && (all || sampler.chance(kLosesThisRepair)))
      parent_.push_back({.act = Deviation::Act::lose, .others = everybody(roster_), .kind = kind});
}

}  // namespace conclave
