// A rehearsal is what the run will be, event by event, and can be had again and again: what a search finds in it can
// be run.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "unit/runs/stage.hpp"

using namespace conclave;
using namespace conclave::stage;

namespace {

void chatter(const View& view, const Input& input, Outbox& out) {
  constexpr std::uint64_t kDrawsMax = 100;  // so that the chatter dies down
  if (view.random.drawn() > kDrawsMax) return;
  const auto size = static_cast<std::uint32_t>(20 + view.random.below(4) * 3000);
  if (std::holds_alternative<Start>(input)) return out.broadcast(view.peers, parcel(size));
  if (view.random.below(3) == 0) out.set_timer({.name = 1}, Duration(view.random.below(5'000'000)));
  out.send(view.peers[view.random.below(view.peers.count)], parcel(size, index(view.self)));
  if (view.random.below(4) == 0) out.emit(Parcel{.label = size});
}

std::string text(const std::vector<Event>& events) {
  std::string all;
  for (const Event& event : events)
    all += fmt::format("{} {} {} {}\n", event.time.time_since_epoch().count(), index(event.agent),
                       static_cast<int>(event.kind), event.number);
  return all;
}

}  // namespace

TEST_CASE("a rehearsal is what the run will be, as often as one likes") {
  for (const std::string faults :
       {"", "faults: [{ link: loss, probability: 20% }, { link: jitter, mean: 2ms }]",
        "faults: [{ link: partition, between: [\"actor[0..1]\", \"actor[2..5]\"] }]\nheal_at: 3ms",
        "outages: [{ host: host-1, at: 2ms, until: 4ms }]"}) {
    CAPTURE(faults);
    const std::string yaml =
        "platform: { star: { hosts: 6, latency: 500us, bandwidth: 10Mbps } }\n"
        "agents: [{ group: actor, count: 6, stack: [test_actor], handling: 20us }]\n" +
        faults + "\n";
    const std::string plays = in_child([&] {
      std::string all;
      for (const std::vector<Event>& events : rehearse_twice_and_play(yaml, chatter)) all += text(events) + "|";
      return all;
    });
    const std::size_t first = plays.find('|'), second = plays.find('|', first + 1);
    CHECK(first > 1000);
    CHECK(plays.substr(0, first) == plays.substr(first + 1, second - first - 1));
    CHECK(plays.substr(0, first) == plays.substr(second + 1, plays.size() - second - 2));
  }
}
