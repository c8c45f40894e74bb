// Messages that must be agreed on: what replicas have agreed on arrives as it was, and nothing else does.

#include <doctest/doctest.h>

#include <functional>
#include <string>
#include <vector>

#include "protocols/consensus/client_messages.hpp"
#include "unit/lab/consensus_protocols.hpp"
#include "unit/lab/rehearsal.hpp"
#include "words/auction/events.hpp"
#include "words/consensus/commitment.hpp"

namespace conclave {
namespace {

using lab::Rehearsal;

constexpr const char* kLayer = "committed{messages=[award], consensus_client={replicas=board, ask=all}}, ";

/// An auctioneer and three bidders; awards need the board.
AgentRange cast(Rehearsal& rehearsal, const std::string& board, const std::string& sellers_layer = kLayer) {
  rehearsal.add("board", 4, board);
  const AgentRange seller = rehearsal.add("auctioneer", 1, sellers_layer + "auctioneer");
  rehearsal.add("bidder", 3, kLayer + std::string("bidder{capacity=100}"));
  return seller;
}

void hold_auctions(Rehearsal& rehearsal, AgentId seller) {
  rehearsal.start();
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(1));  // Raft has a leader by then
  for (int i = 0; i < 5; i++) rehearsal.request(seller);
  rehearsal.run_until(kStartOfRun + std::chrono::seconds(30));
}

/// Of tasks that were done.
std::size_t done(const Rehearsal& rehearsal) {
  std::size_t count = 0;
  for (const Event& event : rehearsal.emitted<TaskClosed>()) count += event.record->as<TaskClosed>()->done;
  return count;
}

}  // namespace

TEST_CASE("committed: awards that a board has agreed on are let in, whichever protocol it runs") {
  for (const std::string& board : lab::consensus_protocols()) {
    CAPTURE(board);
    Rehearsal rehearsal;
    const AgentRange seller = cast(rehearsal, board);
    hold_auctions(rehearsal, seller[0]);
    CHECK(done(rehearsal) == 5);
    CHECK(rehearsal.emitted<MessageAdmitted>().size() == rehearsal.emitted<MessageCommitted>().size());
    CHECK(rehearsal.emitted<MessageRefused>().empty());
    const Verdict verdict = rehearsal.verdict("commitment");
    CHECK_MESSAGE(verdict.holds, verdict.detail);
  }
}

TEST_CASE("committed: an award that was changed after the vote makes no contract") {
  Rehearsal rehearsal;
  const AgentRange seller = cast(rehearsal, "pbft");
  rehearsal.misbehave(seller[0], "renege{fields=[payment]}");
  hold_auctions(rehearsal, seller[0]);
  CHECK(rehearsal.emitted<MessageCommitted>().size() >= 5);
  CHECK(rehearsal.emitted<MessageRefused>().size() == rehearsal.emitted<MessageCommitted>().size());
  CHECK(rehearsal.emitted<TaskHeld>().empty());
  CHECK(done(rehearsal) == 0);
}

TEST_CASE("committed: an award that nobody has voted on makes no contract") {
  Rehearsal rehearsal;
  const AgentRange seller = cast(rehearsal, "pbft", "");
  hold_auctions(rehearsal, seller[0]);
  CHECK(rehearsal.emitted<MessageRefused>().size() >= 5);
  CHECK(rehearsal.emitted<TaskHeld>().empty());
  CHECK_FALSE(rehearsal.verdict("commitment").holds);
}

namespace {

struct CommittedNote : RecordOf<CommittedNote> {
  static constexpr std::string_view kName = "committed_note";
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) { field("number", self.number); }
};

/// Counts what gets through to the inside.
class Inside final : public Protocol {
 public:
  explicit Inside(std::size_t& heard) : heard_(heard) {}
  void step(const View&, const Input& input, Outbox&) override { heard_ += std::holds_alternative<Message>(input); }

 private:
  std::size_t& heard_;
};

/// An agent with the layer, agents that write to it, and a board whose members a test can have sign anything.
class Receiver {
 public:
  static constexpr AgentId kSender{4}, kSelf{5};

  Receiver() {
    roster_.add("board", 4, "pbft");
    roster_.add("others", 2, "test");
    Diagnostics diagnostics;
    const Value options =
        lab::parse_component("committed{messages=[committed_note], consensus_client={replicas=board}}").options;
    const auto chosen = LayerCatalog::configure("committed", options, diagnostics);
    REQUIRE(diagnostics.empty());
    layer_ = chosen.make({roster_, roster_.groups()[1], kSelf});
    layer_->wrap([this](std::uint64_t) { return std::make_unique<Inside>(heard_); }, 1);
  }

  AddressedMessage note(AgentId to = kSelf) const {
    AddressedMessage message;
    message.to = Addressees::of(Recipients::one(to));
    CommittedNote body;
    body.number = 7;
    message.body = share(std::move(body));
    return message;
  }
  RecordPtr answer(std::uint32_t replica, const Digest& subject, AgentId client = kSender) const {
    return Crypto(keys_, AgentId{replica}, {}).sign(ClientReply{.number = 1, .client = client, .subject = subject});
  }
  /// Whether the inside hears of it.
  bool lets_in(AddressedMessage message, std::vector<RecordPtr> answers) {
    CommittedMessage committed;
    committed.message = share(std::move(message));
    committed.answers = std::move(answers);
    const RecordPtr body = share(std::move(committed));
    const std::size_t before = heard_;
    Outbox out;
    layer_->step({kSelf, kStartOfRun, roster_.groups()[1].agents, roster_, random_, crypto_}, Message{kSender, body},
                 out);
    return heard_ > before;
  }

 private:
  Roster roster_;
  KeyRing keys_{SignatureScheme::modelled, 1, 6};
  Random random_{Stream(1, "agent")};
  Crypto crypto_{keys_, kSelf, {}};
  std::size_t heard_ = 0;
  std::unique_ptr<Layer> layer_;
};

}  // namespace

TEST_CASE("committed: f + 1 replicas must have signed these words, for this sender and this receiver") {
  Receiver receiver;
  const AddressedMessage note = receiver.note();
  const Digest words = note.digest();
  const auto answer = [&](std::uint32_t replica) { return receiver.answer(replica, words); };
  CHECK(receiver.lets_in(note, {answer(0), answer(3)}));
  CHECK(receiver.lets_in(note, {answer(2), nullptr, answer(2), answer(1)}));

  CHECK_FALSE(receiver.lets_in(note, {}));
  CHECK_FALSE(receiver.lets_in(note, {answer(0)}));
  CHECK_FALSE(receiver.lets_in(note, {answer(0), answer(0)}));
  CHECK_FALSE(receiver.lets_in(note, {answer(0), receiver.answer(1, Digest::of("other words"))}));
  CHECK_FALSE(receiver.lets_in(note, {answer(0), receiver.answer(1, words, Receiver::kSelf)}));
  CHECK_FALSE(receiver.lets_in(note, {answer(0), answer(4)}));  // no replica
  ClientReply forged = *answer(1)->as<ClientReply>();
  forged.signature.bytes[0] ^= 1;
  CHECK_FALSE(receiver.lets_in(note, {answer(0), share(std::move(forged))}));
  const AddressedMessage for_another = receiver.note(Receiver::kSender);
  const Digest others = for_another.digest();
  CHECK_FALSE(receiver.lets_in(for_another, {receiver.answer(0, others), receiver.answer(1, others)}));
}

}  // namespace conclave
