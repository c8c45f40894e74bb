#include "run/time_series.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace conclave {

using OrderedJson = nlohmann::ordered_json;

WorkSeries::Step& WorkSeries::step_at(std::vector<Step>& steps, Time at) const {
  const auto number = static_cast<std::size_t>((at - after_) / every_);
  if (number >= steps.size()) steps.resize(number + 1);
  return steps[number];
}

void WorkSeries::open_between(std::vector<Step>& steps, Time from, Time until) const {
  from = std::max(from, after_);
  if (until <= from) return;
  const auto first = (from - after_) / every_, last = (until - after_) / every_;
  step_at(steps, until);
  if (first == last) {
    steps[static_cast<std::size_t>(first)].open_ns += (until - from).count();
    return;
  }
  steps[static_cast<std::size_t>(first)].open_ns += (after_ + (first + 1) * every_ - from).count();
  steps[static_cast<std::size_t>(first) + 1].opened++;
  steps[static_cast<std::size_t>(last)].opened--;
  steps[static_cast<std::size_t>(last)].open_ns += (until - after_ - last * every_).count();
}

void WorkSeries::close(Time from, Time until, bool done) {
  open_between(steps_, from, until);
  if (from >= after_) step_at(steps_, from).begun++;
  if (until < after_) return;
  (done ? done_ : failed_)++;
  if (!done) return;
  Step& step = step_at(steps_, std::max(after_, until - Duration{1}));  // an end on a border is of the step before
  step.done++;
  if (from < after_) return;
  step.timed++;
  step.took_ns += (until - from).count();
  latency_.add(until - from);
}

void WorkSeries::end(const Key& key, Time at, bool done) {
  const auto work = open_.find(key);
  if (work == open_.end()) return;
  close(work->second, at, done);
  open_.erase(work);
}

void WorkSeries::did(Time from, Time until) {
  close(from, until, true);
}

OrderedJson WorkSeries::value(Time until) const {
  std::vector<Step> steps = steps_;
  for (const auto& [key, from] : open_) {
    open_between(steps, from, until);
    if (from >= after_) step_at(steps, from).begun++;
  }
  OrderedJson list = OrderedJson::array();
  std::uint64_t begun = 0;
  std::int64_t open_ns = 0, throughout = 0;
  for (std::size_t i = 0; i < steps.size(); i++) {
    const Step& step = steps[i];
    const Time start = after_ + static_cast<std::int64_t>(i) * every_;
    const Duration length = std::min(every_, until - start);
    throughout += step.opened;
    const std::int64_t open_here = step.open_ns + throughout * length.count();
    open_ns += open_here;
    begun += step.begun;
    if (length <= Duration::zero()) continue;  // the end falls on the beginning of a step
    list.push_back({{"at_s", seconds(start - kStartOfRun)},
                    {"begun_per_s", static_cast<double>(step.begun) / seconds(length)},
                    {"done_per_s", static_cast<double>(step.done) / seconds(length)},
                    {"open", static_cast<double>(open_here) / static_cast<double>(length.count())},
                    {"latency_ns",
                     step.timed ? OrderedJson(step.took_ns / static_cast<std::int64_t>(step.timed)) : OrderedJson()}});
  }
  const Duration all = std::max(until - after_, Duration{1});
  const auto measured = [this](Duration time) {
    return latency_.count() > 0 ? OrderedJson(time.count()) : OrderedJson();
  };
  return {{"begun", begun},
          {"done", done_},
          {"failed", failed_},
          {"done_per_s", static_cast<double>(done_) / seconds(all)},
          {"open", static_cast<double>(open_ns) / static_cast<double>(all.count())},
          {"latency_ns",
           {{"mean", measured(latency_.mean())},
            {"p50", measured(latency_.percentile(50))},
            {"p90", measured(latency_.percentile(90))},
            {"p99", measured(latency_.percentile(99))},
            {"max", measured(latency_.most())}}},
          {"steps", std::move(list)}};
}

TimeSeries::TimeSeries(const OverTimeSection& steps, const RunFacts& facts) : steps_(steps), roster_(facts.roster) {
  for (const MakeWorkSource make : work_sources()) sources_.push_back(make(facts));
}

EventKinds TimeSeries::interests() const {
  EventKinds kinds{EventKind::emitted};
  for (const auto& source : sources_) kinds = kinds | source->interests();
  return kinds;
}

void TimeSeries::observe(const Event& event) {
  now_ = event.time;
  for (const auto& source : sources_)
    if (source->interests().contains(event.kind) && source->observe(event, *this)) last_ = now_;
  if (event.kind != EventKind::emitted) return;
  for (const WorkTracker track : work_trackers())
    if (track(event, roster_, *this)) last_ = now_;
}

OrderedJson TimeSeries::value(const RunEnd& run_end) const {
  Time until = run_end.at;
  if (std::all_of(work_.begin(), work_.end(), [](const auto& entry) { return entry.second.idle(); })) {
    const Duration since = std::max(Duration::zero(), last_ - Time(steps_.after));
    until = std::min(until, Time(steps_.after) + (since + steps_.every - Duration{1}) / steps_.every * steps_.every);
  }
  OrderedJson out = OrderedJson::object();
  for (const auto& [name, work] : work_)
    if (!work.empty()) out[std::string(name)] = work.value(until);
  return out;
}

}  // namespace conclave
