#include "tools/explorer/shrinking/exact_shrinking.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <set>
#include <string>
#include <utility>

#include "simulator/run/causes/minimiser.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "tools/explorer/execution/schedule_runner.hpp"
#include "tools/explorer/shrinking/replacements.hpp"
#include "tools/explorer/shrinking/shrink_scenario.hpp"

namespace conclave {

namespace {

/// The limit of work for shrinking, in the unit of FaultTrials::cost().
constexpr std::uint64_t kShrinkCostMax = 6000;
/// Random faults stay as they are if more named ones than this would replace them.
constexpr std::size_t kLongListEntries = 100;
/// A search gives up on a list that is still that long after this cost, because another counterexample is cheaper.
constexpr std::uint64_t kLongListCostMax = 1000;
/// Random faults are replaced by at most so many messages.
constexpr std::size_t kNamedCopiesMax = 4096;
/// A search names fewer, because each trial compares each message with each of them.
constexpr std::size_t kSearchNamedCopiesMax = 512;
/// Any other link fault is replaced by single messages if it affects no more.
constexpr std::size_t kFewCopies = 32;
/// Replacements end after this cost without a success: per step that they could save, and at most. The third constant
/// limits their total cost.
constexpr std::uint64_t kReplacingCostPerStep = 150, kReplacingPatienceMax = 600, kReplacingCostMax = 2500;
/// A search ties a fault of several agents to a step of each only if the list stays this short.
constexpr std::size_t kSplitEntriesMax = 2;
/// Pairs are removed only from a list of at most this many entries.
constexpr std::size_t kPairedEntriesMax = 20;
/// Fewer faults of one link keep the names of their messages.
constexpr std::size_t kJoinedEntriesMin = 3;
/// With more sampled clocks, none is pinned.
constexpr std::size_t kPinnedClocksMax = 64;
/// The number of trials that robustness() counts.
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

/// The errors at the bounds, in the directions of the clock's own error first.
std::vector<ClockSetting> extremes_of(const SampledClock& clock) {
  std::vector<ClockSetting> extremes;
  const std::int64_t ppm = clock.error.drift_ppm < 0 ? -clock.bound.drift_ppm : clock.bound.drift_ppm;
  const Duration offset = clock.error.offset < Duration::zero() ? -clock.bound.offset : clock.bound.offset;
  for (const ClockSetting each : {ClockSetting{ppm, offset}, {ppm, -offset}, {-ppm, offset}, {-ppm, -offset}})
    if (std::ranges::count(extremes, each) == 0) extremes.push_back(each);
  return extremes;
}

/// Replaces sampled clock errors by stated ones, for the agents whose clocks matter.
class ClockPinner {
 public:
  using Fails = std::function<bool(const FaultList&)>;

  ClockPinner(const Scenario& scenario, const FaultCase& failing, Fails fails)
      : roster_(scenario.roster), fails_(std::move(fails)), pinned_(sampled_clocks(scenario, failing.seed)) {
    for (const Value& fault : failing.faults)
      if (!take_over(fault)) others_.push_back(fault);
  }

  /// Returns the faults with pinned clocks. Returns nothing if there are no clocks or too many, or if the failure does
  /// not survive their pinning.
  std::optional<FaultList> pin() {
    if (pinned_.empty() || pinned_.size() > kPinnedClocksMax || !fails_with(pinned_)) return std::nullopt;
    for (std::size_t i = 0; i < pinned_.size(); i++) move_to_round_error(i);
    for (std::size_t i = pinned_.size(); i-- > 0;) release(i);
    return faults_with(pinned_);
  }

 private:
  /// Takes the clock errors from the fault if it only sets sampled clocks, and returns whether it does.
  bool take_over(const Value& fault) {
    const std::optional<ClockSetting> error = pinned_error(fault);
    const std::vector<AgentId> agents = error ? agents_of_fault(fault, roster_) : std::vector<AgentId>();
    const auto clock_of = [&](AgentId id) { return std::ranges::find(pinned_, id, &SampledClock::agent); };
    if (!error || agents.empty() ||
        std::ranges::any_of(agents, [&](AgentId id) { return clock_of(id) == pinned_.end(); }))
      return false;

    for (const AgentId id : agents) clock_of(id)->error = *error;
    return true;
  }

