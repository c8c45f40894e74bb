// An event is unpacked as it was added, in whichever form it is stored.

#include <doctest/doctest.h>

#include <tuple>
#include <vector>

#include "simulator/trace/packed_events.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

auto fields_of_packed(const Event& event) {
  return std::tuple(event.time, event.agent, event.number, event.kind, event.peer, event.message, event.amount,
                    event.held_back, event.copy, std::vector(event.faults.begin(), event.faults.end()));
}

Event lost_to(const std::vector<std::size_t>& faults, Duration held_back, DropReason reason = DropReason::loss) {
  Event event{.time = Time(3s), .agent = agent(4), .number = 9, .kind = EventKind::dropped, .peer = agent(2)};
  event.message = 77;
  event.amount = static_cast<std::uint64_t>(reason);
  event.held_back = held_back;
  for (const std::size_t fault : faults) event.faults.add(fault);
  return event;
}

}  // namespace

TEST_CASE("lost messages keep their faults and their delay, and pass none of them on to the next event") {
  Event duplicate = lost_to({1}, 0s);
  duplicate.copy = 1;
  const std::vector events{lost_to({3}, 2ms),
                           lost_to({}, 0s),
                           lost_to({0}, 0s, DropReason::partition),
                           lost_to({3}, 5s),
                           lost_to({1, 2}, 1ms),
                           lost_to({60'000}, 1ms),
                           lost_to({12}, 1ns),
                           duplicate};
  PackedEvents added;
  PackedEvents moved;
  for (const Event& event : events) added.add(Event(event));
  for (std::size_t place = 0; place < events.size(); place++) added.move(place, moved);

  Event shortened;
  for (std::size_t place = 0; place < events.size(); place++) {
    CAPTURE(place);
    CHECK((fields_of_packed(moved.unpack(place, shortened)) == fields_of_packed(events[place])));
  }
}

}  // namespace conclave
