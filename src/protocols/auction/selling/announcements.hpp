// What an auctioneer says of an auction to the observers of the run, with reasons.
#pragma once

#include <string>

#include "core/outbox.hpp"
#include "core/roster.hpp"
#include "protocols/auction/selling/session.hpp"

namespace conclave {

/// That a bid counts, or does not, and why.
void announce_taken(std::uint64_t auction, AgentId bidder, Outbox& out);
void announce_refused(std::uint64_t auction, AgentId bidder, std::string reason, Outbox& out);
/// What is expected of a bidder.
void announce(std::uint64_t auction, AgentId bidder, const Assessment& assessment, Outbox& out);
/// The same for the tasks of one name.
void announce(std::uint64_t auction, AgentId bidder, const std::string& task_name, const Assessment& assessment,
              Outbox& out);
/// How a bid was judged.
void announce(std::uint64_t auction, const Evaluated& bid, Outbox& out);
/// The same, but the event takes `measured` and `parts` from the bid.
void announce_moving_measures(std::uint64_t auction, Evaluated& bid, Outbox& out);
/// What the rounds of bidding have come to.
void announce(std::uint64_t auction, const PriceRounds& rounds, Outbox& out);
/// To whom the task at this position is awarded, and why. Requires that the attempt has been counted.
void announce(const Roster& roster, const AuctionTerms& terms, const Session& session, std::size_t at,
              const AuctionContract& contract, bool by_score, Outbox& out);
/// That a task is done, by `bidder`, or has failed.
void announce_end(const Session& session, std::size_t at, AgentId bidder, std::string reason, Outbox& out);

}  // namespace conclave
