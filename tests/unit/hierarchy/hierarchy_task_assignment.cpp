#include <doctest/doctest.h>

#include "protocols/hierarchy/team/detail/task_assignment.hpp"

namespace conclave {

using namespace std::chrono_literals;

TEST_CASE("task assignment: a waiting task needs all of its time, and a late one still needs some") {
  const TaskAssignment assignment{.takes = 8s, .due = Time(20s)};
  CHECK(assignment.left(Time(0s)) == 8s);
  CHECK(assignment.left(Time(17s)) == 3s);
  CHECK(assignment.left(Time(60s)) == 1s);
}

}  // namespace conclave
