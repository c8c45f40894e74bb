// Which signs make an agent the leader of its group at a given time.

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <string_view>

#include "core/roster.hpp"
#include "simulator/engine/agents/leader_choice.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

struct LeaderChoiceProposal : RecordOf<LeaderChoiceProposal> {
  static constexpr std::string_view kName = "leader_choice_proposal";
  std::uint64_t view = 0;
  static void fields(auto& self, auto& field) { field("view", self.view); }
  Meaning meaning() const { return {MessageRole::proposal, "", view}; }
};

/// A group of four, whose leader at 2 s is wanted.
struct WatchedGroup {
  explicit WatchedGroup(AgentId coordinator)
      : choice(LeaderRule(Group{.name = "node", .agents = {agent(0), 4}, .protocol = "raft"}, nullptr, coordinator),
               Time(std::chrono::seconds(2)), Duration::zero()) {}

  void propose(std::uint32_t sender, std::uint64_t view, int second = 1) {
    const RecordPtr proposal = share(LeaderChoiceProposal{.view = view});
    choice.note_effect(agent(sender), Time(std::chrono::seconds(second)), Send{Recipients::one(agent(0)), proposal});
  }
  void announce(AgentId leader, std::uint64_t view) {
    choice.note_effect(agent(0), kStartOfRun, Emit{share(ViewEntered{.view = view, .leader = leader})});
  }

  LeaderChoice choice;
};

TEST_CASE("leader choice: a message goes before an event, and an event before the coordinator") {
  WatchedGroup group(agent(3));
  CHECK(group.choice.leader() == agent(3));

  group.announce(agent(2), 7);
  group.announce(agent(1), 6);
  group.announce(kNobody, 8);
  CHECK(group.choice.leader() == agent(2));

  group.propose(3, 1);
  group.propose(1, 1);
  CHECK(group.choice.leader() == agent(1));
}

TEST_CASE("leader choice: a later leader is not chosen, but shows that the group can have one") {
  WatchedGroup group(kNobody);
  CHECK_FALSE(group.choice.has_seen_leader());

  group.propose(1, 1, 3);
  CHECK(group.choice.leader() == kNobody);
  CHECK(group.choice.has_seen_leader());
}

}  // namespace
}  // namespace conclave
