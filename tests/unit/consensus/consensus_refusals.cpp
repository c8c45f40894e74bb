// How a client counts refusals, and what a user's context learns of a proposal.

#include <doctest/doctest.h>

#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/client/refusal_votes.hpp"
#include "protocols/consensus/client/retry_policy.hpp"
#include "words/consensus/proposing_clients.hpp"

using namespace conclave;

namespace {

struct RowLimitContext final : DataContext {
  std::string refusal(const RequestFacts& request) const override {
    const ProposalFact* rows = request.proposal ? request.proposal->find("rows") : nullptr;
    if (!rows) return "no rows";
    return rows->number > 10 ? request.proposal->name + " has " + rows->text : "";
  }
};

const bool row_limit_registered = DataContextCatalog::add<RowLimitContext>(
    {.name = "test_row_limit", .family = "consensus", .summary = "limits the rows"});

/// The client has the proposals `plan3` and `plan30`, with that many rows.
struct EstimateWithProposals final : NetworkEstimate {
  EstimateWithProposals() {
    Value list = Value::list();
    for (const char* rows : {"3", "30"}) {
      Value& proposal = list.items.emplace_back(Value::map());
      proposal.set("name", Value::scalar(std::string("plan") + rows));
      proposal.set("facts", Value::map());
      proposal.find("facts")->set("rows", Value::scalar(rows));
    }
    client.set("replicas", Value::scalar("replica"));
    client.set("proposals", list);
  }
  const Value* options(std::string_view group, std::string_view) const override {
    return group == "client" ? &client : nullptr;
  }
  Value client = Value::map();
};

}  // namespace

TEST_CASE("a refusal needs f + 1 replicas with the same reason for the same request") {
  using Tally = RefusalVotes::Tally;
  RefusalVotes votes(ReplyQuorum(Stake(4), nullptr, {.f = 1}));
  CHECK(votes.add({.number = 1}, 0, "late") == Tally::first);
  CHECK(votes.add({.number = 2}, 1, "late") == Tally::first);
  CHECK(votes.add({.number = 2}, 1, "late") == Tally::pending);
  CHECK(votes.add({.number = 2}, 2, "large") == Tally::pending);
  CHECK(votes.add({.number = 2}, 3, "late") == Tally::accepted);
}

TEST_CASE("the refusal of a probe wakes the requests that are still suspended") {
  const Duration retry = std::chrono::milliseconds(100);
  RetryPolicy policy({.retry = retry, .extends = true, .replicas = 4, .open_loop = true, .utilisation = 0.5});
  for (std::uint32_t session = 0; session < 3; session++) policy.on_timeout(Time(retry), {.session = session}, {}, 3);
  CHECK(policy.on_refused(1).empty());
  CHECK(policy.on_refused(0) == std::vector<std::uint32_t>{2});
}

TEST_CASE("a user's context gets the proposal whose digest the request carries") {
  Roster roster;
  roster.add("replica", 4, "pbft");
  roster.add("client", 1, "consensus_client");
  const EstimateWithProposals estimate;
  Diagnostics diagnostics;
  const auto context = ParamType<DataContextChoice>::read(Value::scalar("test_row_limit"), diagnostics)
                           .value_or(DataContextChoice())
                           .make({roster, roster.groups()[0], agent(0), 0, 0, estimate});
  const ProposalList list = proposals_in("consensus_client", estimate.client);
  const auto reason = [&](std::uint32_t client, const Digest& subject) {
    return refusal(context, ClientRequest{.client = agent(client), .subject = subject});
  };
  CHECK(reason(4, list.of_request(1).digest).empty());
  CHECK(reason(4, list.of_request(2).digest) == "plan30 has 30");
  CHECK(reason(4, Digest::of("invented")) == "no rows");
  CHECK(reason(99, list.of_request(1).digest) == "no rows");
}
