#include <doctest/doctest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/dispatch_to.hpp"

namespace conclave {

namespace {

struct DispatchedCount : RecordOf<DispatchedCount> {
  static constexpr std::string_view kName = "test_dispatched_count";
  std::uint64_t count = 0;
  static void fields(auto& self, auto& field) { field("count", self.count); }
};

struct DispatchedText : RecordOf<DispatchedText> {
  static constexpr std::string_view kName = "test_dispatched_text";
  std::string text;
  static void fields(auto& self, auto& field) { field("text", self.text); }
};

TEST_CASE("dispatch_to calls only the handler of the record's kind") {
  std::string calls;
  const auto handle = [&calls](const Record& record) {
    return dispatch_to(
        record, [&calls](const DispatchedCount& counted) { calls += std::to_string(counted.count) + ";"; },
        [&calls](const DispatchedText& written) { calls += written.text + ";"; });
  };

  CHECK(handle(DispatchedText{.text = "last"}));
  CHECK(calls == "last;");

  CHECK(handle(DispatchedCount{.count = 7}));
  CHECK(calls == "last;7;");
}

TEST_CASE("dispatch_to returns false for a kind without a handler") {
  bool called = false;
  CHECK_FALSE(dispatch_to(DispatchedText(), [&called](const DispatchedCount&) { called = true; }));
  CHECK_FALSE(called);
}

TEST_CASE("dispatch_to gives the handler the record itself") {
  const DispatchedCount record{.count = 3};
  const DispatchedCount* seen = nullptr;
  CHECK(dispatch_to(record, [&seen](const DispatchedCount& counted) { seen = &counted; }));
  CHECK(seen == &record);
}

TEST_CASE("dispatch_to ignores the result of a handler") {
  CHECK(dispatch_to(DispatchedCount(), [](const DispatchedCount&) { return false; }));
}

TEST_CASE("dispatch_to accepts a handler that cannot be copied") {
  std::uint64_t sum = 0;
  auto add = [&sum, owned = std::make_unique<std::uint64_t>(40)](const DispatchedCount& counted) {
    sum = *owned + counted.count;
  };

  CHECK(dispatch_to(DispatchedCount{.count = 2}, std::move(add)));
  CHECK(sum == 42);
}

}  // namespace

}  // namespace conclave
