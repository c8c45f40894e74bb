#include "protocols/consensus/reconnection_watch.hpp"

#include <doctest/doctest.h>

#include <variant>
#include <vector>

#include "core/verifying_absorber.hpp"
#include "simulator/engine/agents/reconnection_notifier.hpp"

namespace conclave {

namespace {

class ListeningReplica final : public Protocol, public VerifyingAbsorber, public ReconnectionListener {
 public:
  explicit ListeningReplica(std::vector<Time>& told) : told_(told) {}

  void step(const View&, const Input& input, Outbox&) override { CHECK(!std::holds_alternative<TimerFired>(input)); }
  void on_reconnected(const View& view, Outbox&) override { told_.push_back(view.now); }
  std::uint32_t tally_of(const Message&) const override { return 0; }
  std::size_t absorb(std::span<const Ballot> run) override { return run.size(); }
  std::uint32_t verifications(std::uint32_t tally) const override { return tally + 1; }

 private:
  std::vector<Time>& told_;
};

}  // namespace

TEST_CASE("after a reconnection, a replica asks once when it has come to rest") {
  Outbox out;
  ReconnectionWatch watch({.name = 1});
  watch.on_reconnected(7, out);
  CHECK(!watch.on_timer(8, true, out));
  CHECK(!watch.on_timer(8, false, out));
  CHECK(watch.on_timer(8, true, out));

  CHECK(out.effects().size() == 3);
  for (const Effect& effect : out.effects()) CHECK((std::get<SetTimer>(effect).after == ReconnectionWatch::kRest));
}

TEST_CASE("a replica learns of a reconnection only when it happens, and still absorbs votes") {
  using namespace std::chrono_literals;
  Roster roster;
  roster.add("replica", 4, "pbft");
  Random random(Stream(1, "test"));
  KeyRing keys(SignatureScheme::modelled, 1, 4);
  Crypto crypto(keys, AgentId{0}, {});
  const auto at = [&](Duration now) { return View{AgentId{0}, Time(now), {AgentId{0}, 4}, roster, random, crypto}; };

  std::vector<Time> told;
  const auto replica = with_reconnections(std::make_unique<ListeningReplica>(told), {Time(1s), Time(5s), Time(9s)});
  Outbox out;
  const auto last_timer = [&] { return std::get<SetTimer>(out.effects().back()); };
  replica->step(at(2s), Start{}, out);
  CHECK((last_timer().after == 3s));

  replica->step(at(4s), TimerFired{last_timer().key}, out);  // The timer is early.
  CHECK((last_timer().after == 1s));
  replica->step(at(5s), TimerFired{last_timer().key}, out);
  CHECK((last_timer().after == 4s));
  CHECK((told == std::vector{Time(5s)}));

  auto& absorber = dynamic_cast<VerifyingAbsorber&>(*replica);
  CHECK(absorber.absorb(std::vector<Ballot>(2)) == 2);
  CHECK(absorber.verifications(3) == 4);
}

}  // namespace conclave
