#include "simulator/run/results/work/service_gaps.hpp"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>
#include <vector>

namespace conclave {

namespace {

/// The time in which one unit was open, in 16 bytes.
struct OpenUnitSpan {
  Time offered;
  std::uint64_t key;  ///< Twice its end in nanoseconds, plus 1 if it completed.

  Time ended() const { return Time(Duration(static_cast<std::int64_t>(key / 2))); }
  bool completed() const { return key % 2 == 1; }
};

/// Takes the units from the last end to the first.
class ServiceGapFinder {
 public:
  ServiceGapFinder(Time after, Time first_completion) : after_(after), first_completion_(first_completion) {}

  void add(const OpenUnitSpan& unit) {
    if (unit.completed() || unit.ended() < current_.from) {
      note_gap_from(std::max(unit.ended(), current_.from));
      current_.until = unit.ended();
    }
    current_.from = std::min(current_.from, unit.offered);
  }

  nlohmann::ordered_json conclude() {
    note_gap_from(current_.from);
    const auto start_of = [](TimeWindow gap) {
      return gap.until > gap.from ? nlohmann::ordered_json(nanoseconds(gap.from)) : nlohmann::ordered_json();
    };
    return {{"longest_gap_ns", nanoseconds(length_of(longest_))},
            {"longest_gap_from_ns", start_of(longest_)},
            {"later_gap_ns", nanoseconds(length_of(later_))},
            {"later_gap_from_ns", start_of(later_)}};
  }

 private:
  static Duration length_of(TimeWindow gap) { return gap.until - gap.from; }

  void note_gap_from(Time from) {
    const TimeWindow gap{std::max(from, after_), current_.until};
    if (length_of(gap) >= length_of(longest_)) longest_ = gap;
    if (from >= first_completion_ && length_of(gap) >= length_of(later_)) later_ = gap;
  }

  Time after_, first_completion_;
  /// Some unit was always open in this period. A completion that is still to come can cut off its beginning.
  TimeWindow current_{kNever, kNever};
  TimeWindow longest_{kStartOfRun, kStartOfRun}, later_{kStartOfRun, kStartOfRun};
};

/// The extremes of the listed units.
struct UnitExtremes {
  Time last_offer = kStartOfRun, last_served_offer = kStartOfRun;
  Time first_completion = kNever, last_completion = kStartOfRun;
  Duration worst_latency{};
  bool is_any_undone = false;

  void add(const WorkUnit& unit) {
    last_offer = std::max(last_offer, unit.offered);
    if (unit.state != WorkState::completed) {
      is_any_undone = true;
      return;
    }

    last_served_offer = std::max(last_served_offer, unit.offered);
    first_completion = std::min(first_completion, unit.ended);
    last_completion = std::max(last_completion, unit.ended);
    worst_latency = std::max(worst_latency, unit.ended - unit.offered);
  }
};

/// Tells lost work from an outage. Both leave units waiting after the last completion. Such a unit waits only until
/// one that was offered with it or later completes. The others wait until the end, unless most of these units were
/// overtaken by far, by more than the worst latency. The system was then still serving, and the others were only
/// offered too late to be overtaken, so they wait until the last offer. So do those that a past fault has lost.
class LostUnitWaits {
 public:
  LostUnitWaits(const WorkAccount& account, const UnitExtremes& extremes, Time end)
      : kind_(account.kind()), end_(end), last_offer_(extremes.last_offer), last_completion_(extremes.last_completion) {
    if (!extremes.is_any_undone) return;

    std::uint64_t left = 0, lost = 0;
    account.each(end, [&](const WorkUnit& unit) {
      if (unit.ended <= last_completion_) return;
      left += unit.count;
      if (extremes.last_served_offer - unit.offered > extremes.worst_latency) lost += unit.count;
      waits_.push_back({turn_of(unit), kNever});
    });
    if (waits_.empty()) return;

    std::ranges::sort(waits_, {}, &Wait::turn);
    if (2 * lost > left) waits_.back().until = std::max(extremes.last_offer, last_completion_);
    end_when_overtaken(account);

    // In an overload most waits end together. The last of them answers for all, which shortens each search.
    const auto first_kept = std::unique(waits_.rbegin(), waits_.rend(),
                                        [](const Wait& one, const Wait& other) { return one.until == other.until; });
    waits_.erase(waits_.begin(), first_kept.base());
  }

