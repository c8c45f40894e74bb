// Keeps accounts whose calls go to several providers. A conversation claims the total that it may cost so far before
// each call, and lowers its claim when it ends. Claims state totals, so lost, repeated and reordered ones do no harm.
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
  FlatMap<4, Holding> holdings_;  ///< by account, caller and conversation
};

}  // namespace conclave
