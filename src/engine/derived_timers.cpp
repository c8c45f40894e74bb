#include "engine/derived_timers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "core/derivation.hpp"
#include "core/forwarding_estimate.hpp"
#include "core/join_text.hpp"
#include "core/layer_holds.hpp"
#include "core/relay_estimate.hpp"

namespace conclave {

namespace {

enum class TimerCause { latency, bandwidth, processing, disks, concurrency };
constexpr TimerCause kTimerCauses[] = {TimerCause::latency, TimerCause::bandwidth, TimerCause::processing,
                                       TimerCause::disks, TimerCause::concurrency};

/// The deployment as it would be without one cause of delay.
class EstimateWithout final : public ForwardingEstimate {
 public:
  EstimateWithout(const NetworkEstimate& real, TimerCause cause) : ForwardingEstimate(real), cause_(cause) {}

  AgentsEstimate of(AgentRange agents) const override { return without(ForwardingEstimate::of(agents)); }
  PathEstimate between(AgentRange senders, AgentRange receivers) const override {
    PathEstimate path = ForwardingEstimate::between(senders, receivers);
    path.senders = without(path.senders);
    path.receivers = without(path.receivers);
    if (cause_ == TimerCause::latency) path.worst = path.typical = Duration::zero();
    if (cause_ == TimerCause::bandwidth) path.bandwidth = {0};
    return path;
  }
  const Value* options(std::string_view group, std::string_view component) const override {
    return cause_ == TimerCause::disks && component == "disk" ? nullptr : ForwardingEstimate::options(group, component);
  }

 private:
  AgentsEstimate without(AgentsEstimate agents) const {
    if (cause_ == TimerCause::bandwidth) agents.bandwidth = agents.download = {0};
    if (cause_ == TimerCause::processing) agents.handling = agents.sign = agents.verify = Duration::zero();
    if (cause_ == TimerCause::disks) agents.sync = Duration::zero();
    if (cause_ == TimerCause::concurrency) agents.requests = std::min<std::uint64_t>(agents.requests, 1);
    return agents;
  }

  TimerCause cause_;
};

std::string cause_text(TimerCause cause, const PathEstimate& all) {
  const AgentsEstimate& agents = all.senders;
  switch (cause) {
    case TimerCause::latency: return fmt::format("latencies of up to {}", rounded(all.worst));
    case TimerCause::bandwidth:
      return agents.payload_bytes > 0 ? fmt::format("payloads of {} on links of {}",
                                                    rounded_bytes(agents.payload_bytes), text(all.bandwidth))
                                      : fmt::format("links of {}", text(all.bandwidth));
    case TimerCause::processing:
      return fmt::format("a processing time of {} per signed message", rounded(agents.handling + agents.verify));
    case TimerCause::disks: return fmt::format("disk syncs of {}", rounded(agents.sync));
    case TimerCause::concurrency: break;
  }
  return "the number of concurrent requests";
}

bool is_far_above_default(const DerivedTimer& timer) {
  return timer.plain > Duration::zero() && timer.value >= std::chrono::seconds(1) && timer.value / *timer.plain >= 10;
}

/// The causes without which the timer would be at least 25% shorter, the strongest first.
std::vector<std::string> causes_of(const DerivedTimer& timer, const DeriveTimers& derive,
                                   const NetworkEstimate& estimate, const Roster& roster) {
  const NetworkEstimate& direct = direct_estimate(estimate);
  std::vector<std::pair<Duration, TimerCause>> shorter;
  for (const TimerCause cause : kTimerCauses) {
    const std::vector<DerivedTimer> timers =
        derive(*with_holds(with_relays(std::make_shared<const EstimateWithout>(direct, cause), roster), roster));
    const auto same = std::ranges::find(timers, timer.path, &DerivedTimer::path);
    const Duration value = same == timers.end() ? *timer.plain : same->value;
    if (value <= timer.value / 4 * 3) shorter.emplace_back(value, cause);
  }
  std::ranges::sort(shorter);
  const AgentRange all{AgentId{0}, roster.size()};
  std::vector<std::string> causes;
  causes.reserve(shorter.size());
  for (const auto& [value, cause] : shorter) causes.push_back(cause_text(cause, direct.between(all, all)));
  return causes;
}

}  // namespace

std::vector<DerivedTimer> derived_timers(const Value* loaded, const Value& derived, const std::string& path) {
  const auto duration_in = [](const Value* value) {
    Diagnostics not_a_duration;
    return value && value->is_scalar() ? ParamType<Duration>::read(*value, not_a_duration) : std::nullopt;
  };
  std::vector<DerivedTimer> found;
  for (const Value::Entry& option : derived.entries) {
    const Value* before = loaded && loaded->is_map() ? loaded->find(option.key) : nullptr;
    if (before && same_value(*before, option.value)) continue;
    const std::string name = fmt::format("{}.{}", path, option.key);
    for (DerivedTimer& inner : derived_timers(before, option.value, name)) found.push_back(std::move(inner));
    const bool is_limit =
        option.key.ends_with("_max") || option.key.ends_with("_wait") || option.key == "cap" || option.key == "until";
    if (const std::optional<Duration> value = duration_in(&option.value); value && !is_limit)
      found.push_back({name, *value, duration_in(before)});
  }
  return found;
}

std::optional<Advisory> long_timer_note(const std::vector<DerivedTimer>& timers, const DeriveTimers& derive,
                                        const OptionsBehindTimer& options, const NetworkEstimate& estimate,
                                        const Roster& roster) {
  const auto first = std::ranges::find_if(timers, is_far_above_default);
  if (first == timers.end()) return std::nullopt;
  std::vector<std::string> causes = causes_of(*first, derive, estimate, roster);
  if (causes.empty()) causes = options(*first);
  if (causes.empty()) causes.emplace_back("the sizes and options of the groups");
  std::string note = fmt::format("`{}` is {} instead of its default of {}, because of {}", first->path,
                                 text(first->value), text(*first->plain), join_text(causes, ", and "));
  for (auto other = first + 1; other != timers.end(); ++other)
    if (is_far_above_default(*other))
      note += fmt::format("; `{}` is {}", other->path.substr(other->path.rfind('.') + 1), text(other->value));
  return Advisory("long_timer", std::move(note),
                  {{"option", first->path}, {"value_ns", first->value}, {"default_ns", *first->plain}});
}

}  // namespace conclave