  FaultList faults_with(const std::vector<SampledClock>& clocks) const {
    return with_replaced(others_, others_.size(), 0, pin_clocks(clocks, roster_));
  }
  bool fails_with(const std::vector<SampledClock>& clocks) const { return fails_(faults_with(clocks)); }

  /// Tries errors at the bounds, and then no error. A bound leaves the widest margin, so that the other clocks matter
  /// less.
  void move_to_round_error(std::size_t position) {
    std::vector<ClockSetting> errors = extremes_of(pinned_[position]);
    errors.emplace_back();
    for (const ClockSetting& error : errors) {
      std::vector<SampledClock> tried = pinned_;
      tried[position].error = error;
      if (error != pinned_[position].error && !fails_with(tried)) continue;
      pinned_ = std::move(tried);
      return;
    }
  }

  /// Leaves the clock to the seed if the check fails at each of its bounds, with the clocks that were released before
  /// at the same bounds and at the opposite ones.
  void release(std::size_t position) {
    std::vector<SampledClock> rest = pinned_;
    rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(position));

    for (const ClockSetting& error : extremes_of(pinned_[position])) {
      for (const std::int64_t side : {1, -1}) {
        if (side < 0 && released_.empty()) continue;
        std::vector<SampledClock> tried = pinned_;
        tried[position].error = error;
        for (SampledClock other : released_) {
          other.error = {other.bound.drift_ppm * (error.drift_ppm < 0 ? -side : side),
                         other.bound.offset * (error.offset < Duration::zero() ? -side : side)};
          tried.push_back(other);
        }
        if (!fails_with(tried)) return;
      }
    }

    if (!fails_with(rest)) return;
    released_.push_back(pinned_[position]);
    pinned_ = std::move(rest);
  }

  const Roster& roster_;
  const Fails fails_;
  std::vector<SampledClock> pinned_;
  std::vector<SampledClock> released_;
  FaultList others_;
};

class ExactShrinker {
 public:
  ExactShrinker(FaultTrials& trials, FaultCase& best, const Adversary* model)
      : trials_(trials),
        best_(best),
        roster_(trials.scenario().roster),
        model_(model),
        may_lengthen_(!model || model->may_lengthen()) {}

  bool shrink() {
    // Make the case cheaper to execute.
    narrow();
    replace_faults(&Intricacy::packets);  // naming packets is slow, and their names do not last
    if (trials_.in_search()) halve_periods();

    // Replace what depends on times, random numbers or the seed, and remove the faults that are then needless.
    tie_crashes();
    pin_kept_writes();
    name_random_faults();
    remove_needless(best_);
    pin_sampled_clocks();
    if (const FaultCase own{best_.faults, trials_.scenario().seed}; own.seed != best_.seed && fails(own)) best_ = own;

    // From here on, a change must also keep the failure as robust against other seeds and latencies as it is.
    robustness_ = robustness(best_);
    name_other_faults();
    remove_needless(best_);
    adopt(merge_named(best_.faults), best_);
    robustness_ = robustness(best_);

    // Try changes that removing single faults cannot reach.
    remove_pairs();
    if (may_lengthen_) join_on_links();
    if (replace_faults(&Intricacy::faults)) {
      halve_periods();
      tie_crashes();
      robustness_ = robustness(best_);
      name_other_faults();
    }

    // Make the rest easy to read.
    simplify();
    strengthen();
    remove_needless(best_);
    order_by_time();
    return !spent();
  }

 private:
  bool spent() const { return trials_.cost() >= kShrinkCostMax; }
  std::size_t named_copies_max() const { return trials_.in_search() ? kSearchNamedCopiesMax : kNamedCopiesMax; }
  bool fails(const FaultCase& tried) { return !spent() && trials_.fails_alike(tried); }

  bool adopt(FaultList faults, FaultCase& target) {
    FaultCase tried{std::move(faults), target.seed};
    if (!fails(tried)) return false;
    target = std::move(tried);
    return true;
  }