  /// Returns until when a unit of the account counts as waiting.
  Time until(const WorkUnit& unit) const {
    const bool is_lost = unit.state == WorkState::open && kind_.has_lost(unit, end_);
    const Time ended = std::min(is_lost ? std::max(last_offer_, last_completion_) : unit.ended, end_);
    if (waits_.empty() || unit.ended <= last_completion_) return ended;
    return std::min(ended, std::ranges::lower_bound(waits_, turn_of(unit), {}, &Wait::turn)->until);
  }

 private:
  /// The order in which units are due. It goes beyond their offers, so that the served part of a batch does not hide an
  /// outage of the rest.
  using Turn = std::tuple<Time, std::uint64_t, Time>;
  static Turn turn_of(const WorkUnit& unit) { return {unit.offered, unit.number, unit.started}; }

  struct Wait {
    Turn turn;
    Time until;
  };

  void end_when_overtaken(const WorkAccount& account) {
    account.each_listed(end_, [&](const WorkUnit& unit) {
      if (unit.state != WorkState::completed || turn_of(unit) < waits_.front().turn) return;
      const auto later = std::ranges::upper_bound(waits_, turn_of(unit), {}, &Wait::turn);
      later[-1].until = std::min(later[-1].until, unit.ended);
    });
    for (std::size_t i = waits_.size() - 1; i > 0; i--)
      waits_[i - 1].until = std::min(waits_[i - 1].until, waits_[i].until);
  }

  const WorkKind& kind_;
  Time end_;
  Time last_offer_;
  Time last_completion_;
  std::vector<Wait> waits_;  ///< The units that outlast the last completion, sorted by their turns.
};

}  // namespace

nlohmann::ordered_json service_gaps_value(const WorkAccount& account, Time end, Time after) {
  // The units of a long run are sorted in slices of time, to save memory. Each slice costs a pass over all units. A
  // sample chooses only their borders, so the result is exact. Units in a row that end together, as those of a bundle
  // do, share one span and count once.
  constexpr std::size_t kSampledEvery = 257, kSamplesPerSlice = 128, kSlicesMax = 4;
  std::vector<Time> samples;
  std::size_t units = 0;
  Time previous_end = kNever;
  UnitExtremes extremes;
  account.each_listed(end, [&](const WorkUnit& unit) {
    extremes.add(unit);
    if (std::exchange(previous_end, unit.ended) == unit.ended) return;
    if (++units % kSampledEvery == 0) samples.push_back(std::min(unit.ended, end));
  });

  std::ranges::sort(samples);
  const std::size_t slices = std::clamp<std::size_t>(samples.size() / kSamplesPerSlice, 1, kSlicesMax);

  const LostUnitWaits waits(account, extremes, end);
  ServiceGapFinder finder(after, extremes.first_completion);
  std::vector<OpenUnitSpan> spans;
  spans.reserve(units / slices + units / slices / 8);
  Time until = kNever;
  for (std::size_t slice = slices; slice-- > 0;) {
    const Time from = slice == 0 ? kStartOfRun : samples[slice * samples.size() / slices];
    account.each(end, [&](const WorkUnit& unit) {
      const Time ended = std::max(unit.offered, waits.until(unit));
      if (ended < from || ended >= until) return;
      const std::uint64_t key =
          2 * static_cast<std::uint64_t>(nanoseconds(ended)) + (unit.state == WorkState::completed ? 1 : 0);
      if (spans.empty() || spans.back().key != key) spans.push_back({unit.offered, key});
      spans.back().offered = std::min(spans.back().offered, unit.offered);
    });

    std::ranges::sort(spans, {}, &OpenUnitSpan::key);
    for (; !spans.empty(); spans.pop_back()) finder.add(spans.back());
    until = from;
  }
  return finder.conclude();
}

}  // namespace conclave
