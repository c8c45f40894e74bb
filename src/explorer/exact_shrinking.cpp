#include "explorer/exact_shrinking.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

namespace conclave {

namespace {

/// In the unit of FaultTrials::cost().
constexpr std::uint64_t kShrinkCostMax = 6000;
/// Random faults are replaced by their first so many messages.
constexpr std::size_t kNamedCopiesMax = 2000;
/// Any other link fault is replaced by single messages if it affects no more.
constexpr std::size_t kFewCopies = 32;
/// A replacement may add this many entries even if it is no more robust.
constexpr std::size_t kAddedEntriesMax = 2;
/// The trials that robustness() counts.
constexpr int kPerturbations = 3;

/// The durations of an entry that can be changed. `wait` is inside `after`.
constexpr std::array<std::string_view, 7> kDurationKeys{"wait", "by", "gap", "lasts", "at", "from", "until"};

Value& holder_of(Value& fault, std::string_view key) {
  Value* after = key == "wait" ? fault.find("after") : nullptr;
  return after && after->is_map() ? *after : fault;
}

/// Rounds down to this many significant digits.
Duration with_digits(Duration duration, int digits) {
  std::int64_t unit = 1, limit = 1;
  for (int i = 0; i < digits; i++) limit *= 10;
  while (duration.count() / unit >= limit) unit *= 10;
  return Duration(duration.count() / unit * unit);
}

FaultList with_replaced(const FaultList& faults, std::size_t first, std::size_t count, const FaultList& others) {
  const auto begin = faults.begin() + static_cast<std::ptrdiff_t>(first);
  FaultList replaced(faults.begin(), begin);
  replaced.insert(replaced.end(), others.begin(), others.end());
  replaced.insert(replaced.end(), begin + static_cast<std::ptrdiff_t>(count), faults.end());
  return replaced;
}

class ExactShrinker {
 public:
  ExactShrinker(FaultTrials& trials, FaultCase& best, bool may_lengthen)
      : trials_(trials), best_(best), roster_(trials.scenario().roster), may_lengthen_(may_lengthen) {}

  bool shrink() {
    remove_needless(best_);
    tie_crashes();
    name_random_faults();
    remove_needless(best_);
    if (const FaultCase own{best_.faults, trials_.scenario().seed}; own.seed != best_.seed && fails(own)) best_ = own;
    robustness_ = robustness(best_);
    name_other_faults();
    remove_needless(best_);
    adopt(merge_named(best_.faults), best_);
    robustness_ = robustness(best_);
    simplify();
    strengthen();
    remove_needless(best_);
    return !spent();
  }

 private:
  bool spent() const { return trials_.cost() >= kShrinkCostMax; }
  bool fails(const FaultCase& tried) { return !spent() && trials_.fails_alike(tried); }

  bool adopt(FaultList faults, FaultCase& target) {
    FaultCase tried{std::move(faults), target.seed};
    if (!fails(tried)) return false;
    target = std::move(tried);
    return true;
  }

  /// In how many of these the check still fails: another seed, and all messages slower by 1% and by 2% of a hop.
  int robustness(const FaultCase& tried) {
    if (spent()) return 0;
    int held = trials_.fails({tried.faults, tried.seed + 1}) ? 1 : 0;
    for (const std::int64_t percent : {1, 2}) {
      FaultCase slower = tried;
      slower.faults.push_back(delay_of_all(trials_.hop() * percent / 100, false));
      held += trials_.fails(slower) ? 1 : 0;
    }
    return held;
  }

  /// Adopts the faults if they fail, and their robustness exceeds the present one by at least `gain`.
  bool adopt_robust(FaultList faults, int gain) {
    FaultCase tried{std::move(faults), best_.seed};
    if (robustness_ + gain > kPerturbations || !fails(tried)) return false;
    const int held = robustness(tried);
    if (held < robustness_ + gain) return false;
    best_ = std::move(tried);
    robustness_ = held;
    return true;
  }

  /// Delta debugging (Zeller and Hildebrandt, 2002) of all entries but the first `kept`. Later entries go first,
  /// because their removal changes less of the execution.
  void remove_needless(FaultCase& target, std::size_t kept = 0) {
    for (std::size_t length = target.faults.size() - kept; length > 0 && !spent();) {
      bool removed = false;
      for (std::size_t end = target.faults.size(); end > kept;) {
        const std::size_t count = std::min(length, end - kept);
        end -= count;
        removed = adopt(with_replaced(target.faults, end, count, {}), target) || removed;
      }
      length = length > 1 ? std::min((length + 1) / 2, target.faults.size() - kept) : removed ? 1 : 0;
    }
  }

  void tie_crashes() {
    const auto log = trials_.log(best_);
    for (std::size_t i = best_.faults.size(); i-- > 0;)
      if (const std::optional<FaultList> tied = tie_to_steps(best_.faults[i], *log, roster_))
        adopt(with_replaced(best_.faults, i, 1, *tied), best_);
  }

