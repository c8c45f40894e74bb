#include "observers/ledgers/service_stop.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <queue>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// Fewer requests can be unusually large, fail by chance, or wait for the retry of one lost message.
constexpr std::size_t kSeveralUnserved = 3;
/// A retry, a large message or a slower link can cause a shorter silence, however fast the system was before.
constexpr Duration kSilenceLeast = std::chrono::seconds(1);
/// A silence is unusual if it exceeds this many latencies, and long if this many such silences exceed the run.
constexpr std::int64_t kSilenceFactor = 4;
/// An overloaded or lossy system sheds some units between any two completions, and so also after the last.
constexpr std::uint64_t kShedMargin = 8;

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

bool is_undone_unit(const WorkUnit& unit) {
  return !unit.served() && unit.state != WorkState::cancelled && !unit.stalled_before_excuse;
}

/// Units that show no service.
struct UnservedWork {
  ServiceStop stop{.since = kNever};
  Time until = kStartOfRun;
  bool any_started = false;
  /// The requests of these units, up to kSeveralUnserved. The parts of one request, such as the tasks of a job, count
  /// once.
  std::set<std::tuple<AgentId, std::uint64_t, Time>> requests{};

  /// Only the unit's wait within `period` counts.
  void add(const WorkUnit& unit, TimeWindow period) {
    std::uint64_t& count = unit.state == WorkState::open ? stop.open : stop.shed;
    count += unit.count;
    stop.since = std::min(stop.since, std::max(unit.offered, period.from));
    until = std::max(until, std::min(unit.ended, period.until));
    any_started = any_started || (unit.started != kNever && unit.state != WorkState::failed);
    if (!has_several()) requests.emplace(unit.owner, unit.number, unit.offered);
  }
  std::uint64_t units() const { return stop.open + stop.shed; }
  bool has_several() const { return requests.size() == kSeveralUnserved; }
};

/// The effect of a fault after which no offer was completed.
struct StoppingFault {
  Time start = kNever;
  /// Offers count as later ones from this time on. A fault often first acts on a message of the last offer before it.
  Time first_affected_offer = kNever;
  std::uint64_t later_completions = 0;  ///< The completions of earlier offers after the fault's start.

  bool precedes(const WorkUnit& unit) const { return unit.offered >= first_affected_offer && unit.ended >= start; }
  /// A batch has no later offers, so its failures count if hardly any of it was completed after the fault.
  bool can_explain(const WorkUnit& unit) const {
    return precedes(unit) ||
           (unit.state != WorkState::open && unit.ended > start && later_completions < kSeveralUnserved);
  }
};

class ServiceHistory {
 public:
  /// Borrows the account and the facts.
  ServiceHistory(const WorkAccount& account, Time end, const ServiceFacts& facts)
      : account_(account), end_(end), facts_(facts) {
    account.each(end, [&](const WorkUnit& unit) {
      first_offer_ = std::min(first_offer_, unit.offered);
      if (is_unserved(unit)) unserved_.add(unit, {kStartOfRun, end});
      if (unit.state != WorkState::completed) return;
      completed_ += unit.count;
      last_completion_ = std::max(last_completion_, unit.ended);
      last_served_offer_ = std::max(last_served_offer_, unit.offered);
    });
  }

  std::optional<ServiceStop> stop() const {
    if (const UnservedWork left = left_by_servers(); left.units() > 0) return left.stop;
    if (unserved_.units() == 0) return std::nullopt;
    if (completed_ > 0) return stop_after_service();

    // A scenario can be about the expiry of one or two jobs. Their check then lacks evidence, which is reported as
    // such.
    const bool shows_expiry = unserved_.stop.open == 0 && !unserved_.has_several() && unserved_.any_started;
    return shows_expiry || facts_.partly_served > 0 ? std::nullopt : std::optional(unserved_.stop);
  }

 private:
  /// The units that were waiting when the last server went down, or were offered later.
  UnservedWork left_by_servers() const {
    UnservedWork left;
    const Time down = facts_.servers_down_since;
    if (down > end_ || down < last_served_offer_) return left;

    account_.each(end_, [&](const WorkUnit& unit) {
      const bool is_lost = unit.state == WorkState::open && unit.offered < last_served_offer_;
      if (is_undone_unit(unit) && !is_lost && down <= unit.ended) left.add(unit, {down, end_});
    });
    return left;
  }

  bool is_unserved(const WorkUnit& unit) const {
    if (!is_undone_unit(unit) || unit.deferred || (facts_.is_excused && facts_.is_excused(unit))) return false;
    if (unit.state != WorkState::failed || facts_.fault_periods) return true;
    // A unit that its owner has lost has not timed out.
    return facts_.fails_by_timeout && !account_.faults().was_down(unit.owner, {unit.offered, unit.ended + Duration(1)});
  }

