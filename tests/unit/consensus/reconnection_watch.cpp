#include "protocols/consensus/reconnection_watch.hpp"

#include <doctest/doctest.h>

#include <variant>

namespace conclave {

TEST_CASE("after a reconnection, a replica asks once when it has come to rest") {
  using namespace std::chrono_literals;
  Roster roster;
  roster.add("replica", 4, "pbft");
  Random random(Stream(1, "test"));
  KeyRing keys(SignatureScheme::modelled, 1, 4);
  Crypto crypto(keys, AgentId{0}, {});
  const auto at = [&](Duration now) { return View{AgentId{0}, Time(now), {AgentId{0}, 4}, roster, random, crypto}; };

  Outbox out;
  const auto last_timer = [&] { return std::get<SetTimer>(out.effects().back()).after; };
  ReconnectionWatch watch({.name = 1});
  watch.set_times({Time(1s), Time(5s), Time(9s)});
  watch.await_next(at(2s), out);
  CHECK((last_timer() == 3s));

  CHECK(!watch.on_timer(at(4s), 7, true, out));  // The timer is early.
  CHECK((last_timer() == 1s));
  CHECK(!watch.on_timer(at(5s), 7, true, out));
  CHECK(!watch.on_timer(at(5250ms), 8, true, out));
  CHECK(!watch.on_timer(at(5500ms), 8, false, out));
  CHECK((last_timer() == ReconnectionWatch::kRest));
  CHECK(watch.on_timer(at(5750ms), 8, true, out));
  CHECK((last_timer() == 3250ms));
}

}  // namespace conclave
