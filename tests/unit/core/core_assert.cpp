#include <doctest/doctest.h>

#include <stdexcept>
#include <string>

#include "core/assert.hpp"

namespace conclave {

TEST_CASE("assert: a failure names Conclave's bug and the command that reproduces it, in every build") {
  const auto report = [](int count) -> std::string {
    try {
      CONCLAVE_ASSERT(count > 0);
    } catch (const std::logic_error& error) {
      return error.what();
    }
    return {};
  };
  set_reproducing_command("conclave run a.yaml");
  CHECK(report(1).empty());
  CHECK(report(0).starts_with("the assertion `count > 0` failed at core_assert.cpp:"));
  CHECK(report(0).ends_with("This is a bug in Conclave; please report it. To reproduce it: conclave run a.yaml"));
  set_reproducing_command("");
}

}  // namespace conclave