  StoppingFault stopping_fault(Time start) const {
    StoppingFault fault{start};
    Time last_offer = last_served_offer_;
    account_.each(end_, [&](const WorkUnit& unit) {
      if (unit.state == WorkState::completed && unit.ended > fault.start) fault.later_completions += unit.count;
      if (unit.offered <= fault.start) last_offer = std::max(last_offer, unit.offered);
    });
    fault.first_affected_offer = last_offer > last_served_offer_ ? last_offer : fault.start + Duration(1);
    return fault;
  }

  /// The most undone units that were offered in a row before a served offer.
  std::uint64_t longest_survived_loss() const {
    std::vector<Time> served;
    std::vector<std::pair<Time, std::uint64_t>> lost;
    account_.each(end_, [&](const WorkUnit& unit) {
      if (unit.state == WorkState::completed) served.push_back(unit.offered);
      if (unit.offered <= last_served_offer_ && is_unserved(unit)) lost.emplace_back(unit.offered, unit.count);
    });

    std::ranges::sort(served);
    std::map<Time, std::uint64_t> lost_before;
    std::uint64_t longest = 0;
    for (const auto& [offered, count] : lost)
      longest = std::max(longest, lost_before[*std::ranges::lower_bound(served, offered)] += count);
    return longest;
  }

  std::optional<ServiceStop> stop_after_service() const {
    if (!facts_.fault_periods) return stop_after(StoppingFault());

    const std::vector<TimeWindow>& periods = *facts_.fault_periods;
    const Time served_until = std::max(last_served_offer_, first_offer_ + Duration(1));
    const auto next = std::ranges::lower_bound(periods, served_until, {}, &TimeWindow::from);
    if (next != periods.end())
      if (const auto found = stop_after(stopping_fault(next->from))) return found;

    const auto is_active = [&](const TimeWindow& period) { return period.until > last_served_offer_; };
    if (std::none_of(periods.begin(), next, is_active)) return std::nullopt;
    const auto found = stop_after(stopping_fault(last_served_offer_));
    if (!found || found->open + found->shed <= kShedMargin * std::max<std::uint64_t>(longest_survived_loss(), 1))
      return std::nullopt;
    return found;
  }

  std::optional<ServiceStop> stop_after(const StoppingFault& fault) const {
    UnservedWork silence, given_up, lost;
    RecentLatencies recent(completed_);
    account_.each(end_, [&](const WorkUnit& unit) {
      if (unit.state == WorkState::completed) recent.add(unit);
      // A unit that a later one has overtaken is lost or large.
      if (unit.offered < last_served_offer_ || unit.ended <= last_completion_ || !is_unserved(unit)) return;
      if (account_.kind().has_lost(unit, end_)) return lost.add(unit, {last_completion_, end_});
      if (facts_.fault_periods && !fault.can_explain(unit)) return;
      silence.add(unit, {last_completion_, end_});
      if (fault.precedes(unit) && unit.state != WorkState::open) given_up.add(unit, {fault.start, end_});
    });

    const std::uint64_t shed_before = unserved_.stop.shed - silence.stop.shed - lost.stop.shed;
    if (silence.units() <= facts_.partly_served + kShedMargin * shed_before / completed_) return std::nullopt;

    // An overloaded system can work off older offers long after a fault, until the time for the later ones is up.
    const bool has_given_up =
        given_up.has_several() && given_up.until - last_completion_ > last_completion_ - fault.start;
    const bool has_stopped = has_given_up || is_unusual(silence, recent.take_summary());
    return has_stopped ? std::optional(silence.stop) : std::nullopt;
  }

  bool is_unusual(const UnservedWork& silence, const DurationSummary& recent) const {
    const Duration length = silence.until - silence.stop.since;
    if (length <= kSilenceLeast) return false;

    const bool is_long = length > (silence.until - first_offer_) / kSilenceFactor;
    // In a short run, the worst recent latency is that of the system's start.
    if (silence.has_several() && is_long) return length / kSilenceFactor > recent.p50;
    if (length / kSilenceFactor <= recent.max) return false;

    if (facts_.last_fault && *facts_.last_fault >= last_served_offer_)
      return silence.stop.open > 0 || silence.requests.size() > 1;
    // A sound system lets requests time out during an election, or if their messages are lost.
    if (facts_.fails_by_timeout && silence.stop.shed > 0) return false;
    // A closed loop has few open requests, but they count only if none may be lost.
    return silence.has_several() || (is_long && silence.stop.open > 0 && !facts_.fault_periods);
  }

  const WorkAccount& account_;
  const Time end_;
  const ServiceFacts& facts_;
  Time first_offer_ = kNever;
  Time last_completion_ = kStartOfRun;
  Time last_served_offer_ = kStartOfRun;  ///< The latest offer among the completed units.
  std::uint64_t completed_ = 0;
  UnservedWork unserved_;  ///< The unserved units of the whole run.
};

}  // namespace

std::optional<ServiceStop> service_stop(const WorkAccount& account, Time end, const ServiceFacts& facts) {
  return ServiceHistory(account, end, facts).stop();
}

}  // namespace conclave
