#include "simulator/run/results/work/time_series.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// Sums of durations, which can exceed 64 bits.
__extension__ using NanosecondSum = __int128;

double mean_open(NanosecondSum open, Duration period) {
  return period > Duration::zero() ? static_cast<double>(open) / static_cast<double>(period.count()) : 0;
}

/// What happened in the measurement period, including both its ends.
struct PeriodTotals {
  TimeWindow period;
  std::uint64_t begun = 0, done = 0, failed = 0;
  NanosecondSum open = 0;

  void add(const WorkUnit& unit) {
    const auto inside = [&](Time at) { return period.from <= at && at <= period.until; };
    if (inside(unit.offered)) begun += unit.count;
    if (inside(unit.ended) && unit.state == WorkState::completed) done += unit.count;
    if (inside(unit.ended) && unit.state == WorkState::failed) failed += unit.count;
    const Duration overlap = std::min(unit.ended, period.until) - std::max(unit.offered, period.from);
    if (overlap > Duration::zero()) open += static_cast<NanosecondSum>(unit.count) * overlap.count();
  }
};

class WorkSeries {
 public:
  explicit WorkSeries(std::vector<Time> borders)
      : borders_(std::move(borders)), after_(borders_.front()), until_(borders_.back()), steps_(borders_.size() - 1) {}

  void add(const WorkUnit& unit) {
    add_open(std::max(unit.offered, after_), std::min(unit.ended, until_), unit.count);
    if (unit.offered >= after_) step_at(unit.offered).begun += unit.count;

    if (unit.state == WorkState::open || unit.ended < after_) return;
    Step& step = step_at(std::max(after_, unit.ended - Duration(1)));  // An end on a border belongs to the step before.
    if (unit.state == WorkState::completed) step.done += unit.count;
    if (unit.state == WorkState::failed) step.failed += unit.count;

    if (unit.state != WorkState::completed || unit.offered < after_) return;
    step.timed++;
    step.took += (unit.ended - unit.offered).count();
    step.longest = std::max(step.longest, unit.ended - unit.offered);
  }

  nlohmann::ordered_json value() const {
    auto list = nlohmann::ordered_json::array();
    NanosecondSum throughout = 0;
    for (std::size_t i = 0; i < steps_.size(); i++) {
      const Step& step = steps_[i];
      const Duration length = start_of(i + 1) - start_of(i);
      throughout += step.throughout;
      if (length > Duration::zero())
        list.push_back(step_value(step, start_of(i), length, step.open + throughout * length.count()));
    }
    return list;
  }

 private:
  struct Step {
    std::uint64_t begun = 0, done = 0, failed = 0;
    std::uint64_t timed = 0;       ///< The number of done units that were offered after the warm-up.
    Duration longest{};            ///< The longest latency of the timed units.
    NanosecondSum took = 0;        ///< The sum of the latencies of the timed units.
    NanosecondSum open = 0;        ///< The open time of the units that were open for a part of the step.
    NanosecondSum throughout = 0;  ///< units that are open for the whole step, less those of the step before
  };

  std::size_t position(Time at) const { return step_containing(borders_, at); }
  Step& step_at(Time at) { return steps_[position(at)]; }
  Time start_of(std::size_t step) const { return borders_[step]; }

  void add_open(Time from, Time until, std::uint64_t count) {
    if (until <= from) return;
    const std::size_t first = position(from), last = position(until);
    const auto units = static_cast<NanosecondSum>(count);
    if (first == last) {
      steps_[first].open += units * (until - from).count();
      return;
    }

    steps_[first].open += units * (start_of(first + 1) - from).count();
    steps_[first + 1].throughout += units;
    steps_[last].throughout -= units;
    steps_[last].open += units * (until - start_of(last)).count();
  }

  static nlohmann::ordered_json step_value(const Step& step, Time start, Duration length, NanosecondSum open) {
    nlohmann::ordered_json mean, longest;
    if (step.timed > 0) {
      mean = static_cast<std::int64_t>(step.took / static_cast<std::int64_t>(step.timed));
      longest = step.longest.count();
    }
    return {{"at_s", seconds(start)},
            {"length_s", seconds(length)},
            {"begun_per_s", rate_per_second(step.begun, length)},
            {"done_per_s", rate_per_second(step.done, length)},
            {"failed_per_s", rate_per_second(step.failed, length)},
            {"open", mean_open(open, length)},
            {"latency_ns", std::move(mean)},
            {"latency_max_ns", std::move(longest)}};
  }

  const std::vector<Time> borders_;
  const Time after_;
  const Time until_;
  std::vector<Step> steps_;
};

/// Nothing happens after finished work, so the rates of its last step are known for the full length.
std::vector<Time> regular_borders(Time after, Duration every, Time until, bool is_finished) {
  std::vector<Time> borders{after};
  while (until - borders.back() > every) borders.push_back(borders.back() + every);
  borders.push_back(is_finished && until > after ? borders.back() + every : until);
  return borders;
}

}  // namespace

std::size_t step_containing(const std::vector<Time>& borders, Time at) {
  CONCLAVE_ASSERT(borders.size() >= 2);
  const auto inner = borders.begin() + 1;
  return static_cast<std::size_t>(std::upper_bound(inner, borders.end() - 1, at) - inner);
}

nlohmann::ordered_json work_steps(const WorkAccount& account, const std::vector<Time>& borders, Time end) {
  if (borders.size() < 2) return nlohmann::ordered_json::array();
  WorkSeries series(borders);
  account.each(end, [&](const WorkUnit& unit) { series.add(unit); });
  return series.value();
}

nlohmann::ordered_json time_series(const WorkAccount& account, Time after, Duration every, Time end, bool is_finished) {
  const TimeWindow period = account.period(end, after);
  const Duration length = period.until - period.from;
  PeriodTotals totals{period};
  const std::vector<Time> borders =
      regular_borders(after, every, std::max(period.until, account.active_until(end)), is_finished);
  WorkSeries series(borders);

  account.each(end, [&](const WorkUnit& unit) {
    totals.add(unit);
    series.add(unit);
  });

  nlohmann::ordered_json rate;
  if (length > Duration::zero()) rate = rate_per_second(totals.done, length);
  return {{"definition", account.kind().definition},
          {"from_ns", nanoseconds(period.from)},
          {"until_ns", nanoseconds(period.until)},
          {"begun", totals.begun},
          {"done", totals.done},
          {"failed", totals.failed},
          {"done_per_s", std::move(rate)},
          {"open", mean_open(totals.open, length)},
          {"latency_ns", account.summary(WorkSpan::latency, end, after).value()},
          {"service_ns", account.summary(WorkSpan::service, end, after).value()},
          {"finished_by_s", is_finished ? nlohmann::ordered_json(seconds(borders.back())) : nullptr},
          {"steps", series.value()}};
}

}  // namespace conclave
