#include "observe/service_stop.hpp"

#include <algorithm>
#include <chrono>
#include <queue>
#include <set>
#include <tuple>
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

bool is_shed_unit(const WorkUnit& unit) {
  return unit.state == WorkState::expired || unit.state == WorkState::refused;
}

/// Nothing shows that the system has worked on such a unit. One that its owner has lost has not timed out.
WorkUnit with_timeout_as_expiry(WorkUnit unit, const FaultTimeline& faults) {
  if (unit.state != WorkState::failed || faults.was_down(unit.owner, {unit.offered, unit.ended + Duration(1)}))
    return unit;
  unit.state = WorkState::expired;
  unit.started = kNever;
  return unit;
}

struct ServiceHistory {
  Time first_offer = kNever;
  Time last_completion = kStartOfRun;
  Time last_served_offer = kStartOfRun;  ///< the latest offer among the completed units
  Time busy_until = kStartOfRun;         ///< the latest end of a unit that had started
  Duration worst_latency{};
  std::uint64_t completed = 0;
  std::uint64_t shed = 0;

  void add(const WorkUnit& unit) {
    first_offer = std::min(first_offer, unit.offered);
    if (is_shed_unit(unit)) shed += unit.count;
    if (unit.started != kNever && unit.ended != kNever) busy_until = std::max(busy_until, unit.ended);
    if (unit.state != WorkState::completed) return;
    completed += unit.count;
    last_completion = std::max(last_completion, unit.ended);
    last_served_offer = std::max(last_served_offer, unit.offered);
    worst_latency = std::max(worst_latency, unit.ended - unit.offered);
  }

  /// An open unit that a later one has overtaken is lost or large. One that a busy system has shed shows an overload.
  bool explains(const WorkUnit& unserved) const {
    return completed > 0 && unserved.offered < (is_shed_unit(unserved) ? busy_until : last_served_offer);
  }
};

/// Fewer requests can be unusually large, or wait for the retry of one lost message.
constexpr std::size_t kSeveralUnserved = 3;

/// The final period in which work waited and none completed.
struct FinalSilence {
  ServiceStop stop{.since = kNever};
  Time until = kStartOfRun;
  bool any_started = false;
  /// Up to kSeveralUnserved. The parts of one request, such as the tasks of a job, count once.
  std::set<std::tuple<AgentId, std::uint64_t, Time>> requests{};

  void add(const WorkUnit& unit, Time last_completion, Time end) {
    (unit.state == WorkState::open ? stop.open : stop.shed) += unit.count;
    stop.since = std::min(stop.since, std::max(unit.offered, last_completion));
    until = std::max(until, std::min(unit.ended, end));
    any_started = any_started || unit.started != kNever;
    if (!has_several()) requests.emplace(unit.owner, unit.number, unit.offered);
  }
  bool has_several() const { return requests.size() == kSeveralUnserved; }
};

bool is_unusual_silence(const FinalSilence& silence, const ServiceHistory& history, const DurationSummary& recent,
                        const ServiceFacts& facts) {
  // A retry, a large message or a slower link can cause a shorter silence, however fast the system was before.
  constexpr Duration kSilenceLeast = std::chrono::seconds(1);
  // An overloaded system sheds some units between any two completions, and so also after the last.
  constexpr std::uint64_t kShedMargin = 8;
  const ServiceStop& stop = silence.stop;
  const Duration length = silence.until - stop.since;
  if (length <= kSilenceLeast) return false;
  if (stop.open == 0 && silence.requests.size() == 1) return false;
  const bool is_usual_shedding = stop.open + stop.shed <= kShedMargin * (history.shed - stop.shed) / history.completed;
  if (is_usual_shedding && (stop.open > 0 || facts.fails_by_timeout)) return false;
  const bool is_much_of_run = length > (silence.until - history.first_offer) / 4;
  const bool follows_fault = facts.last_fault && *facts.last_fault >= history.last_served_offer;
  if (follows_fault && length / 4 > recent.max) return true;
  // A sound system lets requests time out during an election, or if their messages are lost.
  if (facts.fails_by_timeout && stop.shed > 0 && !(is_much_of_run && silence.has_several())) return false;
  if (!silence.has_several()) return is_much_of_run && length / 4 > history.worst_latency;
  // In a short run, the recent latencies include those of the system's start.
  return length / 4 > recent.max || (is_much_of_run && length / 2 > recent.p50);
}

}  // namespace

std::optional<ServiceStop> service_stop(const WorkAccount& account, Time end, const ServiceFacts& facts) {
  const auto is_unserved = [&](const WorkUnit& unit) {
    return (is_shed_unit(unit) || unit.state == WorkState::open) && !unit.deferred &&
           !(facts.is_excused && facts.is_excused(unit));
  };
  const auto each_unit = [&](const WorkAccount::Visit& visit) {
    if (!facts.fails_by_timeout) return account.each(end, visit);
    account.each(end, [&](const WorkUnit& unit) { visit(with_timeout_as_expiry(unit, account.faults())); });
  };
  ServiceHistory history;
  bool has_unserved = false;
  each_unit([&](const WorkUnit& unit) {
    history.add(unit);
    has_unserved = has_unserved || is_unserved(unit);
  });
  if (!has_unserved) return std::nullopt;

  FinalSilence silence;
  RecentLatencies recent(history.completed);
  each_unit([&](const WorkUnit& unit) {
    if (unit.state == WorkState::completed) recent.add(unit);
    if (is_unserved(unit) && !history.explains(unit)) silence.add(unit, history.last_completion, end);
  });
  if (silence.requests.empty()) return std::nullopt;
  const bool has_stopped = history.completed == 0
                               ? silence.stop.open > 0 || silence.has_several() || !silence.any_started
                               : is_unusual_silence(silence, history, recent.take_summary(), facts);
  return has_stopped ? std::optional(silence.stop) : std::nullopt;
}

}  // namespace conclave
