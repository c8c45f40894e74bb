// How a protocol reads its position and moves (docs/movement.md). Lengths have the scenario's unit.
//
//   out.set_timer({.name = kArrival}, move_to(view, {120, 40}, out));
#pragma once

#include <cmath>
#include <optional>
#include <string>
#include <string_view>

#include "core/protocol.hpp"

namespace conclave {

inline constexpr double kCoordinateMax = 1e12;

struct Point2 {
  double x = 0;
  double y = 0;
  bool operator==(const Point2&) const = default;

  double squared_distance(Point2 to) const { return (x - to.x) * (x - to.x) + (y - to.y) * (y - to.y); }
  double distance(Point2 to) const { return std::sqrt(squared_distance(to)); }
};

/// The position and speed of an agent at the beginning of its step.
class BodyView {
 public:
  Point2 position;
  double speed = 0;  ///< the distance per second; 0 if the agent's protocol cannot move it
};

/// The agent has set out for this place.
struct AgentMoved : RecordOf<AgentMoved> {
  static constexpr std::string_view kName = "agent_moved";
  double x = 0;
  double y = 0;
  double speed = 0;
  static void fields(auto& self, auto& field) {
    field("x", self.x);
    field("y", self.y);
    field("speed", self.speed);
  }
};

// The two requests reach the engine in a WorkControl, so they are not events.

struct MoveRequest : RecordOf<MoveRequest> {
  static constexpr std::string_view kName = "move_request";
  Point2 to;
  std::optional<double> speed{};  ///< without a value, the agent moves at its group's speed
  bool appended = false;          ///< the move follows the current leg, instead of replacing it
  static void fields(auto&, auto&) {}
};

struct MarkRequest : RecordOf<MarkRequest> {
  static constexpr std::string_view kName = "mark_request";
  std::string name;
  Point2 place;
  bool done = false;
  static void fields(auto&, auto&) {}
};

/// Returns the time for this distance. It is rounded up, so that no agent exceeds its speed.
Duration travel_time(Point2 from, Point2 to, double speed);

// The following functions throw UserError if the agent has no position, or if it cannot do what is asked.

Point2 position_of(const View& view);
/// Replaces the current leg, emits AgentMoved, and returns the true time until the arrival.
Duration move_to(const View& view, Point2 to, Outbox& out, std::optional<double> speed = std::nullopt);
/// Moves without an event.
void request_move(const View& view, const MoveRequest& move, Outbox& out);
/// Shows a task on the report's map from now on. Calls with the same name and place mean the same task.
void mark_task(const View& view, std::string name, Point2 place, bool done, Outbox& out);

}  // namespace conclave
