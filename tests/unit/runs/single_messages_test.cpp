// Each copy of a message finds what it was sent with, and a body goes when its last copy has arrived.

#include "simulator/engine/windowed/single_messages.hpp"

#include <doctest/doctest.h>

#include <set>
#include <vector>

#include "core/faults/raw_bytes.hpp"
#include "core/random.hpp"

using namespace conclave;

TEST_CASE("copies share what they carry, however many they are and in whatever order they arrive") {
  struct Copy {
    std::uint32_t slot;
    std::uint64_t body;
    Time departed;
  };
  constexpr std::uint64_t kLarge = std::uint64_t{1} << 40;
  Random random(Stream(1, "messages"));
  const std::vector<RecordPtr> bodies{share(RawBytes{}), share(RawBytes{})};
  SingleMessages messages;
  std::vector<Copy> under_way;
  const auto arrive = [&](std::size_t count) {
    for (; count > 0; count--) {
      std::swap(under_way[random.below(under_way.size())], under_way.back());
      const Copy copy = under_way.back();
      under_way.pop_back();
      const SingleMessage& message = messages[copy.slot];
      REQUIRE((message.body == bodies[copy.body] && message.departed == copy.departed &&
               message.bytes == kLarge + copy.body));
      messages.arrived(copy.slot);
      messages.shrink();
    }
  };
  for (const int steps : {1, 3, 20'000, 50}) {
    for (int step = 0; step < steps; step++) {
      const std::uint64_t body = random.below(2), copies = 1 + random.below(step % 40 == 0 ? 700 : 3);
      const Time departed(Duration(random.below(2)));
      std::set<std::uint32_t> slots;
      for (std::uint64_t i = 0; i < copies; i++) {
        under_way.push_back({messages.add(bodies[body], departed, kLarge + body), body, departed});
        slots.insert(under_way.back().slot);
      }
      REQUIRE(slots.size() <= 2 + copies / SingleMessage::kCopiesMost);
      arrive(random.below(copies + 1));
    }
    arrive(under_way.size());
    for (const RecordPtr& body : bodies) CHECK(body.use_count() == 1);
  }
}
