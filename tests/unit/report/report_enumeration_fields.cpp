// The description of a user's record names the values of its enumerations.

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "core/choices.hpp"
#include "tools/report/record_fields.hpp"

namespace conclave {

enum class TestLamp : std::uint8_t { off, dim, bright };
template <>
struct Choices<TestLamp> {
  static constexpr std::pair<TestLamp, std::string_view> kNames[] = {
      {TestLamp::bright, "bright"}, {TestLamp::bright, "on"}, {TestLamp::dim, "dim"}};
  static constexpr std::pair<TestLamp, std::string_view> kNamesWithoutOption[] = {{TestLamp::off, "off"}};
};

enum class TestStatusCode : std::uint32_t { found = 200, missing = 404 };
template <>
struct Choices<TestStatusCode> {
  static constexpr std::pair<TestStatusCode, std::string_view> kNames[] = {{TestStatusCode::found, "found"},
                                                                           {TestStatusCode::missing, "missing"}};
};

namespace {

struct LampAnswer : RecordOf<LampAnswer> {
  static constexpr std::string_view kName = "test_lamp_answer";
  TestLamp lamp{};
  TestStatusCode code{};
  static void fields(auto& self, auto& field) {
    field("lamp", self.lamp);
    field("code", self.code);
  }
};

}  // namespace

TEST_CASE("enumeration fields: each value has its first name, in the order of the numbers") {
  CHECK(record_fields_text(*LampAnswer().type) ==
        "  lamp  enumeration: 0 off, 1 dim, 2 bright\n"
        "  code  enumeration: 200 found, 404 missing\n");
  CHECK(enumerator_name(TestLamp::bright) == "bright");
  CHECK(enumerator_name(static_cast<TestLamp>(9), "unknown") == "unknown");
}

TEST_CASE("enumeration fields: the page gets names only if it can find them by position") {
  CHECK(record_field_formats(*LampAnswer().type).dump() == R"({"lamp":["off","dim","bright"],"code":null})");
}

}  // namespace conclave
