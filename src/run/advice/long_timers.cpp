#include "run/advice/long_timers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "core/derivation.hpp"
#include "core/text/join_text.hpp"
#include "core/units.hpp"
#include "run/advice/stall_traffic.hpp"

namespace conclave {

namespace {

struct DerivedTimer {
  std::string path;  ///< An example is `agents.replica.raft.election_timeout`.
  Duration value{};
  Duration plain{};  ///< its default before derivation; zero if it has none

  bool is_long() const { return plain > Duration::zero() && value >= std::chrono::seconds(1) && value / plain >= 2; }
};

/// Adds the durations that differ between two resolved forms of the section at `path`. Limits such as `cap` are left
/// out, because nothing waits for them. `loaded` may be null.
void add_derived_timers(const Value* loaded, const Value& derived, const std::string& path,
                        std::vector<DerivedTimer>& found) {
  const auto duration_in = [](const Value* value) {
    Diagnostics not_a_duration;
    return value && value->is_scalar() ? ParamType<Duration>::read(*value, not_a_duration) : std::nullopt;
  };

  for (const Value::Entry& option : derived.entries) {
    const Value* before = loaded && loaded->is_map() ? loaded->find(option.key) : nullptr;
    if (before && same_value(*before, option.value)) continue;

    const std::string name = fmt::format("{}.{}", path, option.key);
    add_derived_timers(before, option.value, name, found);
    const bool is_limit =
        option.key.ends_with("_max") || option.key.ends_with("_wait") || option.key == "cap" || option.key == "until";
    if (const std::optional<Duration> value = duration_in(&option.value); value && !is_limit)
      found.push_back({name, *value, duration_in(before).value_or(Duration())});
  }
}

std::optional<Advisory> outlasting_timers_warning(const std::vector<DerivedTimer>& timers, Duration stop_at) {
  std::vector<std::string> found, paths;
  for (const DerivedTimer& timer : timers) {
    if (timer.value < stop_at) continue;
    found.push_back(fmt::format("`{}` is {}", timer.path, text(timer.value)));
    paths.push_back(timer.path);
  }
  if (found.empty()) return std::nullopt;

  return Advisory("timers_outlast_run",
                  fmt::format("derived timers cannot expire before `stop_at` ({}): {}; raise `stop_at`, or set them",
                              text(stop_at), join_text(found, ", ")),
                  {{"options", paths}, {"stop_at_ns", stop_at}});
}

/// True if even the fastest unit that missed the first half of the stall took nearly as long as the stall.
bool is_one_ordinary_latency(const TimeWindow& stall, const WorkLedger& ledger) {
  const Duration length = stall.until - stall.from;
  Duration fastest = Duration::max();
  for (const WorkLedger::Entry& entry : ledger.entries()) {
    if (entry.account->kind().role == WorkRole::auxiliary) continue;
    entry.account->each(ledger.end(), [&](const WorkUnit& unit) {
      if (unit.state == WorkState::completed && (unit.ended <= stall.from || unit.offered >= stall.from + length / 2))
        fastest = std::min(fastest, unit.ended - unit.offered);
    });
  }
  return fastest != Duration::max() && fastest >= length / 4 * 3;
}

/// Events do not say which option a timer belongs to. So this names each long timer whose length fits the time from an
/// agent's lasting fault to the end of the longest stall.
std::optional<Advisory> stalling_timer_note(std::vector<DerivedTimer> timers, const WorkLedger& ledger,
                                            const std::vector<ListedFault>& faults) {
  constexpr Duration kNotedWaitMin = std::chrono::seconds(3);
  std::erase_if(timers, [&](const DerivedTimer& timer) { return !timer.is_long() || timer.value < kNotedWaitMin; });
  if (timers.empty() || faults.empty()) return std::nullopt;

  const TimeWindow stall = longest_stall(ledger);
  const Duration length = stall.until - stall.from;
  std::erase_if(timers, [&](const DerivedTimer& timer) {
    return std::ranges::none_of(faults, [&](const ListedFault& fault) {
      const Duration wait = stall.until - fault.window.from;
      return fault.type != ListedFault::Type::link && fault.window.until > stall.until && length >= wait / 2 &&
             wait >= timer.value / 4 * 3 && wait / 2 <= timer.value;
    });
  });
  if (timers.empty() || length < kNotedWaitMin || stall.until >= ledger.end()) return std::nullopt;
  if (is_one_ordinary_latency(stall, ledger)) return std::nullopt;

  std::vector<std::string> named;
  named.reserve(timers.size());
  for (const DerivedTimer& timer : timers) named.push_back(fmt::format("`{}` ({})", timer.path, rounded(timer.value)));
  const DerivedTimer& first = timers.front();
  return Advisory("long_timer",
                  fmt::format("no work ended for {} after a fault, about as long as the derived {}", rounded(length),
                              join_text(named, " or ")),
                  {{"option", first.path}, {"value_ns", first.value}, {"default_ns", first.plain}});
}

}  // namespace

std::vector<std::string> advise_on_long_timers(const Value& derived, const RunEvidence& evidence,
                                               const std::vector<ListedFault>& faults, Advisories& advice) {
  const Scenario& scenario = evidence.run.scenario;
  const WorkLedger& ledger = evidence.ledger;
  const Value *before = scenario.resolved.find("agents"), *after = derived.find("agents");
  if (!before || !after || evidence.run.result.end.interrupted) return {};

  std::vector<DerivedTimer> timers;
  for (std::size_t i = 0; i < scenario.groups.size(); i++)
    add_derived_timers(&before->items.at(i), after->items.at(i), "agents." + scenario.groups[i].name, timers);
  std::vector<std::string> long_timers;
  for (const DerivedTimer& timer : timers)
    if (timer.is_long()) long_timers.push_back(fmt::format("`{}` is {}", timer.path, rounded(timer.value)));

  const auto open = [&](const WorkCount& work) { return ledger.has_overdue(work); };
  const auto vacuous = [](const CheckResult& check) { return check.state() == CheckState::vacuous; };
  if (std::ranges::any_of(evidence.measurements.work, open) || std::ranges::any_of(evidence.verdicts.checks, vacuous))
    if (auto warning = outlasting_timers_warning(timers, scenario.stop_at)) advice.warnings.push_back(*warning);
  if (std::ranges::count(advice.notes, "costly_timer", &Advisory::kind) > 0)
    return long_timers;  // an outcome saw it expire
  if (auto note = stalling_timer_note(timers, ledger, faults)) advice.notes.push_back(*note);
  return long_timers;
}

}  // namespace conclave