  /// All at once, because the random numbers of a link fault depend on its position.
  void name_random_faults() {
    const auto log = trials_.log(best_);
    FaultList faults;
    std::vector<std::size_t> random;
    for (std::size_t i = 0; i < best_.faults.size(); i++) {
      const LinkEffects* effects = log->effects_of(i);
      if (effects && effects->random) random.push_back(i);
      if (effects ? !effects->random : !best_.faults[i].find("probability") || !best_.faults[i].find("link"))
        faults.push_back(best_.faults[i]);
    }
    if (random.empty()) return;
    std::vector<AffectedCopy> copies = affected_copies(*log, random);
    copies.resize(std::min(copies.size(), kNamedCopiesMax));
    const std::size_t kept = faults.size();
    if (adopt(with_replaced(faults, kept, 0, name_messages(*log, roster_, copies, Naming::by_meaning)), best_))
      remove_needless(best_, kept);
  }

  /// Each link fault that is not named yet. Replacements go to the end, so the earlier entries keep their positions.
  void name_other_faults() {
    for (std::size_t i = best_.faults.size(); i-- > 0 && !spent();) {
      if (!best_.faults[i].find("link") || is_named(best_.faults[i])) continue;
      const auto log = trials_.log(best_);
      const std::vector<AffectedCopy> copies = affected_copies(*log, {i});
      if (copies.size() <= kFewCopies && replace_by_named(i, name_messages(*log, roster_, copies, Naming::by_meaning)))
        continue;
      // A range of ordinals is no better than a fault that lasts from the start.
      if (duration_at(best_.faults[i], "from") > Duration::zero() && copies.size() <= kNamedCopiesMax)
        replace_by_named(i, merge_named(name_messages(*log, roster_, copies, Naming::by_kind)));
    }
  }

  bool replace_by_named(std::size_t entry, const FaultList& named) {
    FaultCase tried{with_replaced(best_.faults, entry, 1, {}), best_.seed};
    const std::size_t kept = tried.faults.size();
    if (named.empty() || !adopt(with_replaced(tried.faults, kept, 0, named), tried)) return false;
    remove_needless(tried, kept);
    const FaultList left = merge_named(with_replaced(tried.faults, 0, kept, {}));
    tried.faults.resize(kept);
    return adopt_robust(with_replaced(tried.faults, kept, 0, left), left.size() > 1 + kAddedEntriesMax ? 1 : 0);
  }

  FaultList with_duration(std::size_t entry, std::string_view key, Duration value) const {
    FaultList faults = best_.faults;
    Value& holder = holder_of(faults[entry], key);
    holder.set(std::string(key), Value::scalar(text(value)));
    if (key == "wait" && value == Duration::zero()) remove_key(holder, key);
    return faults;
  }

  /// No waits, one duplicate, and few digits.
  void simplify() {
    for (std::size_t i = 0; i < best_.faults.size(); i++) {
      if (is_named(best_.faults[i]) && best_.faults[i].find("copies")) {
        FaultList once = best_.faults;
        remove_key(once[i], "copies");
        adopt_robust(std::move(once), 0);
      }
      for (const std::string_view key : kDurationKeys) {
        const std::optional<Duration> value = duration_at(holder_of(best_.faults[i], key), key);
        if (!value || (key == "wait" && adopt_robust(with_duration(i, key, {}), 0))) continue;
        for (int digits = 1; digits <= 4 && with_digits(*value, std::max(digits, 2)) != *value; digits++)
          if (adopt_robust(with_duration(i, key, with_digits(*value, digits)), 0)) break;
      }
    }
  }

  /// Moves durations away from the values at which the order of two inputs changes.
  void strengthen() {
    for (std::size_t i = 0; i < best_.faults.size(); i++) {
      for (const std::string_view key : kDurationKeys) {
        const std::optional<Duration> value = duration_at(holder_of(best_.faults[i], key), key);
        if (!value || robustness_ == kPerturbations) continue;
        for (const std::int64_t quarters : {1, -1, 2, -2, 4, -4}) {
          const Duration moved = *value + trials_.hop() / 4 * quarters;
          if (moved > Duration::zero() && (may_lengthen_ || quarters < 0) &&
              adopt_robust(with_duration(i, key, moved), 1))
            break;
        }
      }
    }
  }

  FaultTrials& trials_;
  FaultCase& best_;
  const Roster& roster_;
  const bool may_lengthen_;
  int robustness_ = 0;  ///< of `best_`
};

}  // namespace

bool shrink_exactly(FaultTrials& trials, FaultCase& failing, bool may_lengthen) {
  return ExactShrinker(trials, failing, may_lengthen).shrink();
}

}  // namespace conclave
