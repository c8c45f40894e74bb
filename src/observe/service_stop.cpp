#include "observe/service_stop.hpp"

#include <algorithm>
#include <queue>
#include <utility>
#include <vector>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// The latencies of the last quarter of the completions, so that an earlier fault does not hide a stop.
class RecentLatencies {
 public:
  explicit RecentLatencies(std::uint64_t completions)
      : capacity_(std::clamp<std::uint64_t>(completions / 4, 10, 1000)) {}

  void add(const WorkUnit& unit) {
    latest_.emplace(unit.ended, unit.ended - unit.offered);
    if (latest_.size() > capacity_) latest_.pop();
  }

  DurationSummary take_summary() {
    CONCLAVE_ASSERT(!latest_.empty());
    std::vector<Duration> latencies;
    for (; !latest_.empty(); latest_.pop()) latencies.push_back(latest_.top().second);
    return DurationSummary(std::move(latencies));
  }

 private:
  using EndAndLatency = std::pair<Time, Duration>;

  std::uint64_t capacity_;
  std::priority_queue<EndAndLatency, std::vector<EndAndLatency>, std::greater<>> latest_;
};

struct ServiceHistory {
  Time first_offer = kNever;
  Time last_completion = kStartOfRun;
  Duration worst_latency{};
  std::uint64_t completed = 0;
  std::uint64_t unserved = 0;
};

/// Fewer units can be unusually large, or wait for the retry of one lost message.
constexpr std::uint64_t kSeveralUnserved = 3;

/// An overloaded system sheds some units between any two completions, and so also after the last.
bool sheds_more_than_before(const ServiceStop& stop, const ServiceHistory& history) {
  constexpr std::uint64_t kMargin = 8;
  const std::uint64_t shed_before = history.unserved - stop.open - stop.shed;
  return stop.open + stop.shed > kMargin * shed_before / history.completed;
}

/// Work waited without a completion from `stop.since` to `until`.
bool is_unusual_silence(const ServiceStop& stop, Time until, const ServiceHistory& history,
                        const DurationSummary& recent) {
  const Duration silence = until - stop.since, period = until - history.first_offer;
  const bool is_long = silence > period / 20, is_unprecedented = silence / 4 > history.worst_latency;
  if (stop.open + stop.shed < kSeveralUnserved) return stop.open > 0 && silence > period / 4 && is_unprecedented;
  // In a short run, the recent latencies include those of the system's start.
  return is_unprecedented || (is_long && silence / 4 > recent.max) ||
         (silence > period / 4 && silence / 2 > recent.p50);
}

}  // namespace

std::optional<ServiceStop> service_stop(const WorkAccount& account, Time end,
                                        const std::function<bool(const WorkUnit&)>& is_excused) {
  const auto is_unserved = [&](const WorkUnit& unit) {
    const bool is_shed = unit.state == WorkState::expired || unit.state == WorkState::refused;
    return (is_shed || unit.state == WorkState::open) && !unit.deferred && !(is_excused && is_excused(unit));
  };
  ServiceHistory history;
  account.each(end, [&](const WorkUnit& unit) {
    history.first_offer = std::min(history.first_offer, unit.offered);
    if (is_unserved(unit)) history.unserved += unit.count;
    if (unit.state != WorkState::completed) return;
    history.completed += unit.count;
    history.last_completion = std::max(history.last_completion, unit.ended);
    history.worst_latency = std::max(history.worst_latency, unit.ended - unit.offered);
  });
  if (history.unserved == 0) return std::nullopt;

  ServiceStop stop{.since = kNever};
  Time until = kStartOfRun;
  bool all_started = true;
  RecentLatencies recent(history.completed);
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.state == WorkState::completed) recent.add(unit);
    if (!is_unserved(unit) || unit.ended < history.last_completion) return;
    (unit.state == WorkState::open ? stop.open : stop.shed) += unit.count;
    stop.since = std::min(stop.since, std::max(unit.offered, history.last_completion));
    until = std::max(until, std::min(unit.ended, end));
    all_started = all_started && unit.started != kNever;
  });
  if (stop.since == kNever) return std::nullopt;
  const bool has_stopped = history.completed == 0 ? stop.open > 0 || stop.shed >= kSeveralUnserved || !all_started
                                                  : sheds_more_than_before(stop, history) &&
                                                        is_unusual_silence(stop, until, history, recent.take_summary());
  return has_stopped ? std::optional(stop) : std::nullopt;
}

}  // namespace conclave
