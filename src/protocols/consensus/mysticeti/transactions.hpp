// The transactions of a validator's own `workload`, which reach it without a client or a network.
//
// The transactions that wait when it makes a block become one bundle: a request that the validator signs as its own
// client, and that has the bytes of them all. A transaction is a unit of work from its offer until its own validator
// has executed its bundle (consensus/bundler.hpp).
//
// The authors load 100 validators with 100,000 transactions per second. An event and a reply for each transaction and
// validator would be ten million of each per simulated second. One memoised execution for all validators would be cheap
// too, but would hide a validator that computes another order. The price of bundles is that a validator's own
// transactions take no time for signatures.
//
// A Byzantine validator can give two bundles the same number, so `integrity` tells them apart by their digests.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "protocols/consensus/bundler.hpp"
#include "protocols/consensus/service.hpp"

namespace conclave {

struct MysticetiBundle {
  ClientRequestPtr request;
  /// The numbers that the bundled transactions have in the workload.
  std::vector<std::uint64_t> transactions;
  static void fields(auto& self, auto& field) {
    field("request", self.request);
    field("transactions", self.transactions);
  }
};

class MysticetiTransactions {
 public:
  bool waiting() const { return !bundler_.empty(); }
  void submit(const Request& request) { bundler_.add(request); }
  /// Gives the service a bundle of the oldest transactions that fit the budget, and returns it. Returns nullptr if none
  /// waits, or if an earlier bundle is in no block.
  const MysticetiBundle* bundle(const View& view, ByteBudget budget, const std::set<RequestName>& in_blocks,
                                Service& service);
  /// Reports the bundles among the requests of an own block as issued, once that block is durable.
  void issue(const View& view, const std::vector<ClientRequestPtr>& requests, Outbox& out);
  /// Completes the bundles that the service has executed, and their transactions.
  void complete(const Service& service, Outbox& out);

  std::vector<MysticetiBundle> open_bundles() const;
  /// Continues with a bundle from the disk. Returns false if the service has executed it, or a later one of its
  /// session.
  bool reopen(const MysticetiBundle& bundle, Service& service);

 private:
  struct Session {
    /// The bundle of this session. It has no request while the session is idle.
    MysticetiBundle bundle;
    bool issued = false;
  };

  Bundler bundler_;
  /// Each open bundle has a session of its own, because a bundle that is proposed again follows later ones.
  std::vector<Session> sessions_;
};

}  // namespace conclave
