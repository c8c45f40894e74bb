#include "protocols/consensus/transport_adaptation.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <variant>

#include "protocols/consensus/client_messages.hpp"
#include "words/consensus/congestion.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

struct GigabitLinks final : NetworkEstimate {
  AgentsEstimate of(AgentRange agents) const override { return {.count = agents.count, .bandwidth = {1'000'000'000}}; }
  PathEstimate between(AgentRange senders, AgentRange receivers) const override {
    return {.senders = of(senders), .receivers = of(receivers), .bandwidth = of(senders).bandwidth};
  }
};

/// The first of four replicas, with batches of 1 MB and a link whose rate the test sets.
struct AdaptingReplica final : LinkQueueView {
  explicit AdaptingReplica(bool adapts) : adaptation(ByteCount{1'000'000}, adapts, 12s, deployment) {}

  static Roster with_clients() {
    Roster made;
    made.add("replica", 4, "pbft");
    made.add("client", 1, "consensus_client");
    made.add("stranger", 1, "traffic");
    return made;
  }

  std::uint64_t queued_bytes(AgentId) const override { return 0; }
  std::uint64_t reduced_rate() const override { return bits_per_second; }

  /// Ends a step that has had this input and the effects in `out`.
  void step(const Input& input, Outbox& out) {
    View view{agent(0), Time(), roster.groups()[0].agents, roster, random, crypto};
    view.link_queue = this;
    adaptation.record(view, input, pacing, out);
  }

  /// Returns the change of the limit that a step with a timeout reports, if there is one.
  std::optional<BatchLimitChanged> time_out() {
    Outbox out;
    out.emit(PhaseTimedOut{});
    step(Start{}, out);

    const auto* changed = std::get<Emit>(out.effects().back()).event->as<BatchLimitChanged>();
    return changed ? std::optional(*changed) : std::nullopt;
  }

  bool answers_request_with_hint(AgentId client) {
    Outbox out;
    step(Message{client, share(ClientRequest{.client = client, .number = 1})}, out);
    return !out.empty() && std::get<Send>(out.effects().back()).body->as<CongestionHint>();
  }

  bool fits_into_batch(std::uint64_t bytes) const {
    ByteBudget budget = adaptation.batch_budget();
    budget.take(0);  // The first item always fits.
    return budget.take(bytes);
  }

  std::uint64_t bits_per_second = 0;
  Roster roster = with_clients();
  GigabitLinks links;
  Deployment deployment{.roster = roster, .group = roster.groups()[0], .self = agent(0), .estimate = links};
  Random random{Stream(1, "adaptation")};
  KeyRing keys{SignatureScheme::modelled, 1, 6};
  Crypto crypto{keys, agent(0), {}};
  RetransmitPacing pacing{RetransmitMode::paced, 1s, deployment, roster.groups()[0]};
  TransportAdaptation adaptation;
};

/// In the second that a batch has, a link of this rate carries 100 kB to each of three peers.
constexpr std::uint64_t kRateForTenthOfBatch = 2'400'000;

}  // namespace

TEST_CASE("a timeout on a reduced link shrinks a replica's batches, until the link is healthy") {
  AdaptingReplica replica(true);
  CHECK_FALSE(replica.time_out());

  replica.bits_per_second = kRateForTenthOfBatch;
  CHECK(replica.time_out().value().applied);
  CHECK(replica.fits_into_batch(100'000));
  CHECK_FALSE(replica.fits_into_batch(100'001));
  CHECK((replica.pacing.transmission(300'000) == 1s));

  replica.bits_per_second = 0;
  CHECK(replica.time_out().value().bytes == 1'000'000);
  CHECK(replica.fits_into_batch(1'000'000));
}

TEST_CASE("without `adapt_batches`, a replica only reports the size that would suit its link") {
  AdaptingReplica replica(false);
  replica.bits_per_second = kRateForTenthOfBatch;

  const BatchLimitChanged changed = replica.time_out().value();
  CHECK(changed.bytes == 100'000);
  CHECK_FALSE(changed.applied);
  CHECK(replica.fits_into_batch(1'000'000));
}

TEST_CASE("a replica on a reduced link answers a retry with a hint, but only to the built-in client") {
  AdaptingReplica replica(true);
  replica.bits_per_second = kRateForTenthOfBatch;
  const AgentId client = agent(4), stranger = agent(5);

  CHECK_FALSE(replica.answers_request_with_hint(stranger));
  CHECK_FALSE(replica.answers_request_with_hint(stranger));

  CHECK_FALSE(replica.answers_request_with_hint(client));
  CHECK(replica.answers_request_with_hint(client));
}

}  // namespace conclave
