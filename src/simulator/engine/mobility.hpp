// The interface between the exact executor and the model of positions and radio range (docs/movement.md).
//
// The loader attaches a Geography to the roster. Mobility keeps one track for each agent, and narrows a broadcast to
// the agents in range before its copies are made. It judges each copy again on arrival, for the time in which the copy
// left. Checkers ask the CutTimeline, which reads the tracks.
#pragma once

#include <memory>

#include "core/hosting/work_control.hpp"
#include "core/link_rule.hpp"
#include "core/options/time_window.hpp"
#include "core/protocol.hpp"

namespace conclave {

struct MovementLog;
struct Scenario;

/// In all methods, `now` is the beginning of the current step, so it never decreases.
class Mobility {
 public:
  /// The data of a transmission that loss() and interrupts() need when its copies arrive.
  struct Signal {
    AgentId from = kNobody;
    Time queued;
    double range = 0;  ///< the range is 0 if the transmission has no limit
    Stream draws;
  };

  virtual ~Mobility() = default;

  /// The agent's position and speed, valid until the next call. Null if the agent has no position.
  virtual const BodyView* body(AgentId id, Time now) = 0;
  /// Applies a move, a crash or a restart to the agent's track.
  virtual void control(AgentId id, Time now, const WorkControl& control) = 0;
  virtual void switch_host(AgentId id, Time now, bool on) = 0;

  /// Begins a transmission, and returns its receivers. Named receivers all stay, and a broadcast is narrowed to the
  /// agents in range. The result is valid until the next call.
  virtual const Recipients& transmit(AgentId from, Time now, const Recipients& to) = 0;
  virtual const Signal& signal() const = 0;
  /// The loss or delay that distance would cause to a copy of the latest transmission, if the copy left immediately.
  virtual Fate fate(AgentId to) = 0;
  /// How much the distance of the latest call of fate() may change without affecting whether the copy is lost.
  float latest_slack() const { return slack_; }
  /// False if the distance of two agents cannot change by more than `slack` in `time`. The caller may then skip loss().
  bool may_exceed(float slack, Duration time) const { return 2 * speed_max_ * seconds(time) > slack; }
  /// Decides whether a copy is lost, from the positions during `leaving`, which must be in the past. Returns the
  /// reason, or nothing if the copy arrives. `expected` is the loss that fate() predicted.
  virtual std::optional<DropReason> loss(const Signal& sent, AgentId to, TimeWindow leaving,
                                         std::optional<DropReason> expected) = 0;
  /// The same for the first bit alone, which leaves at this time. It records nothing.
  virtual std::optional<DropReason> loss_of_first_bit(const Signal& sent, AgentId to, Time leaves,
                                                      std::optional<DropReason> expected) const = 0;
  /// True if the receiver of a flow that passed fate() went out of reach during `leaving`.
  virtual bool interrupts(const Signal& sent, AgentId to, TimeWindow leaving) = 0;

  virtual std::shared_ptr<const MovementLog> log() const = 0;

 protected:
  float slack_ = 0;
  double speed_max_ = 0;  ///< the highest speed on any track so far
};

/// Null if no agent has a position.
std::unique_ptr<Mobility> make_mobility(const Scenario& scenario);

}  // namespace conclave
