// Time series for the `over_time` section: the work that was begun, completed and open in each interval, and its
// latency. Families define their units of work with add_work_tracker().
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string_view>
#include <vector>

#include "core/checker.hpp"
#include "core/duration_histogram.hpp"
#include "core/reporting.hpp"
#include "core/work_source.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

/// Work of one kind: requests, messages, tasks.
class WorkSeries {
 public:
  using Key = WorkLog::Key;

  explicit WorkSeries(const OverTimeSection& steps) : every_(steps.every), after_(Time(steps.after)) {}

  /// Work that is open already goes on.
  void begin(const Key& key, Time at) { open_.try_emplace(key, at); }
  /// Does nothing unless the work is open.
  void end(const Key& key, Time at, bool done = true);
  /// Work that was told of only when it was done.
  void did(Time from, Time until);

  bool empty() const { return open_.empty() && steps_.empty() && done_ + failed_ == 0; }
  bool idle() const { return open_.empty(); }
  nlohmann::ordered_json value(Time until) const;

 private:
  struct Step {
    std::uint64_t begun = 0;
    std::uint64_t done = 0;
    std::uint64_t timed = 0;   ///< of those that are done: begun after the warm-up
    std::int64_t took_ns = 0;  ///< all timed ones together
    std::int64_t open_ns = 0;  ///< of work that was open for a part of the step
    std::int64_t opened = 0;   ///< work that is open for the whole of this step and was not for the one before
  };
  Step& step_at(std::vector<Step>& steps, Time at) const;
  /// Counts work as open; what lies before the warm-up is left out.
  void open_between(std::vector<Step>& steps, Time from, Time until) const;
  void close(Time from, Time until, bool done);

  const Duration every_;
  const Time after_;
  std::map<Key, Time> open_;
  std::vector<Step> steps_;
  DurationHistogram latency_;
  std::uint64_t done_ = 0, failed_ = 0;
};

class TimeSeries final : public Observer, private WorkLog {
 public:
  TimeSeries(const OverTimeSection& steps, const RunFacts& facts);

  EventKinds interests() const override;
  void observe(const Event& event) override;

  /// An object for each kind of work that there was. It covers the steps until all work was done, or the run
  /// ended.
  nlohmann::ordered_json value(const RunEnd& run_end) const;

 private:
  void begin(std::string_view kind, const Key& key) override { of(kind).begin(key, now_); }
  void end(std::string_view kind, const Key& key, bool done) override { of(kind).end(key, now_, done); }
  void completed(std::string_view kind, Duration elapsed) override { of(kind).did(now_ - elapsed, now_); }
  WorkSeries& of(std::string_view work) { return work_.try_emplace(work, steps_).first->second; }

  const OverTimeSection steps_;
  const Roster& roster_;
  std::vector<std::unique_ptr<WorkSource>> sources_;
  std::map<std::string_view, WorkSeries> work_;
  Time now_ = kStartOfRun;   ///< of the event that is being observed
  Time last_ = kStartOfRun;  ///< of the last event about work
};

}  // namespace conclave
