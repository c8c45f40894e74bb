// The parts by which a layer of total order gives an author its own copy, and passes messages to other groups on.

#include <doctest/doctest.h>

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/delivery/total/order_intake.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

using CopyNumbers = std::vector<std::int64_t>;

RecordPtr numbered_copy(std::uint64_t number) {
  return share(DeliveryQuery{.token = number});
}

/// Returns the number of each ready copy, and the negated number for a notice about it.
CopyNumbers take_ready_copies(OwnCopies& copies) {
  CopyNumbers numbers;
  while (const RecordPtr message = copies.next()) {
    const auto* notice = message->as<DeliveryNotice>();
    const auto number = static_cast<std::int64_t>((notice ? notice->body : message)->as<DeliveryQuery>()->token);
    numbers.push_back(notice ? -number : number);
  }
  return numbers;
}

OwnCopies three_own_copies() {
  OwnCopies copies(agent(1));
  for (std::uint64_t number = 1; number <= 3; number++) copies.keep({number, 0}, numbered_copy(number));
  return copies;
}

TEST_CASE("an own copy is released at its place, and behind earlier ones only on request") {
  OwnCopies copies = three_own_copies();
  CHECK(take_ready_copies(copies).empty());

  copies.place({3, 0}, numbered_copy(99), false);
  copies.place({2, 0}, numbered_copy(99), true);
  CHECK(take_ready_copies(copies) == CopyNumbers{3});
  copies.place({1, 0}, numbered_copy(99), true);
  CHECK(take_ready_copies(copies) == CopyNumbers{1, 2});
}

TEST_CASE("an own copy that is given up is reported once, blocks no other, and can still arrive") {
  OwnCopies copies = three_own_copies();
  copies.place({2, 0}, numbered_copy(99), true);
  copies.give_up_before(3);
  copies.give_up({1, 0}, "expired", 1);
  CHECK(take_ready_copies(copies) == CopyNumbers{-1, 2});

  copies.place({1, 0}, numbered_copy(99), true);
  CHECK(take_ready_copies(copies) == CopyNumbers{1});
}

TEST_CASE("own copies stop waiting for each other when the sequencer has lost its state") {
  OwnCopies copies = three_own_copies();
  copies.place({2, 0}, numbered_copy(99), true);
  copies.stop_waiting();
  copies.place({3, 0}, numbered_copy(99), true);
  CHECK(take_ready_copies(copies) == CopyNumbers{2, 3});
}

TEST_CASE("the own copy of an earlier incarnation is the ordered message, unless that is an inner layer's envelope") {
  OwnCopies copies(agent(1));
  copies.place({7, 0}, numbered_copy(7), false);
  copies.place({8, 0}, share(SequencedEnvelope{.body = numbered_copy(8)}), false);
  CHECK(take_ready_copies(copies) == CopyNumbers{7});
}

TEST_CASE("an order's intake pairs an own copy with its multicast, and sends the copies for other groups") {
  const RecordPtr body = numbered_copy(1);
  Outbox wanted, out;
  announce_own_copy(agent(1), body, wanted);
  wanted.multicast({agent(0), agent(1), agent(5)}, body);
  announce_own_copy(agent(1), body, wanted);

  OrderIntake intake(agent(1), {agent(0), 3});
  std::vector<OrderIntake::Submission> submitted;
  for (const Effect& effect : wanted.effects())
    if (const auto submission = intake.admit(effect, out)) submitted.push_back(*submission);

  REQUIRE(submitted.size() == 1);
  CHECK(submitted[0].to.list == std::vector{agent(0), agent(1)});
  CHECK(submitted[0].to.includes_author());
  REQUIRE(out.effects().size() == 1);
  CHECK(*std::get<Send>(out.effects()[0]).to.as_list() == std::vector{agent(5)});
  CHECK(intake.take_unpaired().size() == 1);
}

}  // namespace
}  // namespace conclave
