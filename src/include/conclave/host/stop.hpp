// A stop is a fault that pauses or ends an agent's process. It is written as a behaviour, but it takes no part in the
// agent's stack: it only says when and how, and the agent's Process (host/process.hpp) applies it.
//
// A layer acts only when its agent takes an input, so it cannot interrupt a step in progress. A behaviour that pauses
// or ends the process therefore derives from Stop, declares the trait `fault.kind`, and passes a StopPlan.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "core/behaviour.hpp"
#include "core/faults/fault_traits.hpp"

namespace conclave {

struct StopPlan {
  enum class Kind : std::uint8_t {
    pause,          ///< the process waits, and its host answers for its streams
    crash,          ///< the process ends, and its host is silent
    kill,           ///< the process ends, and its host closes its streams
    power_failure,  ///< as `crash`, and the disk loses unsynced writes
  };

  std::string_view name;  ///< The name of the behaviour in the catalog.
  Kind kind = Kind::crash;
  RestartState state = RestartState::kept;  ///< `disk` means `lost` for an agent without a disk
  std::optional<std::uint64_t> keeps{};     ///< unsynced writes that survive a power failure; random if not set
  bool loses_unsent = false;                ///< the messages that wait for the agent's link are lost
  /// The messages of the step that triggers the stop are sent in any case. Requires `after_write`, or `after` without a
  /// wait.
  bool spares_last_step = false;

  // A plan has one of the following ways to begin.
  TimeWindow period{kNever, kNever};
  std::function<TimeWindow()> next_period{};  ///< gives periods in ascending order, and one from kNever after the last
  std::optional<Moment> when{};
  std::optional<AfterStep> after{};
  std::optional<std::uint64_t> after_write{};
  std::optional<Duration> lasts{};  ///< The length of a stop that a step triggers; it is permanent without a value.
};

/// A behaviour that may be a stop derives from this class too.
class StopSource {
 public:
  /// Returns nothing if the behaviour is an ordinary layer.
  virtual std::optional<StopPlan> stop_plan() const = 0;

 protected:
  StopSource() = default;
  ~StopSource() = default;
};

/// The base of the behaviours that are always stops.
class Stop : public Layer, public StopSource {
 public:
  std::optional<StopPlan> stop_plan() const final { return plan_; }

 protected:
  explicit Stop(StopPlan plan) : plan_(std::move(plan)) {}

 private:
  void on_input(const View& view, const Input& input, Outbox& out) final;

  const StopPlan plan_;
};

/// The kind of a crash whose agent restarts with this state.
constexpr StopPlan::Kind crash_kind(RestartState state) {
  return state == RestartState::disk ? StopPlan::Kind::power_failure : StopPlan::Kind::crash;
}

/// The plan of a behaviour for one agent, or nothing if the behaviour belongs in the agent's stack.
std::optional<StopPlan> stop_plan_of(const BehaviourCatalog::Chosen& behaviour, const Deployment& deployment);

/// Whether the traits of a behaviour say that it pauses or ends a process.
bool is_stop(std::string_view behaviour);
/// True for a disk fault that ends the process and loses no write. It also applies to an agent without a disk.
bool only_kills(std::string_view behaviour);

/// Throws std::logic_error, because a stop has been used as a layer.
[[noreturn]] void reject_stop_in_stack();

}  // namespace conclave
