#include "simulator/run/results/work/backlog.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "simulator/run/results/work/owner_service.hpp"

namespace conclave {

namespace {

/// The period of the offers is sampled at this many instants.
constexpr std::size_t kBacklogSteps = 4096;
/// Work must be offered in at least this many steps.
constexpr std::ptrdiff_t kOfferingStepsLeast = 20;

/// Sums of latencies in seconds.
struct LatencySample {
  double count = 0, sum = 0, squares = 0;

  void add(const LatencySample& other) {
    count += other.count;
    sum += other.sum;
    squares += other.squares;
  }
  double mean() const { return sum / count; }
  double variance_of_mean() const { return std::max(0.0, squares / count - mean() * mean()) / (count - 1); }
};

struct BacklogStep {
  double offered = 0;
  double ended = 0;
  double backlog = 0;     ///< The backlog at the end of the step.
  LatencySample latency;  ///< The latencies of the completed units that were offered in the step.
  /// Its sum over the steps is that of the squared sizes of the bundles, whose units start and end together.
  double bundle_squares = 0;
};

bool has_enough_offers(std::span<const BacklogStep> steps) {
  return std::ranges::count_if(steps, [](const BacklogStep& step) { return step.offered > 0; }) >= kOfferingStepsLeast;
}

/// The rise of the mean backlog from the first quarter of the steps to the last. It is 0 unless it exceeds the standard
/// deviation of the number of arrivals, and each quarter adds a twelfth of it, which a single jump does not.
double steady_rise(std::span<const BacklogStep> steps) {
  if (!has_enough_offers(steps)) return 0;

  const std::size_t quarter = steps.size() / 4;
  std::array<double, 4> means{};
  double variance = 0;  // units that arrive together count as one large arrival
  for (std::size_t i = 0; i < steps.size(); i++) {
    means.at(i / quarter) += steps[i].backlog / static_cast<double>(quarter);
    variance += steps[i].offered * steps[i].offered;
  }

  const double rise = means[3] - means[0];
  const double least = std::min({means[1] - means[0], means[2] - means[1], means[3] - means[2]});
  return rise > std::sqrt(variance) && 12 * least >= rise ? rise : 0;
}

/// The units of a bundle share their luck, so the rise must also exceed what the bundles' arrivals explain.
double rise_beyond_bundles(std::span<const BacklogStep> steps) {
  double variance = 0;
  for (const BacklogStep& step : steps) variance += step.bundle_squares;
  const double rise = steady_rise(steps);
  return rise > std::sqrt(variance) ? rise : 0;
}

/// The middles of the first and the last quarter are three quarters of the steps' `length` apart.
double rise_per_s(double rise, Duration length) {
  return rise / (0.75 * seconds(length));
}

/// While an empty pipeline fills, later units take no longer than earlier ones. This needs few units, but recognises
/// only a queue that is served roughly in order.
bool later_units_took_longer(std::span<const BacklogStep> steps, double standard_errors = 2) {
  LatencySample all, earlier, later;
  for (const BacklogStep& step : steps) all.add(step.latency);
  for (const BacklogStep& step : steps) {
    LatencySample& half = 2 * earlier.count < all.count ? earlier : later;
    half.add(step.latency);
  }

  if (earlier.count < 2 || later.count < 2) return false;
  const double standard_error = std::sqrt(earlier.variance_of_mean() + later.variance_of_mean());
  return later.mean() - earlier.mean() > std::max(0.1 * earlier.mean(), standard_errors * standard_error);
}

/// By how much the backlog grew in these steps.
double backlog_gain(std::span<const BacklogStep> steps) {
  double gain = 0;
  for (const BacklogStep& step : steps) gain += step.offered - step.ended;
  return gain;
}

double offered_in(std::span<const BacklogStep> steps) {
  double offered = 0;
  for (const BacklogStep& step : steps) offered += step.offered;
  return offered;
}

/// By least squares, how much the rate of endings rose over the steps, in units per their whole time. That is twice the
/// number of endings if the rate rose evenly from zero.
double rise_of_endings(std::span<const BacklogStep> steps) {
  double moment = 0;
  for (std::size_t i = 0; i < steps.size(); i++)
    moment += steps[i].ended * ((static_cast<double>(i) + 0.5) / static_cast<double>(steps.size()) - 0.5);
  return 12 * moment;
}

/// Whether units ended at a rate that a capacity has set, in whatever order they were served. While a pipeline fills,
/// that rate rises from zero towards the offered one. If some units merely take long, it falls when the offers stop.
/// The steps last for `length` and end at `until`, with the offers.
bool ended_at_capacity(const WorkAccount& account, Time end, std::span<const BacklogStep> steps, Duration length,
                       Time until) {
  constexpr double kEndedLeast = 10, kDrainShareLeast = 0.6, kDrainedLeast = 4;
  double ended = 0;
  for (const BacklogStep& step : steps) ended += step.ended;
  if (ended < kEndedLeast || rise_of_endings(steps) > ended) return false;

  // At its pace since the first ending, the rate must not reach the offered one within as long again.
  const std::span flowing(std::ranges::find_if(steps, [](const BacklogStep& step) { return step.ended > 0; }),
                          steps.end());
  if (rise_of_endings(flowing) >= 2 * backlog_gain(flowing.last(flowing.size() / 2))) return false;

  const double wanted = std::min(steps.back().backlog, ended) / 2;
  const double drain_s = std::min(wanted / ended * seconds(length), seconds(end - until));
  const double expected = ended * drain_s / seconds(length);
  double drained = 0;
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.ended >= until && unit.ended != kNever && seconds(unit.ended - until) <= drain_s)
      drained += static_cast<double>(unit.count);
  });
  return expected < kDrainedLeast || drained >= kDrainShareLeast * expected;
}

