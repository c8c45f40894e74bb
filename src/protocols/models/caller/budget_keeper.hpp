// Keeps accounts whose calls go to several providers. A conversation claims the total that it may cost so far before
// each call, and lowers its claim when it ends. Claims state totals, so lost, repeated and reordered ones do no harm.
//
// A job's owner keeps such an account. With one of the providers as the keeper, the fallback would stop in the outage
// for which it exists, and equal shares would fail a job that fits its budget. As a cost, a claim adds a round trip to
// each call, and calls wait while the owner is down. So an account with a single provider is kept by that provider,
// which every call passes anyway. One ledger agent for all providers would add that round trip too, and a single point
// of failure that real deployments do not have.
#pragma once

#include <cstdint>

#include "core/containers/flat_map.hpp"
#include "core/protocol.hpp"
#include "words/models/messages.hpp"
#include "words/models/money.hpp"

namespace conclave {

class BudgetKeeper {
 public:
  void on_claim(AgentId caller, const BudgetClaim& claim, Outbox& out) {
    Holding& holding =
        holdings_[{claim.account.key, index(caller), claim.conversation.session, claim.conversation.number}];
    if (claim.serial < holding.serial) return;
    holding.serial = claim.serial;

    Money& held = accounts_[{claim.account.key}];
    const Money total{claim.total}, after = held - holding.total + total;
    if (total <= holding.total || after <= Money{claim.account.limit}) {
      held = after;
      holding.total = total;
    }

    out.send(caller, share(BudgetHeld{
                         .conversation = claim.conversation, .serial = claim.serial, .total = holding.total.picos}));
  }

 private:
  struct Holding {
    std::uint64_t serial = 0;
    Money total{};
  };

  FlatMap<1, Money> accounts_;
  FlatMap<4, Holding> holdings_;  ///< The key is the account, the caller and the conversation.
};

}  // namespace conclave
