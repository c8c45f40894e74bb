// Which signs make an agent the leader of its group at a given time.

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <string_view>

#include "core/roster.hpp"
#include "simulator/engine/agents/leader_choice.hpp"
#include "simulator/engine/agents/leader_history.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

struct LeaderChoiceMessage : RecordOf<LeaderChoiceMessage> {
  static constexpr std::string_view kName = "leader_choice_message";
  bool is_proposal = false;
  std::uint64_t view = 0;
  static void fields(auto& self, auto& field) {
    field("is_proposal", self.is_proposal);
    field("view", self.view);
  }
  Meaning meaning() const { return {is_proposal ? MessageRole::proposal : MessageRole::vote, "", view}; }
};

Effect sending_of(MessageRole role, std::uint64_t view) {
  return Send{Recipients::one(agent(0)),
              share(LeaderChoiceMessage{.is_proposal = role == MessageRole::proposal, .view = view})};
}

/// A group of four, whose leader at 2 s is wanted.
struct WatchedGroup {
  explicit WatchedGroup(AgentId coordinator)
      : choice(LeaderRule(Group{.name = "node", .agents = {agent(0), 4}, .protocol = "raft"}, nullptr, coordinator),
               Time(std::chrono::seconds(2)), Duration::zero()) {}

  void propose(std::uint32_t sender, std::uint64_t view, int second = 1) {
    choice.note_effect(agent(sender), Time(std::chrono::seconds(second)), sending_of(MessageRole::proposal, view));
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

TEST_CASE("leader history: the latest view up to one lookahead before each time counts, in any order of the steps") {
  const Group group{.name = "node", .agents = {agent(0), 4}};
  LeaderHistory history({group, nullptr, kNobody}, {Time(10s), Time(20s), Time(30s), Time(40s)}, 1s);
  const auto propose = [&](std::uint32_t sender, Duration at, std::uint64_t view) {
    history.note_effect(agent(sender), Time(at), sending_of(MessageRole::proposal, view));
  };

  propose(3, 9s, 1);
  propose(2, 25s, 2);
  history.note_effect(agent(0), Time(26s), sending_of(MessageRole::vote, 3));
  CHECK(history.leader_at(Time(10s)) == kNobody);
  CHECK(history.leader_at(Time(20s)) == agent(3));
  CHECK(history.leader_at(Time(40s)) == agent(2));

  propose(1, 18s, 2);
  CHECK(history.leader_at(Time(20s)) == agent(1));
  CHECK(history.leader_at(Time(30s)) == agent(1));
}

}  // namespace
}  // namespace conclave
