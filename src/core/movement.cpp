#include "core/movement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/hosting/work_control.hpp"
#include "core/reporting.hpp"
#include "core/user_error.hpp"

namespace conclave {

namespace {

const BodyView& required_body(const View& view) {
  if (view.body) return *view.body;
  throw UserError(fmt::format("{} has no position: give its group `places`", view.roster.name(view.self)));
}

Point2 checked_point(Point2 point) {
  if (std::abs(point.x) <= kCoordinateMax && std::abs(point.y) <= kCoordinateMax) return point;
  throw UserError(fmt::format("({0}, {1}) is no place: expected coordinates from -{2:g} to {2:g}", point.x, point.y,
                              kCoordinateMax));
}

const bool registered = add_phrases({{AgentMoved::kName, "sets out for ({x}, {y})"}});

}  // namespace

Duration travel_time(Point2 from, Point2 to, double speed) {
  const double time_ns = std::ceil(from.distance(to) / speed * 1e9);
  return Duration(static_cast<std::int64_t>(std::min(time_ns, static_cast<double>(nanoseconds(kFarFuture)))));
}

Point2 position_of(const View& view) {
  return required_body(view).position;
}

Duration move_to(const View& view, Point2 to, Outbox& out, std::optional<double> speed) {
  request_move(view, {.to = to, .speed = speed}, out);
  const double chosen = speed.value_or(view.body->speed);
  out.emit(AgentMoved{.x = to.x, .y = to.y, .speed = chosen});
  return travel_time(view.body->position, to, chosen);
}

void request_move(const View& view, const MoveRequest& move, Outbox& out) {
  const double most = required_body(view).speed, speed = move.speed.value_or(most);
  if (most == 0)
    throw UserError(fmt::format("{} cannot steer: its `places` need a `speed`, and no waypoints or recorded times",
                                view.roster.name(view.self)));
  if (!(speed > 0 && speed <= most))
    throw UserError(fmt::format("the speed is {}: expected more than 0, and at most the group's {}", speed, most));
  checked_point(move.to);

  out.emit(WorkControl{.action = WorkControl::Action::move, .note = share(move)});
}

void mark_task(const View& view, std::string name, Point2 place, bool done, Outbox& out) {
  if (!view.roster.geography()) throw UserError("there is no map, because no group has `places`");
  out.emit(
      WorkControl{.action = WorkControl::Action::move,
                  .note = share(MarkRequest{.name = std::move(name), .place = checked_point(place), .done = done})});
}

}  // namespace conclave