  /// Counts the perturbations under which the check still fails: another seed, and all messages slower by 1% and by 2%
  /// of a hop.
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
  bool adopt_robust(FaultList faults, int gain) { return adopt_robust(FaultCase{std::move(faults), best_.seed}, gain); }
  bool adopt_robust(FaultCase tried, int gain) {
    if (robustness_ + gain > kPerturbations || !fails(tried)) return false;
    const int held = robustness(tried);
    if (held < robustness_ + gain) return false;
    best_ = std::move(tried);
    robustness_ = held;
    return true;
  }

  /// Minimises all entries but the first `kept`.
  void remove_needless(FaultCase& target, std::size_t kept = 0) {
    const FaultList all = target.faults;
    const auto stays = [&](std::size_t entry) { return entry < kept || is_pin(all[entry]); };
    Positions removable = all_positions(all.size());
    std::erase_if(removable, stays);

    const std::uint64_t patience = trials_.in_search() ? trials_.cost() + kLongListCostMax : kShrinkCostMax;
    minimise(removable, [&](const Positions& rest) {
      if (target.faults.size() > kLongListEntries && trials_.cost() >= patience) return false;
      FaultList faults;
      for (std::size_t i = 0; i < all.size() && !spent(); i++)
        if (stays(i) || std::ranges::binary_search(rest, i)) faults.push_back(all[i]);
      return adopt(std::move(faults), target);
    });
  }

  /// Removes faults, and agents from faults.
  void narrow() {
    Value document = Value::map();
    document.set("faults", Value::list(best_.faults));
    shrink_document(document, roster_, 1, [this](const std::vector<Value>& one) {
      return adopt(one.front().find("faults")->items, best_) ? std::optional<std::size_t>(0) : std::nullopt;
    });
  }

  /// Halves the periods of the faults that only a period limits, as long as the check still fails.
  void halve_periods() {
    for (std::size_t i = 0; i < best_.faults.size(); i++) {
      const Value fault = best_.faults[i];
      if (!fault.find("until") && (!fault.find("link") || fault.find("when") || fault.find("kinds"))) continue;
      const Duration from = duration_at(fault, fault.find("at") ? "at" : "from").value_or(Duration{});
      Duration length = duration_at(fault, "until").value_or(trials_.scenario().heal_at) - from;
      do length = std::chrono::floor<std::chrono::milliseconds>(length / 2);
      while (length > trials_.hop() && adopt(with_duration(i, "until", from + length), best_));
    }
  }

  /// Without its pin a clock is sampled again, which can fail by chance. So only ClockPinner removes pins.
  bool is_pin(const Value& fault) const { return clocks_pinned_ && pinned_error(fault); }

  void pin_sampled_clocks() {
    const auto fails_with = [this](const FaultList& faults) { return fails({faults, best_.seed}); };
    const std::optional<FaultList> pinned = ClockPinner(trials_.scenario(), best_, fails_with).pin();
    clocks_pinned_ = pinned && adopt(*pinned, best_);
  }

  /// One fault can exist only to undo a side effect of another, so that neither can be removed alone.
  void remove_pairs() {
    if (best_.faults.size() > kPairedEntriesMax) return;
    for (std::size_t later = best_.faults.size(); later-- > 1;) {
      for (std::size_t earlier = later; earlier-- > 0 && later < best_.faults.size();) {
        if (is_pin(best_.faults[later]) || is_pin(best_.faults[earlier])) continue;
        if (!adopt_robust(with_replaced(with_replaced(best_.faults, later, 1, {}), earlier, 1, {}), 0)) continue;
        remove_needless(best_);
        robustness_ = robustness(best_);
        later = best_.faults.size();
        break;
      }
    }
  }

  /// Replaces several named faults of one link by one that affects all messages from their first to their last.
  void join_on_links() {
    std::set<std::string> tried;
    for (bool joined = true; joined && !spent();) {
      joined = false;
      for (const JoinedFaults& join : joins_on_links(best_.faults, *trials_.log(best_), roster_)) {
        if (join.entries.size() < kJoinedEntriesMin || !tried.insert(flow_text(join.fault)).second) continue;
        FaultList faults = best_.faults;
        faults[join.entries.front()] = join.fault;
        for (std::size_t i = join.entries.size(); i-- > 1;) faults = with_replaced(faults, join.entries[i], 1, {});
        joined = adopt_robust(std::move(faults), 0);
        if (!joined) continue;
        remove_needless(best_);
        robustness_ = robustness(best_);
        break;
      }
    }
  }

