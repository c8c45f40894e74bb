// The sizes by which `handling_per_mb` charges the arriving messages.

#include <doctest/doctest.h>

#include "core/faults/raw_bytes.hpp"
#include "simulator/engine/agents/message_sizes.hpp"

namespace conclave {

TEST_CASE("each message has its own size, also if it shares a slot of the cache") {
  MessageSizes sizes;
  for (int pass = 0; pass < 2; pass++)
    for (std::uint32_t sender = 0; sender < 100; sender++)
      for (const std::uint64_t number : {0U, 1U, 61U, 4096U}) {
        RawBytes body;
        body.filler.bytes = static_cast<std::uint32_t>(10'000 * sender + number);
        REQUIRE(sizes.bytes_of({.from = AgentId{sender}, .number = number, .departed = {}}, body) == body.filler.bytes);
      }
}

TEST_CASE("a transfer has the size of its data until it is handled") {
  const CopyId transfer{.from = AgentId{3}, .number = 7, .departed = {}};
  RawBytes body;
  body.filler.bytes = 40;

  MessageSizes sizes;
  sizes.add_transfer(transfer, 5'000'000);
  CHECK(sizes.bytes_of({.from = AgentId{3}, .number = 8, .departed = {}}, body) == 40);
  CHECK(sizes.bytes_of(transfer, body) == 5'000'000);
  sizes.remove_transfer(transfer);
  CHECK(sizes.bytes_of(transfer, body) == 40);
}

}  // namespace conclave