/// Returns the highest backlog that was cleared again in the second half of the steps, or nothing if the backlog was
/// never that low there. A small part of it may remain, because a sound system has work in flight too.
std::optional<double> cleared_backlog(std::span<const BacklogStep> steps) {
  constexpr double kRemainingShareMost = 0.1;
  std::optional<double> cleared;
  double peak = 0;
  for (std::size_t i = 0; i < steps.size(); i++) {
    peak = std::max(peak, steps[i].backlog);
    if (2 * i >= steps.size() && steps[i].backlog <= kRemainingShareMost * peak) cleared = peak;
  }
  return cleared;
}

/// The longest sequence of steps in which no unit ended.
std::span<const BacklogStep> longest_gap(std::span<const BacklogStep> steps) {
  std::size_t start = 0, longest = 0, length = 0;
  for (std::size_t i = 0; i < steps.size(); i++) {
    length = steps[i].ended > 0 ? 0 : length + 1;
    if (length <= longest) continue;
    longest = length;
    start = i + 1 - length;
  }
  return steps.subspan(start, longest);
}

/// True if the `missed` units of a pause were served clearly more slowly than they had arrived. Only their middle half
/// counts, because timers can delay the first and the last ones.
bool resumed_too_slowly(const WorkAccount& account, Time end, TimeWindow pause, double missed) {
  constexpr std::size_t kQuarterLeast = 5;
  std::vector<Time> endings;
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.state == WorkState::completed && unit.ended >= pause.from) endings.push_back(unit.ended);
  });
  const std::size_t quarter = std::min(endings.size(), static_cast<std::size_t>(missed)) / 4;
  if (quarter < kQuarterLeast) return false;

  std::ranges::sort(endings);
  const double arrived = missed * seconds(endings[3 * quarter] - endings[quarter]) / seconds(pause.until - pause.from);
  return arrived - static_cast<double>(2 * quarter) > std::max(0.1 * arrived, 2 * std::sqrt(arrived));
}

