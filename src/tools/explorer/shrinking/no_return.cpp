#include "tools/explorer/shrinking/no_return.hpp"

#include <algorithm>
#include <functional>
#include <set>
#include <string>

#include "core/units.hpp"
#include "simulator/scenario/document/yaml.hpp"

namespace conclave {

namespace {

/// Extended executions would be most of the cost, so only one in this many continuations gets one.
constexpr std::uint32_t kExtendedEvery = 25;

bool same_step(const Event& one, const Event& other) {
  return one.time == other.time && one.agent == other.agent && one.kind == other.kind;
}

class Continuations {
 public:
  Continuations(FaultTrials& trials, const FaultCase& failing, const FaultList& own)
      : trials_(trials), failing_(failing) {
    const auto log = trials.log(failing);
    for (const Event& event : log->events())
      if ((event.kind == EventKind::sent || event.kind == EventKind::emitted) &&
          (points_.empty() || points_.back() != event.time))
        points_.push_back(event.time);

    for (std::size_t i = 0; i < failing.faults.size(); i++) {
      begins_.push_back(first_effect(failing.faults, i, *log, trials.scenario().roster));
      const std::vector<AffectedCopy> copies = affected_copies(*log, {i});
      ends_.push_back(is_named(failing.faults[i]) && !copies.empty() ? log->events()[copies.back().sending].time
                                                                     : kNever);
    }
    for (const Value& fault : own) own_.insert(flow_text(fault));

    const auto same_with = [&](std::uint64_t seed) {
      return std::ranges::equal(log->events(), trials.log({failing.faults, seed})->events(), same_step);
    };
    any_seed_ = same_with(failing.seed + 1) && same_with(failing.seed + 2);
  }

  const std::vector<Time>& points() const { return points_; }

  /// When each fault first has an effect, latest first.
  std::set<Time, std::greater<>> onsets() const { return {begins_.begin(), begins_.end()}; }

  /// The faults end just after the point, and each message then takes up to half a hop longer. If another seed would
  /// change the execution, and so also its past, continuations differ only in the size of those delays.
  FaultCase from(Time point, std::uint32_t number) const {
    const Duration end = point + Duration(1) - kStartOfRun;
    FaultCase continued{{}, failing_.seed + (any_seed_ ? number : 0)};
    for (std::size_t i = 0; i < begins_.size(); i++) {
      Value fault = failing_.faults[i];
      const bool own = own_.contains(flow_text(fault));
      if (!own && begins_[i] > point) continue;
      const Value* behaviour = fault.find("behaviour");
      if (!own && ends_[i] > point && (!behaviour || fault_class_of(behaviour->text) == FaultClass::byzantine)) {
        Duration until = std::min(duration_at(fault, "until").value_or(end), end);
        if (!behaviour) until = std::min(until, trials_.scenario().heal_at);
        fault.set("until", Value::scalar(text(until)));
      }
      continued.faults.push_back(std::move(fault));
    }

    Duration mean = trials_.hop() / 4;
    if (!any_seed_) mean -= mean / kContinuations * number;
    continued.faults.push_back(delay_of_all(mean, true));
    continued.faults.back().set("from", Value::scalar(text(end)));
    return continued;
  }

  /// The number of the first of `count` continuations that passes.
  std::optional<std::uint32_t> first_good(Time point, std::uint32_t count) {
    for (std::uint32_t number = 0; number < count; number++)
      if (!trials_.fails(from(point, number), number % kExtendedEvery == 0)) return number;
    return std::nullopt;
  }

 private:
  FaultTrials& trials_;
  const FaultCase& failing_;
  std::vector<Time> points_;  ///< the times at which an agent sent or emitted something
  std::vector<Time> begins_;  ///< the time of each entry's first effect
  std::vector<Time> ends_;    ///< when the last message of a named entry is sent
  std::set<std::string> own_;
  bool any_seed_ = false;
};

}  // namespace

std::optional<NoReturn> point_of_no_return(FaultTrials& trials, const FaultCase& failing, const FaultList& own) {
  Continuations continuations(trials, failing, own);
  const std::vector<Time>& points = continuations.points();
  NoReturn found;

  // Bisects with one continuation each, and then with all of them among the later points.
  auto first = points.begin();
  for (const std::uint32_t count : {std::uint32_t{1}, kContinuations}) {
    const auto can_pass = [&](Time point) {
      const std::optional<std::uint32_t> number = continuations.first_good(point, count);
      if (number) found = {point, point, continuations.from(point, *number)};
      return number.has_value();
    };
    // A later fault can undo a failure that was certain, so bisection starts at the last fault that is needed.
    for (const Time onset : continuations.onsets()) {
      const auto at = std::lower_bound(first, points.end(), onset);
      if (count == 1 && at != first && at != points.end() && can_pass(*(at - 1))) first = at;
    }

    auto last = first;  // a failing point costs all continuations, so the steps begin small
    for (std::ptrdiff_t step = 1; last != points.end() && can_pass(*last); step *= 2) {
      first = last + 1;
      last += std::min(step, points.end() - last);
    }
    first = std::partition_point(first, last, can_pass);
  }

  if (first == points.end()) return std::nullopt;
  found.at = *first;
  return found;
}

}  // namespace conclave
