// The rules for requests that the Byzantine protocols share.

#include <doctest/doctest.h>

#include "core/component.hpp"
#include "protocols/consensus/admission.hpp"
#include "protocols/consensus/attached_request.hpp"

using namespace conclave;

namespace {

constexpr std::uint32_t kRefusedBytes = 13;

struct RefusesOneSize final : DataContext {
  std::string refusal(const RequestFacts& request) const override {
    return request.operation_bytes == kRefusedBytes ? "unlucky" : "";
  }
};

/// The first of four replicas. Agents 4 and 5 are clients.
struct AdmittingReplica {
  AdmittingReplica() {
    roster.add("replica", 4, "pbft");
    roster.add("client", 2, "consensus_client");
  }
  View view() { return {agent(0), Time(), roster.groups()[0].agents, roster, random, crypto}; }
  /// A request of agent 4.
  ClientRequestPtr request(std::uint64_t number, std::uint32_t bytes = 0, std::uint32_t signer = 4) {
    return Crypto(keys, agent(signer), {})
        .sign(ClientRequest{.client = agent(4), .number = number, .operation = {bytes}});
  }
  /// Replica 2 passes the request on in view 7.
  bool admit(const ClientRequestPtr& relayed) {
    out.clear();
    return admit_request(view(), agent(2), relayed, 7, context, service, accusations, out);
  }
  template <class Kind>
  const Kind& only_event() const {
    REQUIRE(out.effects().size() == 1);
    const Kind* event = std::get<Emit>(out.effects().front()).event->template as<Kind>();
    REQUIRE(event);
    return *event;
  }

  Roster roster;
  Random random{Stream(1, "admission")};
  KeyRing keys{SignatureScheme::modelled, 1, 6};
  Crypto crypto{keys, agent(0), {}};
  std::shared_ptr<const DataContext> context = std::make_shared<RefusesOneSize>();
  Service service;
  Accusations accusations;
  Outbox out;
};

}  // namespace

TEST_CASE("a replica admits a request only if it is new, valid and signed by its client") {
  AdmittingReplica replica;
  const ClientRequestPtr waiting = replica.request(2);
  CHECK(replica.admit(waiting));
  CHECK_FALSE(replica.admit(replica.request(1)));
  CHECK(replica.out.empty());

  CHECK_FALSE(replica.admit(replica.request(3, kRefusedBytes)));
  CHECK(replica.only_event<ProposalRefused>().reason == "unlucky");
  CHECK(replica.only_event<ProposalRefused>().view == 7);

  CHECK_FALSE(replica.admit(replica.request(3, 0, 5)));
  CHECK(replica.only_event<Accused>().accused == agent(2));
  CHECK(replica.service.oldest() == waiting);
}

TEST_CASE("a batch is checked for signatures, then against the limit, and then by the context") {
  using Kind = BatchFault::Kind;
  AdmittingReplica replica;
  const auto fault_of = [&](std::vector<ClientRequestPtr> requests, std::optional<BatchLimit> limit) {
    return find_batch_fault(replica.view(), Batch{.requests = std::move(requests)}, replica.context, replica.service,
                            limit);
  };
  const ClientRequestPtr good = replica.request(1), refused = replica.request(2, kRefusedBytes);
  const BatchLimit two{2, "too many"};
  CHECK(fault_of({good, good}, two).kind == Kind::none);
  CHECK(fault_of({good, good, good}, std::nullopt).kind == Kind::none);
  CHECK(fault_of({good, refused}, two).reason == "unlucky");
  CHECK(fault_of({good, refused, good}, two).reason == "too many");
  CHECK_FALSE(fault_of({good, refused, good}, two).transferable());
  CHECK(fault_of({good, refused, replica.request(3, 0, 5)}, two).transferable());
}

TEST_CASE("a waiting request is attached to a timeout if it is small, and announced ever more rarely if it is large") {
  AdmittingReplica replica;
  const Deployment deployment{replica.roster, replica.roster.groups()[0], agent(0)};
  const RetransmitPacing pacing(RetransmitMode::paced, std::chrono::seconds(1), deployment, deployment.group);
  const auto attached = [&](std::uint64_t attempt) {
    replica.out.clear();
    return request_to_attach(replica.view(), attempt, replica.service, pacing, replica.out);
  };
  const ClientRequestPtr small = replica.request(1);
  replica.service.keep(small);
  CHECK(attached(3) == small);

  replica.service.keep(replica.request(2, 100'000));
  CHECK_FALSE(attached(3));
  CHECK(replica.out.empty());
  CHECK_FALSE(attached(4));
  REQUIRE(replica.out.effects().size() == 1);
  CHECK(std::get<Send>(replica.out.effects().front()).body->as<RequestNotice>());
}