/// True if service kept up before and after a pause, and the backlog grew by little more than the offers of that pause.
bool is_explained_by_outage(const WorkAccount& account, Time end, std::span<const BacklogStep> steps,
                            TimeWindow offers) {
  constexpr double kOtherShareMost = 0.2;
  const std::span<const BacklogStep> gap = longest_gap(steps);
  if (gap.data() == steps.data()) return false;

  const double missed = offered_in(gap), before = gap.back().backlog - missed;
  if (std::max(before, steps.back().backlog - missed) >= kOtherShareMost * missed) return false;

  const Duration step = (offers.until - offers.from) / std::ssize(steps);
  const Time from = offers.from + step * (gap.data() - steps.data());
  return !resumed_too_slowly(account, end, {from, from + step * std::ssize(gap)}, missed);
}

/// The growth of the backlog per second; 0 unless it shows an overload.
double overload_per_s(const WorkAccount& account, Time end, std::span<const BacklogStep> steps, TimeWindow offers) {
  const Duration length = offers.until - offers.from;
  const std::span<const BacklogStep> first = steps.first(kBacklogSteps / 2), second = steps.last(kBacklogSteps / 2);

  // Repeated stalls can make the means rise, but the system catches up between them. An overload that begins after
  // that must exceed the backlog that was cleared.
  const std::optional<double> cleared = cleared_backlog(steps);
  const double whole = cleared ? 0 : rise_beyond_bundles(steps);
  const double late_rise = rise_beyond_bundles(second), second_half = late_rise > cleared.value_or(0) ? late_rise : 0;
  if ((whole == 0 && second_half == 0) || is_explained_by_outage(account, end, steps, offers)) return 0;

  // The second half alone shows an overload only if that began late. A pipeline fills fastest at the start.
  const bool began_late = second_half > 0 && backlog_gain(second) > 2 * backlog_gain(first);
  const bool overloaded = later_units_took_longer(steps) ||
                          (whole > 0 && ended_at_capacity(account, end, steps, length, offers.until)) ||
                          (began_late && ended_at_capacity(account, end, second, length / 2, offers.until));
  return overloaded ? rise_per_s(whole > 0 ? whole : 2 * second_half, length) : 0;
}

Time start_of_longest_gap(std::span<const BacklogStep> steps, TimeWindow offers) {
  const std::ptrdiff_t start = longest_gap(steps).data() - steps.data();
  const double share = static_cast<double>(start) / static_cast<double>(steps.size());
  return offers.from + std::chrono::duration_cast<Duration>((offers.until - offers.from) * share);
}

/// The period from `from` in which nothing completed, if it is a stall and no overload: it lasted twice as long as any
/// earlier unit, and the units that were offered in it were then served much faster than they had arrived.
std::optional<TimeWindow> cleared_stall(const WorkAccount& account, Time end, Time from) {
  constexpr int kLatenciesLeast = 2, kSpeedUpLeast = 2;
  TimeWindow stall{from, kNever};
  std::optional<Duration> worst_before;
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.state != WorkState::completed) return;
    if (unit.ended >= from)
      stall.until = std::min(stall.until, unit.ended);
    else
      worst_before = std::max(worst_before.value_or(Duration()), unit.ended - unit.offered);
  });
  if (!worst_before || stall.until == kNever || stall.until - from < kLatenciesLeast * *worst_before) return {};

  Time last_offer = from, cleared = stall.until;
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.deferred || !stall.contains(unit.offered)) return;
    last_offer = std::max(last_offer, unit.offered);
    cleared = std::max(cleared, unit.ended);
  });
  if (cleared - stall.until > (last_offer - from) / kSpeedUpLeast) return {};
  return stall;
}

/// Such a unit waits for its receiver to return, and not for capacity. One that was offered before the receiver went
/// down has waited for capacity until then.
bool awaits_dead_receiver(const WorkUnit& unit, const FaultTimeline& faults, Time end) {
  return unit.state != WorkState::completed && faults.down(unit.peer, unit.offered) &&
         faults.down(unit.peer, std::min(unit.ended, end));
}

using UnitTest = std::function<bool(const WorkUnit&)>;

