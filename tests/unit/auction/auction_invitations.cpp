// The samples of an auctioneer with `invite`, without the auctioneer.

#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "protocols/auction/selling/invitations.hpp"
#include "words/auction/follow_up.hpp"

namespace conclave {
namespace {

/// Two groups, with the bidders 1 to 20 and 31 to 50. Each call invites four.
struct InvitingMarket {
  Session call() {
    Session session;
    session.number = ++calls;
    session.tasks.emplace_back().number = 1;
    session.invited = invitations.sample(session);
    return session;
  }
  void award_to_all_but(const std::set<AgentId>& free) {
    for (const AgentRange group : groups)
      for (const AgentId bidder : group)
        if (!free.contains(bidder)) invitations.note_award(bidder);
  }

  const std::vector<AgentRange> groups{{agent(1), 20}, {agent(31), 20}};
  Invitations invitations{groups, 4, Stream(1, "test")};
  std::uint64_t calls = 0;
};

TEST_CASE("invitations: every free bidder has the same chance, however few are free") {
  constexpr int kCalls = 2000;
  for (const std::uint32_t free_count : {20U, 5U}) {
    InvitingMarket market;
    std::set<AgentId> free;
    for (std::uint32_t i = 0; i < free_count; i++) free.insert(agent(50 - i));
    market.award_to_all_but(free);

    std::map<AgentId, int> invited;
    for (int i = 0; i < kCalls; i++)
      for (const AgentId bidder : market.call().invited) invited[bidder]++;

    // The deviation of each count is 18 in both cases.
    const int expected = kCalls * 4 / static_cast<int>(free_count);
    CHECK(invited.size() == free_count);
    for (const AgentId bidder : free) {
      CHECK(invited[bidder] > expected - 72);
      CHECK(invited[bidder] < expected + 72);
    }
  }
}

TEST_CASE("invitations: the bidders with the fewest contracts fill a sample") {
  InvitingMarket market;
  market.award_to_all_but({agent(7)});
  market.award_to_all_but({agent(7), agent(2), agent(40)});
  market.invitations.note_contract_end(agent(33));
  CHECK((market.call().invited == std::vector{agent(2), agent(7), agent(33), agent(40)}));
}

TEST_CASE("invitations: a pass asks each bidder once, and remembers that one was silent") {
  InvitingMarket market;
  std::set<AgentId> asked;
  Session session;
  do {
    session = market.call();
    asked.insert(session.invited.begin(), session.invited.end());
    if (market.calls > 1)
      for (const AgentId bidder : session.invited) session.declined[bidder] = "cannot do it";
  } while (market.invitations.continue_pass(session, 1));

  CHECK(asked.size() == 40);
  CHECK(market.invitations.further_samples(1) == 9);
  CHECK(market.invitations.has_unheard_bidders(session, 1));

  market.invitations.restart_pass_if_over(session, 1);
  CHECK(market.invitations.continue_pass(market.call(), 1));
}

TEST_CASE("invitations: busy bidders do not advance a pass") {
  InvitingMarket market;
  Session session = market.call();
  for (const AgentId bidder : session.invited) session.declined[bidder] = kBusyReason;
  CHECK_FALSE(market.invitations.continue_pass(session, 1));
  CHECK(market.invitations.has_unheard_bidders(session, 1));
}

}  // namespace
}  // namespace conclave
