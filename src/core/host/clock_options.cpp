#include "core/host/clock_options.hpp"

#include <fmt/format.h>

#include "core/groups/group_stack.hpp"

namespace conclave {

std::optional<SignedDuration> ParamType<SignedDuration>::read(const Value& value, Diagnostics& diagnostics) {
  Value magnitude = value;
  const bool negative = value.text.starts_with('-');
  if (negative || value.text.starts_with('+')) magnitude.text.erase(0, 1);
  const std::optional<Duration> duration = ParamType<Duration>::read(magnitude, diagnostics);
  if (!duration) return std::nullopt;
  return SignedDuration{negative ? -*duration : *duration};
}

Value ParamType<SignedDuration>::write(const SignedDuration& duration) {
  return Value::scalar(duration.value < Duration::zero() ? "-" + text(-duration.value) : text(duration.value));
}

const ParamTable& ClockSection::params() {
  static const auto table =
      Params<ClockSection>()
          .add("drift", &ClockSection::drift,
               "each agent's clocks run fast or slow by a constant amount, sampled uniformly up to this bound",
               {.most = Drift{500'000}})
          .add("offset", &ClockSection::offset,
               "each agent's wall clock starts ahead or behind by an amount sampled uniformly up to this bound")
          .only_if("stack reads wall_clock");
  return table;
}

ClockError ClockSection::sample(std::uint64_t seed, std::uint64_t agent_key) const {
  const Stream draws = Stream(seed, "clock").child(agent_key);
  const auto within = [&](std::uint64_t purpose, std::uint64_t bound) {
    return static_cast<std::int64_t>(Random(draws.child(purpose)).below(2 * bound + 1)) -
           static_cast<std::int64_t>(bound);
  };
  return {within(0, drift.ppm * 1000), Duration(within(1, static_cast<std::uint64_t>(offset.count())))};
}

std::optional<std::shared_ptr<const ClockSection>> ParamType<std::shared_ptr<const ClockSection>>::read(
    const Value& value, Diagnostics& diagnostics) {
  const std::optional<ClockSection> section = ParamType<ClockSection>::read(value, diagnostics);
  if (!section) return std::nullopt;
  return std::make_shared<const ClockSection>(*section);
}

Value ParamType<std::shared_ptr<const ClockSection>>::write(const std::shared_ptr<const ClockSection>& section) {
  return section ? ClockSection::params().write(section.get()) : Value();
}

namespace {

template <class Options>
Params<Options> clock_window_params() {
  return Params<Options>()
      .add("from", &Options::from, "when the fault begins, in true time")
      .add("until", &Options::until, "when the fault ends, in true time; never if not given")
      .add("lasts", &Options::lasts, "instead of `until`: how long the fault lasts");
}

}  // namespace

const ParamTable& ClockFreezeOptions::params() {
  static const auto table = clock_window_params<ClockFreezeOptions>();
  return table;
}

const ParamTable& ClockDriftOptions::params() {
  static const auto table = clock_window_params<ClockDriftOptions>().require(
      "rate", &ClockDriftOptions::rate, "multiplies the rate of the agent's clocks: 0.5 is half speed",
      {.least = Factor::of(0.001), .most = Factor{AgentClock::kRateMax * Factor::kOne}});
  return table;
}

const ParamTable& ClockStepOptions::params() {
  static const auto table =
      Params<ClockStepOptions>()
          .require("at", &ClockStepOptions::at, "when the wall clock is set, in true time")
          .require("by", &ClockStepOptions::by, "size of the step; negative to set the clock back")
          .add("until", &ClockStepOptions::until, "when the step is undone, in true time; never if not given");
  return table;
}

void check_may_have_clock(std::string_view protocol, Location at, Diagnostics& diagnostics) {
  if (traits_of(ProtocolKind::kName, protocol).true_time)
    diagnostics.error(at, fmt::format("`{}` is part of the test harness, which runs in true time", protocol),
                      "give clocks and clock faults to the group of the programs");
}

const ParamTable& ClockErrorOptions::params() {
  static const auto table =
      Params<ClockErrorOptions>()
          .add("speed", &ClockErrorOptions::speed, "rate of the agent's clocks: 1.0005 is a drift of 500ppm",
               {.least = Factor::of(0.5), .most = Factor::of(1.5)})
          .add("offset", &ClockErrorOptions::offset, "how far the wall clock is ahead at the start; can be negative");
  return table;
}

std::optional<ClockError> fixed_clock_error(const BehaviourCatalog::Chosen& behaviour) {
  if (!behaviour.options.find("speed")) return std::nullopt;

  ClockErrorOptions options;
  Diagnostics reported_before;
  ClockErrorOptions::params().read(behaviour.options, &options, reported_before);
  const auto ppm = static_cast<std::int64_t>(options.speed.millionths) - static_cast<std::int64_t>(Factor::kOne);
  return ClockError{ppm * 1000, options.offset.value};
}

bool is_clock_fault(std::string_view behaviour) {
  return traits_of(BehaviourKind::kName, behaviour).fault.kind == BenignFault::clock;
}

ClockChange clock_change(const BehaviourCatalog::Chosen& behaviour) {
  ClockChange change{behaviour.window};
  if (traits_of(BehaviourKind::kName, behaviour.name).fault.stops_clock) change.rate = Factor{0};
  change.rate = option_in<Factor>(&behaviour.options, "rate").value_or(change.rate);
  change.step = option_in<SignedDuration>(&behaviour.options, "by").value_or(SignedDuration{}).value;
  return change;
}

}  // namespace conclave
