#include <doctest/doctest.h>

#include "core/faults/moment.hpp"
#include "simulator/scenario/document/yaml.hpp"

using namespace conclave;

namespace {

Moment moment(const std::string& text) {
  Diagnostics diagnostics;
  Moment read;
  Moment::params().read(*parse_yaml(text, diagnostics), &read, diagnostics);
  REQUIRE(diagnostics.count() == 0);
  return read;
}

}  // namespace

TEST_CASE("a moment covers messages that say all that it asks for") {
  const Meaning prepare{MessageRole::vote, "prepare", 2, 7};
  CHECK(moment("{}").covers(prepare));
  CHECK(moment("{ role: vote, phase: prepare, view: 2, slot: 7 }").covers(prepare));
  CHECK_FALSE(moment("{ view: 2, phase: commit }").covers(prepare));
  CHECK_FALSE(moment("{ role: proposal }").covers(prepare));
  CHECK(moment("{ phase: pre_prepare }").covers({MessageRole::proposal, "pre-prepare"}));
}

TEST_CASE("a message that says nothing of a view is in none") {
  CHECK_FALSE(moment("{ view: 0.. }").covers({MessageRole::request}));
  CHECK_FALSE(moment("{ slot: 0.. }").covers({MessageRole::view_change, "view-change", 3}));
}

TEST_CASE("numbers are one, a range, an open range or a list of these") {
  const NumberRanges numbers = *moment("{ view: [1, 3..5, 9..] }").view;
  for (const std::uint64_t inside : {1, 3, 5, 9, 1'000'000}) CHECK(numbers.contains(inside));
  for (const std::uint64_t outside : {0, 2, 6, 8}) CHECK_FALSE(numbers.contains(outside));
  Diagnostics diagnostics;
  for (const char* wrong : {"5..3", "-1", "x", "[]", "{}", "1..2..3", ".."}) {
    CAPTURE(wrong);
    CHECK_FALSE(ParamType<NumberRanges>::read(*parse_yaml(wrong, diagnostics), diagnostics));
  }
}

TEST_CASE("two moments overlap unless no message can be of both") {
  CHECK(moment("{ view: 2 }").overlaps(moment("{ slot: 3 }")));
  CHECK(moment("{ view: 2..4 }").overlaps(moment("{ view: 4.. }")));
  CHECK_FALSE(moment("{ view: 2..4 }").overlaps(moment("{ view: 5.. }")));
  CHECK_FALSE(moment("{ phase: prevote }").overlaps(moment("{ phase: precommit }")));
}
