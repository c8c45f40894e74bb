#include <doctest/doctest.h>

#include <string>

#include "core/codec.hpp"
#include "core/statistics/median.hpp"
#include "core/time.hpp"

namespace conclave {

TEST_CASE("the median of an even number of values lies between the middle two") {
  CHECK(median(std::vector{3.0}) == 3.0);
  CHECK(median(std::vector{9.0, 1.0, 2.0}) == 2.0);
  CHECK(median(std::vector{4.0, 1.0, 9.0, 2.0}) == 3.0);
  CHECK(median(std::vector{Duration(10), Duration(30)}) == Duration(20));
}

TEST_CASE("JSON keeps text as it is, and escapes what is none") {
  const auto json = [](std::string_view text) {
    std::string out;
    codec::append_json_string(out, text);
    return out;
  };
  CHECK(json("Münster 東京 🚀") == "\"Münster 東京 🚀\"");
  CHECK(json("the \"boss\"\\") == R"("the \"boss\"\\")");
  CHECK(json("\xff\xc3") == R"("\u00ff\u00c3")");
  CHECK(json("\n") == R"("\u000a")");
}

}  // namespace conclave
