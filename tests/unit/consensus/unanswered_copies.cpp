// The copies of bundles that a member of a mempool has not answered.

#include "protocols/consensus/client/unanswered_copies.hpp"

#include <doctest/doctest.h>

#include <chrono>

namespace conclave {
namespace {

constexpr Duration kCopyRetry = std::chrono::seconds(10), kCopyProbeWait = std::chrono::seconds(20);

Time copy_time(int second) {
  return Time(std::chrono::seconds(second));
}

/// Bundle k was sent at k seconds.
UnansweredCopies three_unanswered_copies() {
  UnansweredCopies copies;
  for (const int bundle : {1, 2, 3}) copies.add(static_cast<std::uint64_t>(bundle), copy_time(bundle));
  return copies;
}

TEST_CASE("mempool: a copy waits as long as its member answers earlier ones") {
  UnansweredCopies copies = three_unanswered_copies();
  CHECK(copies.due(kCopyRetry, kCopyProbeWait) == copy_time(21));

  copies.note_answer(copy_time(1), copy_time(15));
  copies.drop_oldest();
  CHECK(!copies.is_oldest_lost());
  CHECK(copies.due(kCopyRetry, kCopyProbeWait) == copy_time(35));
  CHECK(copies.latency() == std::chrono::seconds(14));
}

TEST_CASE("mempool: a copy is lost if its member answers a later one") {
  UnansweredCopies copies = three_unanswered_copies();
  copies.note_answer(copy_time(2), copy_time(4));
  CHECK(copies.due(kCopyRetry, kCopyProbeWait) == copy_time(11));

  copies.note_repeated(copy_time(11));
  CHECK(copies.oldest().bundle == 2);
  CHECK(!copies.is_oldest_lost());
  CHECK(copies.probes() == 0);
}

TEST_CASE("mempool: a silent member gets one probe, and only the answer to that shows a loss") {
  UnansweredCopies copies = three_unanswered_copies();
  copies.note_repeated(copy_time(21));
  CHECK(copies.oldest().bundle == 1);
  CHECK(copies.probes() == 1);
  CHECK(copies.due(kCopyRetry, kCopyProbeWait) == copy_time(41));

  copies.note_answer(copy_time(1), copy_time(22));
  copies.drop_oldest();
  CHECK(!copies.is_oldest_lost());
  copies.note_answer(copy_time(21), copy_time(23));
  CHECK(copies.is_oldest_lost());
}

TEST_CASE("mempool: an answer cannot overtake a copy that is sent after it") {
  UnansweredCopies copies;
  copies.note_answer(copy_time(1000), copy_time(1));
  copies.add(1, copy_time(2));
  CHECK(!copies.is_oldest_lost());
}

}  // namespace
}  // namespace conclave
