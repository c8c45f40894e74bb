#include "simulator/run/advice/long_timers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "core/derivation.hpp"
#include "core/text/join_text.hpp"
#include "core/units.hpp"
#include "simulator/run/results/work/work_summary.hpp"
#include "simulator/run/waits/measured_waits.hpp"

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

/// Names the first long derived timer for which work has waited for a long time while a fault acted.
std::optional<Advisory> long_timer_note(const std::vector<DerivedTimer>& timers, const MeasuredWaits& waits) {
  constexpr Duration kNotedWaitMin = std::chrono::seconds(3);
  for (const TimerStalls& stalls : waits.timer_stalls) {
    const auto timer = std::ranges::find(timers, stalls.timer.option, &DerivedTimer::path);
    if (timer == timers.end() || !timer->is_long() || std::min(timer->value, stalls.longest) < kNotedWaitMin) continue;
    return Advisory(
        "long_timer",
        fmt::format("after a fault, {} waited {} for the derived `{}` ({})", kind_in_words(stalls.kind->name),
                    rounded(stalls.longest), timer->path, rounded(timer->value)),
        {{"option", timer->path}, {"value_ns", timer->value}, {"default_ns", timer->plain}});
  }
  return std::nullopt;
}

}  // namespace

std::vector<std::string> advise_on_long_timers(const Value& derived, const RunEvidence& evidence, Advisories& advice) {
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

  if (const MeasuredWaits* waits = ledger.waits())
    if (auto note = waits->costly_timer ? waits->costly_timer : long_timer_note(timers, *waits))
      advice.notes.push_back(*note);
  return long_timers;
}

}  // namespace conclave
