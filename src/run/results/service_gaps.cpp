#include "run/results/service_gaps.hpp"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <vector>

namespace conclave {

namespace {

/// What happens to the open work at one time.
struct OpenWorkChange {
  Time at{};
  std::int32_t opened = 0;  ///< It is negative if units end.
  bool completes = false;
};

/// Takes the changes in the order of their times, one for each time.
class GapFinder {
 public:
  explicit GapFinder(Time after) : after_(after) {}

  void add(const OpenWorkChange& change) {
    if (open_ > 0) {
      const TimeWindow gap{std::max(since_, after_), change.at};
      if (length_of(gap) > length_of(longest_)) longest_ = gap;
      if (has_completed_ && length_of(gap) > length_of(later_)) later_ = gap;
    }
    if (open_ == 0 || change.completes) since_ = change.at;
    open_ += change.opened;
    has_completed_ = has_completed_ || change.completes;
  }

  nlohmann::ordered_json value() const {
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

  Time after_;
  Time since_{};  ///< When the current gap began, if work is open.
  std::int64_t open_ = 0;
  bool has_completed_ = false;
  TimeWindow longest_{kStartOfRun, kStartOfRun}, later_{kStartOfRun, kStartOfRun};
};

/// The changes of a long run are sorted in slices of time, so that they need only a few bytes per unit. Returns the
/// time before which each slice ends.
std::vector<Time> gap_slice_ends(const WorkAccount& account, Time end) {
  constexpr std::size_t kSampledEvery = 257, kSamplesPerSlice = 256, kSlicesMax = 8;
  std::vector<Time> samples, ends;
  std::size_t units = 0;
  account.each_listed(end, [&](const WorkUnit& unit) {
    if (++units % kSampledEvery == 0) samples.insert(samples.end(), {unit.offered, std::min(unit.ended, end)});
  });
  std::ranges::sort(samples);
  const std::size_t slices = std::min(samples.size() / kSamplesPerSlice, kSlicesMax);
  for (std::size_t i = 1; i < slices; i++) ends.push_back(samples[i * samples.size() / slices]);
  ends.push_back(kNever);
  ends.erase(std::unique(ends.begin(), ends.end()), ends.end());
  return ends;
}

void merge_work_change(OpenWorkChange& into, const OpenWorkChange& change) {
  into.opened += change.opened;
  into.completes = into.completes || change.completes;
}

}  // namespace

nlohmann::ordered_json service_gaps_value(const WorkAccount& account, Time end, Time after) {
  GapFinder finder(after);
  std::vector<OpenWorkChange> changes;
  Time from = kStartOfRun;
  for (const Time until : gap_slice_ends(account, end)) {
    const auto add = [&](OpenWorkChange change) {
      if (change.at < from || change.at >= until) return;
      if (changes.empty() || changes.back().at != change.at) changes.push_back({change.at});
      merge_work_change(changes.back(), change);
    };
    account.each(end, [&](const WorkUnit& unit) {
      add({unit.offered, 1});
      add({std::max(unit.offered, std::min(unit.ended, end)), -1, unit.state == WorkState::completed});
    });
    std::ranges::sort(changes, {}, &OpenWorkChange::at);
    for (std::size_t i = 0; i < changes.size(); i++) {
      if (i + 1 < changes.size() && changes[i + 1].at == changes[i].at)
        merge_work_change(changes[i + 1], changes[i]);
      else
        finder.add(changes[i]);
    }
    changes.clear();
    from = until;
  }
  return finder.value();
}

}  // namespace conclave