/// Recognises the open units that were offered before `lost_before`, unless they wait unstarted while their owner
/// starts later ones.
UnitTest lost_unit_test(const WorkAccount& account, Time end, Time lost_before, Time oldest_open) {
  std::set<AgentId> active;  // the owners that have started a recent unit
  if (oldest_open < lost_before)
    account.each(end, [&](const WorkUnit& unit) {
      if (unit.started != kNever && unit.offered >= lost_before) active.insert(unit.owner);
    });

  return [lost_before, active = std::move(active)](const WorkUnit& unit) {
    const bool is_old = unit.state == WorkState::open && unit.offered < lost_before;
    return is_old && (unit.started != kNever || !unit.taken_up || !active.contains(unit.owner));
  };
}

/// Divides the period of the offers into steps.
std::vector<BacklogStep> backlog_steps(const WorkAccount& account, Time end, TimeWindow offers,
                                       const UnitTest& is_left_out) {
  std::vector<BacklogStep> steps(kBacklogSteps);
  const double per_step = seconds(offers.until - offers.from) / static_cast<double>(kBacklogSteps);
  const auto step_at = [&](Time at) -> BacklogStep& {
    const double position = std::max(0.0, seconds(at - offers.from) / per_step);
    return steps[std::min(static_cast<std::size_t>(position), kBacklogSteps - 1)];
  };

  std::tuple<AgentId, Time, Time> bundle;  // Sources list the units of a bundle in a row.
  double bundled = 0;
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.deferred || !offers.contains(unit.offered) || awaits_dead_receiver(unit, account.faults(), end)) return;
    if (is_left_out(unit)) return;

    const auto count = static_cast<double>(unit.count);
    BacklogStep& first = step_at(unit.offered);
    first.offered += count;
    if (unit.ended < offers.until) step_at(unit.ended).ended += count;

    const std::tuple own(unit.owner, unit.started, unit.ended);
    bundled = std::exchange(bundle, own) == own && unit.started != kNever ? bundled + 1 : 0;
    first.bundle_squares += 2 * bundled + 1;

    if (unit.state != WorkState::completed) return;
    const double latency = seconds(unit.ended - unit.offered);
    first.latency.add({1, latency, latency * latency});
  });

  double backlog = 0;
  for (BacklogStep& step : steps) {
    backlog += step.offered - step.ended;
    step.backlog = backlog;
  }
  return steps;
}

/// Units that end at less than this share of the offered rate do not keep up with it.
constexpr double kKeptUpShareLeast = 0.9;

/// True if far fewer units ended than were offered, in all steps or in the later ones. The limit for all steps is
/// wider, because a sound system ends none during its first latency.
bool has_large_shortfall(std::span<const BacklogStep> steps) {
  constexpr double kOpenShareMost = 0.25;
  if (steps.back().backlog > kOpenShareMost * offered_in(steps)) return true;

  // The means of the second and the last quarter do not depend on when the latest batch has ended.
  const std::size_t quarter = steps.size() / 4;
  double rise = 0;
  for (std::size_t i = quarter; i < 2 * quarter; i++)
    rise += (steps[i + 2 * quarter].backlog - steps[i].backlog) / static_cast<double>(quarter);

  const double offered = offered_in(steps.last(2 * quarter));
  return rise > std::max((1 - kKeptUpShareLeast) * offered, std::sqrt(offered));
}

/// The growth of the backlog per second from the first ending on; 0 unless service went on below the offered rate and
/// the waits grew. It needs no steady rise, which a few large batches do not give.
double served_shortfall_per_s(std::span<const BacklogStep> steps, Duration length) {
  constexpr double kStandardErrors = 3;
  const std::span served(std::ranges::find_if(steps, [](const BacklogStep& step) { return step.ended > 0; }),
                         steps.end());
  const std::span<const BacklogStep> gap = longest_gap(served);
  if (2 * gap.size() >= served.size() || cleared_backlog(steps)) return 0;

  // One gap is an outage, or a pipeline that has become longer. So the shortfall must remain without it.
  const double ended = offered_in(steps) - steps.back().backlog;
  if (ended >= kKeptUpShareLeast * (offered_in(served) - offered_in(gap))) return 0;

  // A backlog can drain much faster once the offers have stopped. Then only the units whose turn had come by that time
  // show the growing waits.
  std::size_t reached = 0;
  for (double offered = 0; reached < steps.size() && offered < ended; reached++) offered += steps[reached].offered;
  if (!later_units_took_longer(steps.first(reached), kStandardErrors) &&
      !later_units_took_longer(steps, kStandardErrors))
    return 0;

  const double served_share = static_cast<double>(served.size()) / static_cast<double>(steps.size());
  return backlog_gain(served) / (served_share * seconds(length));
}

