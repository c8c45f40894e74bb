// What a scenario says about clocks: the key `clock` of a group, and the options of the clock faults.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/component.hpp"
#include "core/host/agent_clock.hpp"
#include "core/options/drift.hpp"

namespace conclave {

/// A duration that may be negative, written as `-2s`.
struct SignedDuration {
  Duration value{};
};
template <>
struct ParamType<SignedDuration> {
  static std::string name() { return "signed duration"; }
  static std::string schema() {
    return R"({"type":"string","pattern":"^[-+]?[0-9]+(\\.[0-9]+)? ?(ns|us|ms|s|min|h)$"})";
  }
  static std::optional<SignedDuration> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const SignedDuration& duration);
};

/// Bounds on the errors of the clocks in a group.
struct ClockSection {
  Drift drift;
  Duration offset{};
  static const ParamTable& params();

  /// Uniform within the bounds, in both directions, and independent for each agent. The key is its
  /// Roster::random_key().
  ClockError sample(std::uint64_t seed, std::uint64_t agent_key) const;
};
template <>
struct ParamType<std::shared_ptr<const ClockSection>> {
  static std::string name() { return "section"; }
  static std::string schema() { return ClockSection::params().schema(); }
  static std::optional<std::shared_ptr<const ClockSection>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::shared_ptr<const ClockSection>& section);
};
template <>
struct SectionOf<std::shared_ptr<const ClockSection>> : SectionOf<ClockSection> {};

/// Options of `clock_freeze`, and the window of `clock_drift`.
struct ClockFreezeOptions {
  Duration from{};
  std::optional<Duration> until;
  std::optional<Duration> lasts;
  TimeWindow window() const { return {Time(from), until ? Time(*until) : lasts ? Time(from + *lasts) : kNever}; }
  static const ParamTable& params();
};

struct ClockDriftOptions : ClockFreezeOptions {
  Factor rate{Factor::kOne};
  static const ParamTable& params();
};

struct ClockStepOptions {
  Duration at{};
  std::optional<Duration> until;
  SignedDuration by;
  TimeWindow window() const { return {Time(at), until ? Time(*until) : kNever}; }
  static const ParamTable& params();
};

struct ClockErrorOptions {
  Factor speed{Factor::kOne};
  SignedDuration offset;
  TimeWindow window() const { return {kStartOfRun, kNever}; }
  static const ParamTable& params();
};

/// Reports an error if the agents of this protocol are part of the test harness, which has only true time.
void check_may_have_clock(std::string_view protocol, Location at, Diagnostics& diagnostics);

/// True for the behaviours that declare BenignFault::clock.
bool is_clock_fault(std::string_view behaviour);
/// Requires is_clock_fault(behaviour.name), and valid options.
ClockChange clock_change(const BehaviourCatalog::Chosen& behaviour);
/// The error that the behaviour puts in place of the sampled one, if it has ClockErrorOptions. Requires the same.
std::optional<ClockError> fixed_clock_error(const BehaviourCatalog::Chosen& behaviour);

}  // namespace conclave
