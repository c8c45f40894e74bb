// The Bundler, and the client's rules for sealing.

#include <doctest/doctest.h>

#include <optional>
#include <variant>
#include <vector>

#include "core/crypto.hpp"
#include "core/random.hpp"
#include "core/roster.hpp"
#include "protocols/consensus/client/bundles.hpp"
#include "protocols/consensus/client_messages.hpp"

using namespace conclave;
using namespace std::chrono_literals;

namespace {

using TransactionNumbers = std::vector<std::uint64_t>;

struct BundlingClient {
  /// Returns the bundles that the transaction completes.
  std::vector<TransactionNumbers> offer(std::uint64_t number, std::uint32_t bytes) {
    std::vector<TransactionNumbers> sealed;
    bundles.add(view, {number, bytes}, out, [&](const SealedBundle& bundle) { sealed.push_back(bundle.transactions); });
    return sealed;
  }

  /// The length with which the timer was last set, unless it has been cancelled since.
  std::optional<Duration> timer() const {
    std::optional<Duration> length;
    for (const Effect& effect : out.effects()) {
      if (const auto* set = std::get_if<SetTimer>(&effect)) length = set->after;
      if (std::holds_alternative<CancelTimer>(effect)) length.reset();
    }
    return length;
  }

  Roster roster;
  AgentRange clients = roster.add("client", 1, "consensus_client");
  Random random{Stream(1, "test")};
  KeyRing keys{SignatureScheme::modelled, 1, 1};
  Crypto crypto{keys, agent(0), {}};
  View view{agent(0), Time(), clients, roster, random, crypto};
  Outbox out;
  ClientBundles bundles{BundleOptions{.bytes = ByteCount{100}, .wait = 50ms}};
};

}  // namespace

TEST_CASE("bundler: a bundle has the oldest transactions that fit, and at least one") {
  Bundler bundler;
  for (const std::uint32_t bytes : {60U, 40U, 500U, 1U}) bundler.add({bundler.waiting_bytes() + 1, bytes});

  const SealedBundle first = bundler.seal(ByteBudget(100));
  CHECK(first.transactions == TransactionNumbers{1, 61});
  CHECK(first.bytes == 100);
  CHECK(first.stated_count() == 2U);

  const SealedBundle large = bundler.seal(ByteBudget(100));
  CHECK(large.number() == 101);
  CHECK(!large.stated_count().has_value());
  CHECK(bundler.waiting_bytes() == 1);
}

TEST_CASE("bundler: the count is part of a request's digest, and takes no bytes for one transaction") {
  const ClientRequest single{.client = agent(1), .number = 1};
  const ClientRequest two{.client = agent(1), .number = 1, .transactions = 2};
  const ClientRequest three{.client = agent(1), .number = 1, .transactions = 3};
  CHECK(two.digest() != three.digest());
  CHECK(single.encode().bytes.size() + sizeof kOptionalPartMarker + sizeof(std::uint32_t) == two.encode().bytes.size());
}

TEST_CASE_FIXTURE(BundlingClient, "client bundles: a full one is sealed at once, and its timer stops") {
  CHECK(offer(1, 60).empty());
  CHECK(timer() == Duration(50ms));
  CHECK(offer(2, 40) == std::vector<TransactionNumbers>{{1, 2}});
  CHECK(!timer().has_value());
  CHECK(bundles.on_timer(view, out) == nullptr);
}

TEST_CASE_FIXTURE(BundlingClient, "client bundles: a transaction without room begins the next one, or goes alone") {
  offer(1, 60);
  CHECK(offer(2, 41) == std::vector<TransactionNumbers>{{1}});
  CHECK(timer() == Duration(50ms));
  CHECK(offer(3, 101) == std::vector<TransactionNumbers>{{2}, {3}});
  CHECK(!timer().has_value());
}

TEST_CASE_FIXTURE(BundlingClient, "client bundles: the wait counts from the first transaction, also across a restart") {
  offer(1, 10);
  view.now += 20ms;
  offer(2, 10);
  bundles.on_restart(view, out);
  CHECK(timer() == Duration(30ms));

  view.now += 1s;
  bundles.on_restart(view, out);
  CHECK(timer() == Duration::zero());
  const SealedBundle* bundle = bundles.on_timer(view, out);
  REQUIRE(bundle != nullptr);
  CHECK(bundle->transactions == TransactionNumbers{1, 2});
}