/// Withdraws the result `false` if far fewer units ended than were offered. This covers the whole period of the offers,
/// also after the last completion.
void add_shortfall(BacklogTrend& trend, const WorkAccount& account, Time end, const UnitTest& is_lost, bool has_lost) {
  const TimeWindow offers = account.offer_period(end);
  const std::vector<BacklogStep> steps = backlog_steps(account, end, offers, is_lost);
  if (has_large_shortfall(steps)) {
    trend.growth_per_s = served_shortfall_per_s(steps, offers.until - offers.from);
    trend.saturated = trend.growth_per_s > 0 ? std::optional(true) : std::nullopt;
    return;
  }

  // The units of an owner that is served no more are stuck, and not lost. They show a shortfall, but no overload.
  if (!has_lost) return;
  const OwnerService service(account, end, offers);
  const auto is_passed_over = [&](const WorkUnit& unit) { return is_lost(unit) && service.has_served_since(unit); };
  if (has_large_shortfall(backlog_steps(account, end, offers, is_passed_over))) trend.saturated.reset();
}

/// The period that covers the receivers' downtimes that units have waited out. It can hold up the units of other
/// receivers too, as in an ordered delivery. It is empty if it would be as long as half of the offers.
std::optional<TimeWindow> outage_of_receivers(const WorkAccount& account, Time end, TimeWindow offers) {
  TimeWindow outage{kNever, kStartOfRun};
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.state != WorkState::completed || unit.peer == kNobody) return;
    for (const Downtime& downtime : account.faults().downtimes(unit.peer))
      if (const TimeWindow down = downtime.window; unit.offered < down.until && down.until <= unit.ended)
        outage = {std::min(outage.from, down.from), std::max(outage.until, down.until)};
  });

  if (outage.from == kNever || outage.until - outage.from >= (offers.until - offers.from) / 2) return std::nullopt;
  return outage;
}

/// True if some units waited in an outage of their owner or of receivers, while the others had neither a growing
/// backlog nor growing waits.
bool is_partial_outage(const WorkAccount& account, Time end, const UnitTest& is_lost) {
  const TimeWindow offers = account.offer_period(end);
  const OwnerService service(account, end, offers);
  const std::optional<TimeWindow> down = outage_of_receivers(account, end, offers);

  bool has_outage = false;
  const std::vector<BacklogStep> others = backlog_steps(account, end, offers, [&](const WorkUnit& unit) {
    const bool is_in_outage =
        (down && unit.offered < down->until && down->from < unit.ended) || service.had_outage(unit.owner);
    has_outage = has_outage || is_in_outage;
    return is_in_outage || is_lost(unit);
  });
  return has_outage && has_enough_offers(others) && !later_units_took_longer(others) &&
         overload_per_s(account, end, others, offers) == 0;
}

/// In a severe overload, votes or acknowledgements queue behind the new work. Almost nothing then completes until the
/// offers stop, so the completions look like a stall or a pipeline that fills, and only the resource shows the cause.
void add_congestion(BacklogTrend& trend, const WorkAccount& account, Time end, const WorkResources& resources) {
  const TimeWindow offers = account.offer_period(end);
  if (offers.until <= offers.from) return;
  const double rise = steady_rise(backlog_steps(account, end, offers, [](const WorkUnit&) { return false; }));
  if (rise > 0) trend.bottleneck = resources.congested(account, end);

  if (!trend.bottleneck || trend.saturated == true) return;
  trend.saturated = true;
  trend.growth_per_s = rise_per_s(rise, offers.until - offers.from);
}

