// What the exact executor tells and asks the model of positions and range (docs/movement.md).
#pragma once

#include <memory>

#include "core/link_rule.hpp"
#include "core/protocol.hpp"
#include "core/time_window.hpp"
#include "core/work_control.hpp"

namespace conclave {

struct MovementLog;
struct Scenario;

/// `now` is the beginning of the current step, so it never decreases.
class Mobility {
 public:
  /// What is needed to judge the copies of a transmission again.
  struct Signal {
    AgentId from = kNobody;
    Time queued;
    double range = 0;  ///< 0 if it has no limit
    Stream draws;
  };

  virtual ~Mobility() = default;

  /// Valid until the next call. Null if the agent has no position.
  virtual const BodyView* body(AgentId id, Time now) = 0;
  /// Follows moves, crashes and restarts.
  virtual void control(AgentId id, Time now, const WorkControl& control) = 0;
  virtual void switch_host(AgentId id, Time now, bool on) = 0;

  /// Begins a transmission, and returns who gets a copy: each named receiver, but of a broadcast only those in range.
  /// The result is valid until the next call.
  virtual const Recipients& transmit(AgentId from, Time now, const Recipients& to) = 0;
  virtual const Signal& signal() const = 0;
  /// What the distance would do to a copy of the latest transmission if it left at once.
  virtual Fate fate(AgentId to) = 0;
  /// Why the distance has lost a copy that left during this time, which is over. `expected` is what fate() said.
  virtual std::optional<DropReason> loss(const Signal& sent, AgentId to, TimeWindow leaving,
                                         std::optional<DropReason> expected) = 0;
  /// True if the receiver of a flow, which fate() has let pass, was out of reach at some time while the flow left.
  virtual bool interrupts(const Signal& sent, AgentId to, TimeWindow leaving) = 0;

  virtual std::shared_ptr<const MovementLog> log() const = 0;
};

/// Null if no agent has a position.
std::unique_ptr<Mobility> make_mobility(const Scenario& scenario);

}  // namespace conclave
