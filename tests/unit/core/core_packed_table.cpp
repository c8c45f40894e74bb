// Packed tables and number sets against the standard containers.

#include <doctest/doctest.h>

#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <vector>

#include "core/containers/packed_table.hpp"
#include "core/random.hpp"
#include "observe/delivery/copy_book.hpp"
#include "observers/ledgers/number_set.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {
namespace {

using PackedTestRow = std::array<std::uint64_t, 5>;

/// Columns that are constant, rising, falling, of any width, and at the ends of the range.
PackedTestRow packed_test_row(std::uint64_t key, const Stream& words) {
  return {7, key * 1'000'003 + words.at(0) % 50, 0 - key, words.at(1) >> (key / 64 % 64),
          words.at(2) % 3 == 0 ? 0 : (std::uint64_t{1} << 63) - words.at(3) % 2};
}

}  // namespace

TEST_CASE("a packed table returns what was stored, for dense and sparse keys and late changes") {
  for (const std::uint64_t stride : {std::uint64_t{1}, std::uint64_t{37}, std::uint64_t{0x9e3779b97f4a7c15}}) {
    CAPTURE(stride);
    PackedTable<PackedTestRow> table;
    std::map<std::uint64_t, PackedTestRow> expected;
    std::size_t wrong = 0;
    for (std::uint64_t step = 0; step < 6000; step++) {
      const Stream words = Stream(stride, "rows").child(step);
      const std::uint64_t key = (words.at(4) % 8 == 0 ? words.at(5) % (step + 1) : step) * stride;
      const PackedTestRow row = packed_test_row(key, words);
      wrong += table.insert(key, row).second != expected.emplace(key, row).second;
      const std::uint64_t old = words.at(6) % (step + 1) * stride;
      wrong += table.get(old) != (expected.contains(old) ? std::optional(expected[old]) : std::nullopt);
      if (step % 100 == 0 && expected.contains(old)) (*table.find(old))[0] = expected[old][0] = step;
      if (step == 3000) table.pack();
    }
    CHECK(wrong == 0);
    CHECK(table.size() == expected.size());
    CHECK(table.find(6000 * stride) == nullptr);
    std::vector<std::pair<std::uint64_t, PackedTestRow>> listed;
    table.each([&](std::uint64_t key, const PackedTestRow& row) { listed.emplace_back(key, row); });
    CHECK(listed == decltype(listed)(expected.begin(), expected.end()));
  }
}

TEST_CASE("a packed list keeps changes to its newest and its older rows") {
  PackedList<std::uint64_t> list;
  std::vector<std::uint64_t> expected, listed;
  for (std::uint64_t key = 0; key < 300; key++) {
    CHECK(list.find(key) == nullptr);
    list.push_back(key);
    expected.push_back(key);
    for (const std::uint64_t changed : {key, key / 2}) {
      *list.find(changed) += key;
      expected[changed] += key;
      CHECK(list.get(changed) == expected[changed]);
    }
  }
  list.each([&](std::uint64_t key, std::uint64_t row) {
    CHECK(key == listed.size());
    listed.push_back(row);
  });
  CHECK(listed == expected);
}

TEST_CASE("a packed table takes few bits for regular rows, also while they are changed soon after their insertion") {
  constexpr std::uint64_t kRows = 64'000;
  PackedTable<std::array<std::uint64_t, 4>> table;
  for (std::uint64_t i = 0; i < kRows; i++) {
    table.push_back({i, 5'000'000'000 + 1'000'000 * i, 3, 0});
    if (i >= 100) (*table.find(i - 100))[3] = i * i % 251;
  }
  CHECK(table.stored_bytes() < 3 * kRows);
  CHECK(table.partition_point(0, kRows, [](const auto& row) { return row[0] < 12'345; }) == 12'345);
}

TEST_CASE("the percentiles of many packed latencies are those of a vector") {
  const Roster roster;
  const FaultTimeline faults(roster);
  const Stream words(1, "latencies");
  for (const std::uint64_t spread : {1ULL, 3ULL, 4096ULL, 1ULL << 50}) {
    CAPTURE(spread);
    std::vector<Duration> latencies(70'000 + spread % 2);
    for (std::size_t i = 0; i < latencies.size(); i++) latencies[i] = Duration(1000 + words.at(i) % spread);
    const WorkAccount account({}, faults, [&](Time, const WorkAccount::Visit& visit) {
      for (const Duration latency : latencies) visit({.ended = Time(latency), .state = WorkState::completed});
    });
    CHECK(account.latency(kNever).value() == DurationSummary(latencies).value());
  }
}

TEST_CASE("a number set holds what a set holds") {
  NumberSet numbers;
  std::set<std::uint64_t> expected;
  const Stream words(1, "numbers");
  std::size_t wrong = 0;
  for (std::uint64_t step = 0; step < 2000; step++) {
    const std::uint64_t number = words.at(2 * step) % 400 - 200, asked = words.at(2 * step + 1) % 420 - 210;
    wrong += numbers.insert(number) != expected.insert(number).second;
    wrong += numbers.contains(asked) != expected.contains(asked);
  }
  CHECK(wrong == 0);
}

}  // namespace conclave
