#include "tools/sweep/running/schedule.hpp"

#include <algorithm>
#include <utility>

#include "tools/sweep/statistics/stop_rule.hpp"

namespace conclave {

Schedule::Schedule(const Sweep& sweep, const std::vector<std::size_t>& points, Shard shard)
    : sweep_(sweep), progress_(sweep.points.size()) {
  for (const std::size_t point : points) add(point, shard);
}

void Schedule::add(std::size_t point, Shard shard) {
  const Shard::Share share = progress_[point].share = shard.share(sweep_, point);
  if (share.count == 0) return;
  progress_[point].settled = false;
  left_ += share.count;
  allow(point, std::min(sweep_.repetitions, share.count));
}

bool Schedule::needs(SweepTask task) const {
  return !progress_[task.point].settled && progress_[task.point].share.has(task.repetition);
}

void Schedule::done(SweepTask task, std::optional<RunValue> value) {
  Progress& progress = progress_[task.point];
  if (!needs(task) || !progress.results.emplace(task.repetition / progress.share.step, std::move(value)).second) return;
  left_--;
  while (!progress.settled && progress.results.contains(progress.known)) {
    progress.known++;
    if (progress.known == progress.allowed) judge(task.point);
  }
}

std::optional<SweepTask> Schedule::next() {
  while (!ready_.empty()) {
    const auto [repetition, point] = *ready_.begin();
    ready_.erase(ready_.begin());
    Progress& progress = progress_[point];
    progress.issued++;
    progress.queued = false;
    allow(point, progress.allowed);
    if (!progress.results.contains(repetition))
      return SweepTask{point, progress.share.first + repetition * progress.share.step};
  }
  return std::nullopt;
}

void Schedule::allow(std::size_t point, std::uint32_t repetitions) {
  Progress& progress = progress_[point];
  progress.allowed = repetitions;
  if (progress.queued || progress.issued >= progress.allowed) return;
  ready_.emplace(progress.issued, point);
  progress.queued = true;
}

void Schedule::judge(std::size_t point) {
  Progress& progress = progress_[point];
  std::vector<std::optional<RunValue>> values;
  for (std::uint32_t i = 0; i < progress.known; i++) values.push_back(progress.results.at(i));
  progress.settled = !sweep_.until || is_settled(*sweep_.until, values);
  if (!progress.settled) return allow(point, std::min(sweep_.until->max, progress.allowed + sweep_.until->every));
  // What was done beyond what was needed has been counted already.
  const auto counted = static_cast<std::uint32_t>(progress.results.size());
  left_ -= progress.share.count - std::min(counted, progress.share.count);
  for (auto& [repetition, value] : progress.results) value.reset();  // Their histograms are no longer needed.
}

}  // namespace conclave
