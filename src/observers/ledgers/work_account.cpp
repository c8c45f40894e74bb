#include "observers/ledgers/work_account.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <map>
#include <tuple>
#include <vector>

#include "core/assert.hpp"
#include "core/containers/packed_table.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/statistics/sample_histogram.hpp"
#include "observers/ledgers/deadline_clock.hpp"
#include "observers/ledgers/served_work.hpp"

namespace conclave {

namespace {

/// The values of these ranks in ascending order. It counts one digit of their distances from `least` in each pass.
template <std::size_t kRanks>
std::array<Duration, kRanks> values_of_ranks(const PackedTable<Duration>& values, Duration least, Duration most,
                                             std::array<std::uint64_t, kRanks> ranks) {
  constexpr int kDigitBits = 12;
  constexpr std::size_t kDigits = std::size_t{1} << kDigitBits;

  std::array<std::uint64_t, kRanks> prefixes{};
  const auto bits = static_cast<int>(std::bit_width(static_cast<std::uint64_t>((most - least).count())));
  for (int shift = (bits + kDigitBits - 1) / kDigitBits * kDigitBits; shift > 0;) {
    shift -= kDigitBits;
    std::vector<std::uint64_t> counts(kRanks * kDigits);
    values.each([&](std::uint64_t, Duration value) {
      const std::uint64_t leading = static_cast<std::uint64_t>((value - least).count()) >> shift;
      for (std::size_t i = 0; i < kRanks; i++)
        if (leading / kDigits == prefixes[i]) counts[i * kDigits + leading % kDigits]++;
    });
    for (std::size_t i = 0; i < kRanks; i++) {
      std::size_t digit = 0;
      while (ranks[i] >= counts[i * kDigits + digit]) ranks[i] -= counts[i * kDigits + digit++];
      prefixes[i] = prefixes[i] * kDigits + digit;
    }
  }

  std::array<Duration, kRanks> found{};
  for (std::size_t i = 0; i < kRanks; i++) found[i] = least + Duration(static_cast<std::int64_t>(prefixes[i]));
  return found;
}

/// Computes the same figures as DurationSummary's constructor. A large table stays packed.
DurationSummary summary_of_packed(const PackedTable<Duration>& values) {
  constexpr std::uint64_t kUnpackedMost = 1 << 16;
  const std::uint64_t count = values.size();
  if (count <= kUnpackedMost) {
    std::vector<Duration> all;
    values.each([&](std::uint64_t, Duration value) { all.push_back(value); });
    return DurationSummary(std::move(all));
  }

  DurationSummary summary(std::vector<Duration>{*values.get(0)});
  __extension__ __int128 sum = 0;
  values.each([&](std::uint64_t, Duration value) {
    sum += value.count();
    summary.min = std::min(summary.min, value);
    summary.max = std::max(summary.max, value);
  });
  summary.count = count;
  summary.mean = Duration(static_cast<std::int64_t>(sum / static_cast<std::int64_t>(count)));

  const auto [lower, upper, p90, p95, p99] = values_of_ranks<5>(
      values, summary.min, summary.max,
      {nearest_rank(count, 50), count / 2, nearest_rank(count, 90), nearest_rank(count, 95), nearest_rank(count, 99)});
  summary.p50 = lower + (upper - lower) / 2;
  summary.p90 = p90;
  summary.p95 = p95;
  summary.p99 = p99;

  if (!HistogramRecording::is_active()) return summary;
  HistogramBuilder builder;
  values.each([&](std::uint64_t, Duration value) { builder.add(value.count()); });
  summary.histogram = histogram_text(std::move(builder).finish());
  return summary;
}

/// An owner can hand a unit on long before it starts.
Time begun_at(const WorkUnit& unit) {
  return unit.event.agent == unit.owner ? std::min(unit.event.time, unit.started) : unit.started;
}

/// False if is_lost_in() holds for none of the owner's downtimes.
bool may_be_lost_in(const WorkUnit& unit, const DowntimeLog& log) {
  if (!unit.taken_up) return true;
  return begun_at(unit) == kNever ? log.has_lost_work_since(unit.offered) : log.has_lost_all_work_since(unit.offered);
}

/// Requires a downtime of the owner that ends after the offer.
bool is_lost_in(const WorkUnit& unit, const Downtime& downtime) {
  using Kept = Downtime::WorkKept;
  if (downtime.cause == Downtime::Cause::pause) return false;
  if (!unit.taken_up) return true;
  const Time begun = begun_at(unit);
  if (begun == kNever) return downtime.work_kept != Kept::all;
  return downtime.work_kept == Kept::none && begun < downtime.window.until;
}

/// Returns the deadline after the downtimes of the unit's owner and of `partner`, and after the ascending `excused`.
Time interrupted_deadline(const WorkUnit& unit, Duration within, Time heal_at, const FaultTimeline& faults,
                          AgentId partner, std::span<const TimeWindow> excused) {
  if (unit.deferred) return kNever;
  const Time start = std::max(unit.offered, heal_at);
  DeadlineClock bound(start, within);
  const auto take_excuses_until = [&](Time until) {
    for (; !excused.empty() && excused.front().from <= until; excused = excused.subspan(1))
      bound.interrupt(excused.front());
  };

  // A downtime that ends before the bound starts matters only if it loses the unit.
  const DowntimeLog& log = faults.log_of(unit.owner);
  std::span<const Downtime> own = log.around({may_be_lost_in(unit, log) ? unit.offered : start, kNever});
  std::span<const Downtime> partners = faults.downtimes(partner, {start, kNever});
  while (!own.empty() || !partners.empty()) {
    const bool is_own = partners.empty() || (!own.empty() && own.front().window.from <= partners.front().window.from);
    std::span<const Downtime>& rest = is_own ? own : partners;
    const Downtime& downtime = rest.front();
    rest = rest.subspan(1);

    if (downtime.window.until <= unit.offered) continue;
    take_excuses_until(downtime.window.from);
    if (downtime.window.from > bound.due() || downtime.window.from >= unit.ended) break;
    if (is_own && is_lost_in(unit, downtime)) return kNever;
    bound.interrupt(downtime.window);
  }

  take_excuses_until(kNever);
  return bound.due();
}

__extension__ using Product = __int128;

/// The first messages of a unit are taken to need at least this long.
constexpr Duration kFirstExchange = std::chrono::seconds(1);

/// The period in which a behaviour can have hit an open unit, if its messages need `length` from its start.
TimeWindow exchange_period(const WorkUnit& unit, Duration length, Time end) {
  const Time started = unit.started == kNever ? unit.offered : unit.started;
  return {unit.offered, std::min(started + length, end)};
}

bool has_excused_party(const WorkUnit& unit, WorkParties parties, const AgentExcuses& excuses, TimeWindow period) {
  return excuses.for_work(unit.owner, period) ||
         (parties == WorkParties::owner_and_peer && excuses.for_work(unit.peer, period, unit.owner));
}

/// Says for each unit of a listing whether it is selected. A closed source always lists the same units in one order.
using UnitSelection = std::vector<bool>;

/// Returns a visitor for one listing, which passes the selected units on. It borrows both arguments.
WorkAccount::Visit only_selected(const UnitSelection& selection, const WorkAccount::Visit& visit) {
  return [next = selection.begin(), last = selection.end(), &visit](const WorkUnit& unit) mutable {
    CONCLAVE_ASSERT(next != last);
    if (*next++) visit(unit);
  };
}

/// Divides the units that count by their excuses.
struct OwedUnits {
  UnitSelection without_excuse;
  UnitSelection despite_excuse;  ///< It is empty if there are none.
  bool has_unit_without_attacker = false;
};

}  // namespace

std::optional<Time> lost_by_owner(const WorkUnit& unit, const FaultTimeline& faults, Time end) {
  if (unit.owner == kNobody) return std::nullopt;
  const DowntimeLog& log = faults.log_of(unit.owner);
  for (const Downtime& downtime : log.around({may_be_lost_in(unit, log) ? unit.offered : end, kNever})) {
    if (downtime.window.from > end) break;
    if (downtime.cause == Downtime::Cause::pause || downtime.window.until <= unit.offered) continue;
    if (is_lost_in(unit, downtime) || downtime.window.until > end) return std::max(unit.offered, downtime.window.from);
  }
  return std::nullopt;
}

Time deadline_after_downtimes(const WorkUnit& unit, Duration within, Time heal_at, const FaultTimeline& faults,
                              AgentId partner) {
  return interrupted_deadline(unit, within, heal_at, faults, partner, {});
}

Time work_deadline(const WorkUnit& unit, Duration within, Time heal_at, const FaultTimeline& faults, AgentId partner) {
  const AgentExcuses excuses(faults.roster());

  // Each excuse moves the deadline, so that a later one may come to precede it.
  std::vector<TimeWindow> excused;
  for (Time from = unit.offered;; from = excused.back().until) {
    const Time due = interrupted_deadline(unit, within, heal_at, faults, partner, excused);
    const TimeWindow rest{from, std::min(due, unit.ended)};
    if (due == kNever || (!excused.empty() && rest.from > rest.until)) return due;

    const AgentExcuse own = excuses.for_work(unit.owner, rest), partners = excuses.for_work(partner, rest, unit.owner);
    if (own.is_permanent || partners.is_permanent) return kNever;
    if (!own && !partners) return due;
    excused.push_back(own.period.from <= partners.period.from ? own.period : partners.period);
  }
}

// A lost unit stays open for ever, so a behaviour that has ended explains it only if it can have hit its first
// messages. An owner that retries gets the time for one more exchange.
bool is_held_up_by(AgentId party, const WorkUnit& unit, const AgentExcuses& excuses, Time end) {
  const TimeWindow first_messages = exchange_period(unit, kFirstExchange, end);
  return excuses.for_work(party, first_messages, unit.owner).is_permanent ||
         excuses.for_state(party, first_messages, kFirstExchange, end);
}

void WorkAccount::declare(std::optional<TimeWindow> period) {
  kind_.declared = covering(kind_.declared, period);
  if (owed_) owed_->declare(period);
}

/// What one pass over the units yields.
struct WorkAccount::Totals {
  WorkCount count;
  Time first_offer = kNever;
  std::optional<Time> last_offer{}, last_offer_but_one{};  ///< These two are distinct times.
  std::uint64_t last_offered = 0;                          ///< The number of units that were offered at `last_offer`.
  Time last_completion = kStartOfRun, active_until = kStartOfRun;

