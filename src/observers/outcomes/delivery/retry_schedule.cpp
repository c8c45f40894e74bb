#include "observers/outcomes/delivery/retry_schedule.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"

namespace conclave {
namespace {

/// The length of `first_waits_ns`, unless a message has fewer attempts.
constexpr std::uint32_t kListedWaits = 16;
/// The reliable layers' default of `attempts`, which stands for retrying as long as it takes.
constexpr std::uint32_t kEndlessAttempts = 100;

}  // namespace

std::vector<RetrySchedule> RetrySchedule::of(const RunFacts& facts) {
  std::vector<RetrySchedule> all;
  for (const Group& group : facts.roster.groups()) {
    const ComponentInfo* layer = layer_with(facts.estimate, group, StackRole::reliability);
    const Value* options = layer ? facts.estimate.options(group.name, layer->name) : nullptr;
    const auto timeout = option_in<Duration>(options, "timeout");
    const auto cap = option_in<Duration>(options, "cap");
    const auto factor = option_in<Factor>(options, "factor");
    const auto jitter = option_in<BackoffJitter>(options, "jitter");
    const auto attempts = option_in<std::uint32_t>(options, "attempts");
    if (!timeout || !cap || !factor || !jitter || !attempts) continue;

    all.push_back({.group = group.name,
                   .adaptive = option_in<std::string>(options, "timer") == "adaptive",
                   .timeout = *timeout,
                   .least = option_in<Duration>(options, "least").value_or(Duration::zero()),
                   .backoff = {*factor, *cap, *jitter},
                   .attempts = *attempts,
                   .deadline = option_in<Duration>(options, "deadline"),
                   .budget = option_in<Factor>(options, "budget")});
  }
  return all;
}

bool RetrySchedule::is_finite() const {
  return !adaptive && (deadline || attempts < kEndlessAttempts);
}

Duration RetrySchedule::longest_wait_after(std::uint32_t attempt) const {
  // Decorrelated jitter can triple each wait, and the other kinds only shorten it.
  const bool triples = backoff.jitter == BackoffJitter::decorrelated;
  const Backoff longest{triples ? Factor::of(3) : backoff.factor, backoff.cap, BackoffJitter::none};

  Backoff::State state;
  for (std::uint64_t i = 0; i < std::uint64_t{attempt} + (triples ? 1 : 0); i++)
    if (const Duration before = state.last; longest.next(state, timeout, 0) == before) break;
  return std::min(state.last, deadline.value_or(state.last));
}

OrderedJson RetrySchedule::value() const {
  const Backoff without_jitter{backoff.factor, backoff.cap, BackoffJitter::none};
  Backoff::State state;
  OrderedJson waits = OrderedJson::array();
  for (std::uint32_t i = 0; i < std::min(attempts, kListedWaits); i++)
    waits.push_back(without_jitter.next(state, timeout, 0).count());

  return {{"timer", adaptive ? "adaptive" : "fixed"},
          {"timeout_ns", timeout.count()},
          {"least_ns", adaptive ? OrderedJson(least.count()) : OrderedJson()},
          {"factor", backoff.factor.value()},
          {"cap_ns", backoff.cap.count()},
          {"jitter", ParamType<BackoffJitter>::write(backoff.jitter).text},
          {"attempts", attempts},
          {"deadline_ns", deadline ? OrderedJson(deadline->count()) : OrderedJson()},
          {"budget", budget ? OrderedJson(budget->value()) : OrderedJson()},
          {"first_waits_ns", std::move(waits)}};
}

std::string RetrySchedule::summary() const {
  const std::string first = adaptive ? fmt::format("a measured timeout of {} or more", rounded(least))
                                     : rounded(std::min(timeout, backoff.cap));
  return fmt::format("`{}` retries after {}, with factor {} up to {}, for {}", group, first, text(backoff.factor),
                     rounded(backoff.cap), counted(attempts, "attempt"));
}

}  // namespace conclave