  /// A random walk among failing cases that never adds a fault. It also takes the steps that save none, because a wider
  /// fault can make another one needless. It ends if the count `reason` is 0. Returns whether it has found a
  /// simpler case.
  bool replace_faults(std::size_t Intricacy::*reason) {
    if (!model_ || !may_lengthen_ || (!trials_.in_search() && !trials_.is_final())) return false;

    constexpr int kRepeatsMax = 100;
    Random random(Stream(best_.seed, "replacements"));
    std::optional<Replacements> current(std::in_place, trials_, best_, *model_, random);
    const Intricacy before = current->intricacy();
    if (before.*reason == 0 || current->room() == 0) return false;
    const std::vector<Time> starts = first_steps(*trials_.log({{}, best_.seed}), trials_.hop());
    Intricacy least = before;

    const std::uint64_t end = std::min(trials_.cost() + kReplacingCostMax, kShrinkCostMax - kReplacingPatienceMax);
    const auto patience = [&] {
      return std::min(end, trials_.cost() + std::min(current->room() * kReplacingCostPerStep, kReplacingPatienceMax));
    };

    std::set<std::pair<std::uint64_t, std::string>> seen;
    for (std::uint64_t limit = patience(), repeats = 0;
         trials_.cost() < limit && !spent() && repeats++ < kRepeatsMax;) {
      std::optional<FaultCase> tried = current->propose(starts);
      if (!tried || !seen.emplace(tried->seed, flow_text(Value::list(tried->faults))).second) continue;
      repeats = 0;
      if (!fails(*tried)) continue;
      remove_needless(*tried);

      Replacements next(trials_, *tried, *model_, random);
      const bool simpler = next.intricacy() < least;
      if (simpler ? !adopt_robust(*tried, next.intricacy().packets < least.packets ? -kPerturbations : 0)
                  : next.intricacy() > least || next.room() == 0)
        continue;
      least = next.intricacy();
      current.emplace(std::move(next));
      if (least.*reason == 0) break;
      if (simpler) limit = patience();
    }
    return least < before;
  }

  void tie_crashes() {
    const auto log = trials_.log(best_);
    for (std::size_t i = best_.faults.size(); i-- > 0;)
      if (const std::optional<FaultList> tied = tie_to_steps(best_.faults[i], *log, roster_);
          tied &&
          (tied->size() == 1 || best_.faults.size() - 1 + tied->size() <= kSplitEntriesMax || !trials_.in_search()))
        adopt(with_replaced(best_.faults, i, 1, *tied), best_);
  }

  /// Replaces the random number of unsynced writes that survive a power failure.
  void pin_kept_writes() {
    for (std::size_t i = 0; i < best_.faults.size(); i++) {
      const Value* behaviour = best_.faults[i].find("behaviour");
      const std::string option(behaviour ? traits_of(BehaviourKind::kName, behaviour->text).fault.kept_writes : "");
      const Value* keeps = best_.faults[i].find(option);
      if (option.empty() || (keeps && keeps->text != "random")) continue;
      for (const char* count : {"0", "all", "1", "2", "3", "4", "5", "6", "7", "8"}) {
        FaultList pinned = best_.faults;
        pinned[i].set(option, Value::scalar(count));
        if (adopt(std::move(pinned), best_)) break;
      }
    }
  }

  /// Replaces the random link faults by the messages that they affected. It replaces all at once, because the random
  /// numbers of a link fault depend on its position.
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
    const std::vector<AffectedCopy> copies = affected_copies(*log, random);
    // Whatever happens to later messages, the execution up to them stays the same. So a short prefix often fails.
    for (std::size_t count = kFewCopies; count <= named_copies_max(); count *= 2) {
      const auto end = copies.begin() + static_cast<std::ptrdiff_t>(std::min(count, copies.size()));
      const FaultList named = name_messages(*log, roster_, {copies.begin(), end}, Naming::by_meaning);
      if (FaultCase exact{{}, best_.seed}; adopt(with_replaced(faults, faults.size(), 0, named), exact))
        return adopt_if_short(std::move(exact), faults.size());
      if (end == copies.end()) return;
    }
  }