  void add(const WorkUnit& unit, Time end) {
    count.offered += unit.count;
    if (unit.state == WorkState::completed) count.completed += unit.count;
    if (unit.state == WorkState::failed) count.failed += unit.count;
    if (unit.state == WorkState::cancelled) count.cancelled += unit.count;
    if (unit.state == WorkState::expired) count.expired += unit.count;
    if (unit.state == WorkState::refused) count.refused += unit.count;

    first_offer = std::min(first_offer, unit.offered);
    if (!last_offer || unit.offered > *last_offer) {
      last_offer_but_one = std::exchange(last_offer, unit.offered);
      last_offered = unit.count;
    } else if (unit.offered == *last_offer) {
      last_offered += unit.count;
    } else {
      last_offer_but_one = std::max(last_offer_but_one.value_or(kStartOfRun), unit.offered);
    }

    if (unit.state == WorkState::completed) last_completion = std::max(last_completion, unit.ended);
    active_until = std::max(active_until, unit.state == WorkState::open ? std::max(end, unit.offered) : unit.ended);
  }

  /// The time that belongs to the last offers. It is the gap before them, but at most what they take at the mean rate
  /// of the earlier ones, because the gap before a straggler is idle time. Requires a last offer.
  Duration share_of_last_offers() const {
    if (count.offered == last_offered) return {};
    const Product at_mean_rate =
        Product{(*last_offer - first_offer).count()} * last_offered / (count.offered - last_offered);
    const Duration gap = *last_offer - *last_offer_but_one;
    return at_mean_rate < gap.count() ? Duration(static_cast<std::int64_t>(at_mean_rate)) : gap;
  }
};

/// A cache of results, by the arguments of the functions that return them.
struct WorkAccount::KnownFigures {
  std::optional<Time> all_ended_at;  ///< The source lists no open unit for this end, so none needs to be classified.
  std::map<Time, Totals> totals;
  std::map<std::tuple<WorkSpan, Time, Time>, DurationSummary> summaries;
  std::map<std::tuple<Time, Time, Time>, std::uint64_t> completions;
  std::map<Time, UnitSelection> counted;
  std::map<Time, OwedUnits> owed;
};

void WorkAccount::close() const {
  known_ = std::make_shared<KnownFigures>();
  if (owed_) owed_->close();
}

bool WorkAccount::depends_on_standings() const {
  return kind_.parties != WorkParties::none && !faults_->roster().standings().empty();
}

bool WorkAccount::is_counted(const WorkUnit& unit, Time end) const {
  return kind_.parties == WorkParties::none ||
         !has_excused_party(unit, kind_.parties, AgentExcuses(faults_->roster(), kind_.left_out_from),
                            {unit.offered, std::min(unit.ended, end)});
}

void WorkAccount::list_counted(Time end, const Visit& visit) const {
  if (!depends_on_standings()) return source_(end, visit);
  if (known_ && known_->counted.contains(end)) return source_(end, only_selected(known_->counted.at(end), visit));

  UnitSelection counted;
  source_(end, [&](const WorkUnit& unit) {
    counted.push_back(is_counted(unit, end));
    if (counted.back()) visit(unit);
  });
  if (known_) known_->counted.emplace(end, std::move(counted));
}

void WorkAccount::list_owed(Time end, const Visit& visit) const {
  const auto visit_despite_excuse = [&visit](WorkUnit unit, const OwedUnits& owed) {
    unit.stalled_before_excuse = owed.has_unit_without_attacker;
    visit(unit);
  };
  if (known_ && known_->owed.contains(end)) {
    const OwedUnits& owed = known_->owed.at(end);
    list_counted(end, only_selected(owed.without_excuse, visit));
    if (owed.despite_excuse.empty()) return;
    const Visit visit_excused = [&](const WorkUnit& unit) { visit_despite_excuse(unit, owed); };
    return list_counted(end, only_selected(owed.despite_excuse, visit_excused));
  }

  const AgentExcuses withholding(faults_->roster(), Standing::withholding);
  const auto is_excused = [&](const WorkUnit& unit) {
    if (unit.state == WorkState::failed)
      return has_excused_party(unit, kind_.parties, withholding, {unit.offered, std::min(unit.ended, end)});
    if (unit.state != WorkState::open) return false;

    const auto explains = [&](AgentId id) { return is_held_up_by(id, unit, withholding, end); };
    return explains(unit.owner) || (kind_.parties == WorkParties::owner_and_peer && explains(unit.peer));
  };

  // A behaviour does not explain a unit that had already been open for far longer than any other one has needed.
  Duration exchange = kFirstExchange;
  const auto had_stalled = [&](const WorkUnit& unit) {
    return unit.state == WorkState::open && !unit.deferred &&
           !has_excused_party(unit, kind_.parties, withholding, exchange_period(unit, exchange, end));
  };

  OwedUnits owed;
  list_counted(end, [&](const WorkUnit& unit) {
    owed.has_unit_without_attacker =
        owed.has_unit_without_attacker || !has_excused_party(unit, kind_.parties, withholding, {kStartOfRun, end});
    if (unit.state == WorkState::completed) exchange = std::max(exchange, 2 * (unit.ended - unit.offered));

    owed.without_excuse.push_back(!is_excused(unit));
    if (owed.without_excuse.back()) visit(unit);
  });

  if (std::count(owed.without_excuse.begin(), owed.without_excuse.end(), false) > 0)
    list_counted(end, [&](const WorkUnit& unit) {
      owed.despite_excuse.push_back(is_excused(unit) && (!owed.has_unit_without_attacker || had_stalled(unit)));
      if (owed.despite_excuse.back()) visit_despite_excuse(unit, owed);
    });

  if (std::count(owed.despite_excuse.begin(), owed.despite_excuse.end(), true) == 0) owed.despite_excuse.clear();
  if (known_) known_->owed.emplace(end, std::move(owed));
}

const WorkAccount& WorkAccount::owed() const {
  if (!depends_on_standings()) return *this;
  if (!owed_) {
    WorkKind kind = kind_;
    kind.parties = WorkParties::none;
    owed_ = std::make_unique<WorkAccount>(std::move(kind), *faults_,
                                          [this](Time end, const Visit& visit) { list_owed(end, visit); });
    if (known_) owed_->close();
  }
  return *owed_;
}

void WorkAccount::each_promised(Time end, const Visit& visit) const {
  source_(end, [&](const WorkUnit& unit) {
    if (!unit.in_flight &&
        !AgentExcuses(faults_->roster()).for_work(unit.owner, {unit.offered, unit.offered}).is_permanent)
      visit(unit);
  });
}

LeftOutWork WorkAccount::left_out(Time end, Time after) const {
  LeftOutWork left;
  const auto add = [&](const WorkUnit& unit, bool has_reason, std::uint64_t& with_reason) {
    if (unit.offered < after) return;
    if (!is_counted(unit, end))
      left.byzantine += unit.count;
    else if (has_reason)
      with_reason += unit.count;
  };

  if (depends_on_standings() || !has_all_ended(end))
    source_(end, [&](const WorkUnit& unit) { add(unit, unit.in_flight, left.in_flight); });
  if (kind_.lost_in_downtime) kind_.lost_in_downtime(end, [&](const WorkUnit& unit) { add(unit, true, left.down); });
  return left;
}

bool WorkAccount::has_all_ended(Time end) const {
  return known_ && known_->all_ended_at == end;
}

void WorkAccount::each_listed(Time end, const Visit& visit) const {
  if (has_all_ended(end)) return list_counted(end, visit);
  list_counted(end, [&](const WorkUnit& unit) {
    if (!unit.in_flight) visit(unit);
  });
}

void WorkAccount::each(Time end, const Visit& visit) const {
  list_classified(end, false, visit);
}

void WorkAccount::each_with_in_flight(Time end, const Visit& visit) const {
  list_classified(end, true, visit);
}

void WorkAccount::list_classified(Time end, bool with_in_flight, const Visit& visit) const {
  if (has_all_ended(end)) return list_counted(end, visit);

  bool has_open = false;
  list_counted(end, [&](const WorkUnit& unit) {
    if (unit.state != WorkState::open) return visit(unit);
    has_open = true;
    if (unit.in_flight && !with_in_flight) return;
    WorkUnit classified = unit;
    if (const auto lost = lost_by_owner(unit, *faults_, end)) classified.end(*lost, false);
    visit(classified);
  });
  if (known_ && !has_open) known_->all_ended_at = end;
}

WorkAccount::Totals WorkAccount::totals(Time end) const {
  if (known_ && known_->totals.contains(end)) return known_->totals.at(end);
  Totals all{.count = {.kind = kind_.name}};
  each(end, [&](const WorkUnit& unit) { all.add(unit, end); });
  if (known_) known_->totals.emplace(end, all);
  return all;
}

WorkCount WorkAccount::count(Time end) const {
  return totals(end).count;
}

DurationSummary WorkAccount::summary(WorkSpan span, Time end, Time after) const {
  const std::tuple key(span, end, after);
  if (known_ && known_->summaries.contains(key)) return known_->summaries.at(key);

  PackedTable<Duration> found;
  list_counted(end, [&](const WorkUnit& unit) {
    if (unit.state != WorkState::completed || unit.offered < after) return;
    const Time started = unit.started == kNever ? unit.offered : unit.started;
    found.push_back((span == WorkSpan::wait ? started : unit.ended) -
                    (span == WorkSpan::service ? started : unit.offered));
  });

  DurationSummary figures = summary_of_packed(found);
  if (known_) known_->summaries.emplace(key, figures);
  return figures;
}

TimeWindow WorkAccount::offer_period(Time end) const {
  const Totals all = totals(end);
  const Time first = all.first_offer;
  TimeWindow period{kStartOfRun, kStartOfRun};
  if (kind_.declared)
    period = {std::min(kind_.declared->from, first), kind_.declared->until};
  else if (const std::optional<Time> last = all.last_offer)
    period = {first, *last + all.share_of_last_offers()};
  return {period.from, std::max(period.from, std::min(period.until, end))};
}

TimeWindow WorkAccount::period(Time end, Time after) const {
  const TimeWindow plain = period_from_offers(end, after);
  return {plain.from, kind_.loops_run_until ? std::max(plain.until, kind_.loops_run_until(end)) : plain.until};
}

TimeWindow WorkAccount::period_from_offers(Time end, Time after) const {
  const TimeWindow offers = offer_period(end);
  const Time from = std::max(offers.from, after), until = std::max(offers.until, from);
  const Totals total = totals(end);
  const Product all = total.count.completed, inside = completed_in({kStartOfRun, offers.until}, end);

  Time last = total.last_completion;
  if (all == 0) return {from, std::max(until, active_until(end))};
  if (until == from && last < from) return {from, std::max(from, active_until(end))};
  last = std::max(last, until);
  if (until == from || 2 * inside < all) return {from, last};

  // The completions that spill over the end make up for the start, when the system is empty. After a warm-up they would
  // bias the rate, because as many have spilled in.
  const bool lowers_rate = all * (until - from).count() < inside * (last - from).count();
  return {from, from > offers.from || lowers_rate ? until : last};
}

std::uint64_t WorkAccount::completed_in(TimeWindow period, Time end) const {
  const std::tuple key(period.from, period.until, end);
  if (known_ && known_->completions.contains(key)) return known_->completions.at(key);

  std::uint64_t count = 0;
  list_counted(end, [&](const WorkUnit& unit) {
    if (unit.state == WorkState::completed && unit.ended >= period.from && unit.ended <= period.until)
      count += unit.count;
  });
  if (known_) known_->completions.emplace(key, count);
  return count;
}

Time WorkAccount::active_until(Time end) const {
  return owed().totals(end).active_until;
}

}  // namespace conclave
