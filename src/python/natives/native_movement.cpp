// Functions of `_conclave` for positions.

#include <optional>
#include <string>
#include <vector>

#include "core/movement.hpp"
#include "python/context.hpp"
#include "python/cpython/native.hpp"

namespace conclave::python {

namespace {

Point2 point_from_python(Py object) {
  const auto coordinates = as<std::vector<double>>(object);
  if (coordinates.size() != 2) throw WrongType("expected 2 coordinates, found " + std::to_string(coordinates.size()));
  return {coordinates[0], coordinates[1]};
}

const bool registered =
    add_native<0>("position",
                  [](Arguments) {
                    const Point2 place = position_of(*current_step().view);
                    return std::vector{place.x, place.y};
                  }) &&
    add_native<2>("move_to",
                  [](Arguments given) {
                    const Context& step = current_step();
                    return move_to(*step.view, point_from_python(given[0]), *step.out,
                                   as<std::optional<double>>(given[1]));
                  }) &&
    add_native<3>("mark_task", [](Arguments given) {
      const Context& step = current_step();
      mark_task(*step.view, as<std::string>(given[0]), point_from_python(given[1]), as<bool>(given[2]), *step.out);
    });

}  // namespace

}  // namespace conclave::python
