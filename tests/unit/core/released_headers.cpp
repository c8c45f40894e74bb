// A protocol, a behaviour and a checker as people wrote them against the headers of the first release: they compile as
// they are and work. Nothing here follows what has moved since.

#include "core/auction_events.hpp"
#include "core/auction_messages.hpp"
#include "core/auction_rules.hpp"
#include "core/auction_terms.hpp"
#include "core/behaviour.hpp"
#include "core/best_assignment.hpp"
#include "core/best_bundles.hpp"
#include "core/broadcast_events.hpp"
#include "core/bundle_worth.hpp"
#include "core/catalog.hpp"
#include "core/commitment.hpp"
#include "core/consensus_events.hpp"
#include "core/contracts.hpp"
#include "core/copy_book.hpp"
#include "core/data_context.hpp"
#include "core/delivery_events.hpp"
#include "core/delivery_messages.hpp"
#include "core/evidence.hpp"
#include "core/hierarchy_epoch.hpp"
#include "core/hierarchy_events.hpp"
#include "core/hierarchy_job_events.hpp"
#include "core/quorum.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/resilience.hpp"
#include "protocols/consensus/service.hpp"
// The above as it was; what the test itself needs:
#include <doctest/doctest.h>

#include "lab/world.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

struct RoundVote : RecordOf<RoundVote> {
  static constexpr std::string_view kName = "released_round_vote";
  std::uint64_t round = 0;
  std::vector<Digest> blocks;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("round", self.round);
    field("blocks", self.blocks);
    field("signature", self.signature);
  }
};

/// Everybody votes in every round; who has a quorum decides.
class Rounds final : public Protocol {
 public:
  struct Options {
    Duration round = 20ms;
    std::uint32_t rounds = 3;
    std::optional<std::uint32_t> f;
    DataContextChoice context;
    static const ParamTable& params() {
      static const auto table = Params<Options>()
                                    .add("round", &Options::round, "length of a round", {.least = 1ms})
                                    .add("rounds", &Options::rounds, "how many there are", {.least = 1, .most = 100})
                                    .add("f", &Options::f, std::string(kResilienceMeaning))
                                    .add("context", &Options::context, "what may be ordered");
      return table;
    }
  };
  Rounds(const Options& options, const Deployment& deployment)
      : options_(options), n_(deployment.group.agents.count), f_(options.f.value_or(most_faulty(n_))) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_resilience(options.f, deployment, written, diagnostics);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Start&) { out.set_timer({.name = 1}, options_.round); },
        [&](const TimerFired&) { vote(view, out); },
        [&](const Message& message) {
          const auto* vote = message.body->as<RoundVote>();
          if (!vote || !view.crypto.verify(*vote, message.from)) return;
          if (++votes_[vote->round] == byzantine_quorum(n_, f_))
            out.emit(Decided{.view = 0, .sequence = vote->round, .digest = vote->blocks.at(0)});
        });
  }

 private:
  void vote(const View& view, Outbox& out) {
    RoundVote vote;
    vote.round = ++round_;
    vote.blocks.push_back(Digest::of("block " + std::to_string(round_)));
    out.broadcast(view.peers, view.crypto.sign(std::move(vote)));
    if (round_ < options_.rounds) out.set_timer({.name = 1}, options_.round);
  }

  const Options options_;
  const std::uint32_t n_, f_;
  std::uint64_t round_ = 0;
  std::map<std::uint64_t, std::uint32_t> votes_;
};

const bool registered = ProtocolCatalog::add<Rounds>({.name = "released_rounds",
                                                      .family = "consensus",
                                                      .summary = "votes in rounds",
                                                      .about = "Written against the first release."});

class CountDecisions final : public Checker {
 public:
  CountDecisions(const NoOptions&, const RunFacts&) {}
  void observe(const Event& event) override { decisions_ += event.record->as<Decided>() != nullptr; }
  Verdict conclude(const RunEnd&) override { return {decisions_ > 0, std::to_string(decisions_) + " decisions"}; }

 private:
  std::uint64_t decisions_ = 0;
};
const bool checker_registered = CheckerCatalog::add<CountDecisions>(
    {.name = "released_count", .family = "consensus", .summary = "counts decisions"});

class Mute final : public Behaviour {
 public:
  struct Options : MessageOptions {
    static const ParamTable& params() {
      static const auto table = message_params<Options>();
      return table;
    }
  };
  Mute(const Options& options, const Deployment& deployment) : Behaviour("released_mute", deployment, options) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !strikes(view, *message->body)) return out.put(wanted);
    inject(out, "muted", *message);
  }
};
const bool behaviour_registered =
    BehaviourCatalog::add<Mute>({.name = "released_mute",
                                 .family = "any",
                                 .summary = "says nothing",
                                 .about = "Its messages never leave; what it hears, it hears as everybody does. It is "
                                          "here for the test, and stands for what people have at home.",
                                 .example = "- { behaviour: released_mute, agents: \"replica[3]\", from: 1s }"});

}  // namespace

TEST_CASE("a protocol written against the released headers still works") {
  CHECK((registered && checker_registered && behaviour_registered));
  Diagnostics diagnostics;
  Value written = Value::map();
  written.set("rounds", Value::scalar("2"));
  const ProtocolCatalog::Chosen chosen = ProtocolCatalog::configure("released_rounds", written, diagnostics);
  CHECK(diagnostics.empty());
  Roster roster;
  roster.add("a", 4, "released_rounds");
  const std::unique_ptr<Protocol> protocol = chosen.make({roster, roster.groups()[0], AgentId{0}});
  const KeyRing keys(SignatureScheme::modelled, 1, 4);
  Crypto crypto(keys, AgentId{0}, {});
  Random random(Stream(1, "test"));
  const View view{AgentId{0}, kStartOfRun, roster.groups()[0].agents, roster, random, crypto};
  Outbox out;
  protocol->step(view, Start{}, out);
  protocol->step(view, TimerFired{{.name = 1}}, out);
  REQUIRE(out.effects().size() == 3);
  const auto& send = std::get<Send>(out.effects()[1]);
  CHECK(send.body->json().starts_with(R"({"name":"released_round_vote","round":1,"blocks":[")"));
  const RecordPtr again = decode_record(send.body->encode().bytes);
  REQUIRE(again);
  CHECK(again->encode().bytes == send.body->encode().bytes);
}

}  // namespace conclave