/// True if each open unit is at most `young`, or is being executed under a load that lasts until the end and has not
/// taken clearly longer than predicted or than the worst latency.
bool are_open_units_on_time(const WorkAccount& account, Time end, Duration young, Duration worst) {
  constexpr std::int64_t kSlackDivisor = 8;
  const bool is_loaded = account.offer_period(end).until >= end;

  bool are_on_time = true;
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.state != WorkState::open || end - unit.offered <= young) return;
    const Duration expected = std::max(worst, unit.predicted_latency);
    are_on_time =
        are_on_time && is_loaded && unit.is_executing && end - unit.offered <= expected + expected / kSlackDivisor;
  });
  return are_on_time;
}

}  // namespace

BacklogTrend backlog_trend(const WorkAccount& account, Time end, const WorkResources& resources) {
  TimeWindow offers = account.offer_period(end);
  Duration worst{}, quickest = kLongestDuration;
  Time last = offers.from, oldest_open = kNever;
  std::int64_t units = 0;
  account.each(end, [&](const WorkUnit& unit) {
    units++;
    if (unit.state == WorkState::open) oldest_open = std::min(oldest_open, unit.offered);
    if (unit.state != WorkState::completed) return;
    worst = std::max(worst, unit.ended - unit.offered);
    quickest = std::min(quickest, unit.ended - unit.offered);
    last = std::max(last, unit.ended);
  });

  // After the last completion the system has stalled, which says nothing about its capacity.
  offers.until = std::min(offers.until, last);
  // An open unit that is much older than any latency is lost or stuck, and waits in no queue.
  const Duration usual = 2 * worst;
  const UnitTest is_lost = lost_unit_test(account, end, last - usual, oldest_open);

  BacklogTrend trend{.loaded = last - offers.from};
  const bool has_period = offers.until > offers.from && units >= kOfferingStepsLeast;
  const auto judge_without = [&](std::optional<TimeWindow> stall) {
    std::vector<BacklogStep> steps = backlog_steps(account, end, offers, [&](const WorkUnit& unit) {
      return is_lost(unit) || (stall && stall->contains(unit.offered));
    });
    const bool can_tell = has_enough_offers(steps);
    trend.growth_per_s = can_tell ? overload_per_s(account, end, steps, offers) : 0;
    trend.saturated = can_tell ? std::optional(trend.growth_per_s > 0) : std::nullopt;
    return steps;
  };
  if (has_period)
    if (const auto steps = judge_without(std::nullopt); trend.saturated == true)
      if (const auto stall = cleared_stall(account, end, start_of_longest_gap(steps, offers))) judge_without(stall);

  // This saves the sound runs a further pass over their units.
  const bool all_were_quick = oldest_open == kNever && 16 * worst < offers.until - offers.from;
  const bool could_tell = trend.saturated.has_value();
  if (trend.saturated == false && !all_were_quick)
    add_shortfall(trend, account, end, is_lost, oldest_open < last - usual);
  if (trend.saturated == true && is_partial_outage(account, end, is_lost)) trend = {.loaded = trend.loaded};

  // The tasks of one job are a single batch, even if a link hands them over one after the other.
  const bool is_batch =
      !account.kind().declared && worst > Duration::zero() && offers.until - offers.from < quickest / 16;
  if (units >= kOfferingStepsLeast && !all_were_quick && !is_batch) add_congestion(trend, account, end, resources);

  // Uplinks that stay busy until the backlog is cleared outrank a resource that is full only while work is offered.
  if (const auto uplinks = trend.saturated == true ? resources.rotating_uplinks(account, end) : std::nullopt)
    if (!trend.bottleneck || uplinks->utilisation > std::min(trend.bottleneck->utilisation, kBottleneckLeast))
      trend.bottleneck = uplinks;

  if (oldest_open == kNever) return trend;
  // A few events without a workload, such as failures to detect, have no usual number in flight.
  const bool is_flow = trend.saturated != true && (could_tell || account.kind().declared.has_value());
  const Duration young = std::min(usual, (end - offers.from) / 4);
  trend.only_in_flight = is_flow && worst > Duration::zero() && are_open_units_on_time(account, end, young, worst);
  return trend;
}

}  // namespace conclave
