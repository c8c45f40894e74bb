// A multicast that includes its sender, with and without a layer of total order.

#include "protocols/delivery/multicaster.hpp"

#include <doctest/doctest.h>

#include <variant>

#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/roster.hpp"
#include "protocols/delivery/total/own_copies.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

class StackWithSequencer final : public NetworkEstimate {
 public:
  const Value* options(std::string_view, std::string_view component) const override {
    return component == "sequencer" ? &options_ : nullptr;
  }

 private:
  const Value options_ = Value::map();
};

TEST_CASE("multicaster: without a total order, a listed sender gets its copy at once") {
  Outbox out;
  Multicaster().send(agent(1), {agent(0), agent(1)}, share(DeliveryQuery{}), out);
  REQUIRE(out.effects().size() == 2);
  CHECK(std::get<Send>(out.effects()[0]).to.only() == agent(1));

  AnnouncedCopies copies;
  for (const Effect& effect : out.effects()) CHECK(!copies.take(agent(1), effect));
}

TEST_CASE("multicaster: a layer of total order takes the sender's copy, and pairs it with the multicast") {
  Roster roster;
  roster.add("member", 3, "traffic");
  const StackWithSequencer estimate;
  const Multicaster multicaster(
      Deployment{.roster = roster, .group = roster.groups().front(), .self = agent(1), .estimate = estimate});

  Outbox out;
  const RecordPtr body = share(DeliveryQuery{});
  multicaster.send(agent(1), {agent(0), agent(1), agent(2)}, body, out);
  REQUIRE(out.effects().size() == 3);

  AnnouncedCopies copies;
  CHECK(copies.take(agent(1), out.effects()[0]));
  CHECK(copies.take(agent(1), out.effects()[1]));
  CHECK(!copies.take(agent(1), out.effects()[2]));

  SUBCASE("the multicast passes") {
    CHECK(copies.pair_with_message().get() == body.get());
    CHECK(copies.take_unpaired().empty());
  }
  SUBCASE("an inner layer has dropped it") {
    CHECK(copies.take_unpaired().size() == 1);
    CHECK(copies.pair_with_message().get() == nullptr);
  }
}

}  // namespace
}  // namespace conclave