  /// Minimises all entries of a failing case but the first `kept`, and adopts it unless it stays long.
  void adopt_if_short(FaultCase failing, std::size_t kept) {
    remove_needless(failing, kept);
    if (failing.faults.size() - kept <= kLongListEntries) {
      best_ = std::move(failing);
    } else {
      trials_.fails_alike(best_);  // The trials' judgement must be that of the best case.
    }
  }

  /// Names the messages of each link fault that is not named yet. Replacements go to the end, so the earlier entries
  /// keep their positions.
  void name_other_faults() {
    for (std::size_t i = best_.faults.size(); i-- > 0 && !spent();) {
      if (!best_.faults[i].find("link") || is_named(best_.faults[i])) continue;
      const auto log = trials_.log(best_);
      const std::vector<AffectedCopy> copies = affected_copies(*log, {i});
      const auto of_stream = [&](const AffectedCopy& copy) {
        return is_stream_packet(*log->events()[copy.sending].record);
      };
      if (std::ranges::any_of(copies, of_stream)) continue;

      if (copies.size() <= kFewCopies && replace_by_named(i, name_messages(*log, roster_, copies, Naming::by_meaning)))
        continue;
      // A range of ordinals is no better than a fault that lasts from the start.
      if (duration_at(best_.faults[i], "from") > Duration::zero() && copies.size() <= named_copies_max())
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
    return adopt_robust(with_replaced(tried.faults, kept, 0, left),
                        left.size() > 1 || std::ranges::any_of(left, has_scattered_ordinals) ? 1 : 0);
  }

  FaultList with_duration(std::size_t entry, std::string_view key, Duration value) const {
    FaultList faults = best_.faults;
    Value& holder = holder_of(faults[entry], key);
    holder.set(std::string(key), Value::scalar(text(value)));
    if (key == "wait" && value == Duration::zero()) remove_key(holder, key);
    return faults;
  }

  /// Removes waits, the fields of triggers and further duplicates, and rounds durations to few digits.
  void simplify() {
    for (std::size_t i = 0; i < best_.faults.size(); i++) {
      FaultList plain = best_.faults;
      if (Value* when = holder_of(plain[i], "wait").find("when");
          plain[i].find("after") && when && when->is_map() && when->find("fields") && when->find("nth")) {
        remove_key(*when, "fields");
        adopt_robust(std::move(plain), 0);
      }

      if (is_named(best_.faults[i]) && best_.faults[i].find("copies")) {
        FaultList once = best_.faults;
        remove_key(once[i], "copies");
        adopt_robust(std::move(once), 0);
      }

      for (const std::string_view key : kDurationKeys) {
        const std::optional<Duration> value = duration_at(holder_of(best_.faults[i], key), key);
        if (!value || (key == "wait" && adopt_robust(with_duration(i, key, {}), 0))) continue;
        if (key == "from" && !may_lengthen_) continue;
        for (int digits = 1; digits <= 4 && with_digits(*value, std::max(digits, 2)) != *value; digits++)
          if (adopt_robust(with_duration(i, key, with_digits(*value, digits)), 0)) break;
      }
    }
  }

  /// Sorts the faults by their first effect, because the explanation follows the order of the list.
  void order_by_time() {
    const auto log = trials_.log(best_);
    std::vector<std::pair<Time, std::size_t>> order;
    for (std::size_t i = 0; i < best_.faults.size(); i++)
      order.emplace_back(first_effect(best_.faults, i, *log, roster_), i);
    if (std::ranges::is_sorted(order)) return;

    std::ranges::sort(order);
    FaultList faults;
    for (const auto& [begins, entry] : order) faults.push_back(best_.faults[entry]);
    adopt_robust(std::move(faults), 0);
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
  const Adversary* const model_;
  const bool may_lengthen_;
  bool clocks_pinned_ = false;
  int robustness_ = 0;  ///< robustness() of `best_`
};

}  // namespace

bool shrink_exactly(FaultTrials& trials, FaultCase& failing, const Adversary* model) {
  return ExactShrinker(trials, failing, model).shrink();
}

}  // namespace conclave
