// The cost that a bidder takes from the price of its host: the option `time_cost`, and its default.
#pragma once

#include "core/derivation.hpp"
#include "protocols/auction/bidder_options.hpp"
#include "words/auction/ability.hpp"

namespace conclave {

/// Gives a group without stated costs its `host_price` as `time_cost`, or notes that the price has no effect.
void derive_time_cost(BidderOptions& options, const Deployment& deployment, Derivation& derivation);

/// Reports a strategy that assumes sampled costs, and a price in whose unit of money the tasks cost too little.
void check_time_cost(const BidderOptions& options, const Deployment& deployment, const Value& written,
                     Diagnostics& diagnostics);

/// Replaces the sampled costs of a bidder with `time_cost`, unless its row of `members` states its costs.
void apply_time_cost(const BidderOptions& options, const Group& group, AgentId bidder, const NetworkEstimate& estimate,
                     BidderAbility& ability);

}  // namespace conclave
