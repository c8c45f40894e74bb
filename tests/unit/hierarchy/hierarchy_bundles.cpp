// The layer that bundles a member's messages, around a scripted member, and the relay of profiles.

#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/messages/bundled_messages.hpp"
#include "protocols/hierarchy/bundles/branch_bundler.hpp"
#include "protocols/hierarchy/data_messages.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"
#include "protocols/hierarchy/team/load.hpp"

namespace conclave {

using namespace std::chrono_literals;

namespace {

/// One of 100 members with three electors, whose blocks have ten members.
class BundledMember {
 public:
  explicit BundledMember(std::uint32_t rank)
      : members_(roster_.add("member", kMembers, "hierarchy_member")),
        crypto_(keys_, agent(rank), {}),
        view_{agent(rank), Time(), members_, roster_, random_, crypto_},
        layer_({.members = members_, .electors = 3, .block = 10, .handling = 1ms}, Bandwidth{1'000'000'000}) {
    layer_.wrap([this](std::uint64_t) { return std::make_unique<Script>(*this); }, 1);
  }

  /// Makes this member a manager below member 0, with a gap of 10 ms, the manager 6 and the worker 7.
  void manage() {
    act({Emit{share(BranchNeighbours{
        .manager = agent(0), .gap = 10ms, .subordinates = {agent(6), agent(7)}, .managers = {agent(6)}})}});
  }
  void wait(Duration time) { view_.now += time; }
  /// Returns what leaves the layer when the member has these effects.
  std::string act(std::vector<Effect> effects) {
    wanted_ = std::move(effects);
    return step(TimerFired{});
  }
  std::string receive(std::uint32_t from, const RecordPtr& body) { return step(Message{agent(from), body}); }
  std::string fire(std::uint32_t timer) { return step(TimerFired{{.name = timer, .layer = 1}}); }

  /// Lists each message as its receivers and the number of its contents, and each timer by its milliseconds.
  std::string step(const Input& input) {
    Outbox out;
    layer_.step(view_, input, out);
    std::string text;
    for (const Effect& effect : out.effects()) {
      if (const auto* timer = std::get_if<SetTimer>(&effect)) text += std::to_string(timer->after / 1ms) + "ms ";
      if (const auto* transfer = std::get_if<Transfer>(&effect)) {
        text += std::to_string(transfer->bytes) + "B ";
        last_transfer = transfer->key;
      }
      if (const auto* send = std::get_if<Send>(&effect)) {
        int contents = 0;
        for_each_content(*send->body, [&](const Record&) { contents++; });
        text += (send->to.is_one() ? std::to_string(index(send->to.only())) : "electors") + ":" +
                std::to_string(contents) + " ";
        last_sent = send->body;
      }
    }
    return text;
  }

  RecordPtr last_sent;
  WorkKey last_transfer;
  /// The senders of the messages, and the ids of the ended work, that have reached the member.
  std::vector<std::uint64_t> inputs;

 private:
  static constexpr std::uint32_t kMembers = 100;

  class Script final : public Protocol {
   public:
    explicit Script(BundledMember& member) : member_(member) {}
    void step(const View&, const Input& input, Outbox& out) override {
      if (const auto* message = std::get_if<Message>(&input)) member_.inputs.push_back(index(message->from));
      if (const auto* work = std::get_if<WorkFinished>(&input)) member_.inputs.push_back(work->key.id);
      for (const Effect& effect : std::exchange(member_.wanted_, {})) out.put(effect);
    }

   private:
    BundledMember& member_;
  };

  Roster roster_;
  AgentRange members_;
  KeyRing keys_{SignatureScheme::modelled, 1, kMembers};
  Random random_{Stream(1, "member")};
  Crypto crypto_;
  View view_;
  BranchBundler layer_;
  std::vector<Effect> wanted_;
};

Send bundled_result(std::uint32_t task) {
  return {Recipients::one(agent(0)), share(HierarchyResult{.name = {1, task}})};
}

Send bundled_order(std::uint32_t to, std::uint32_t task) {
  return {Recipients::one(agent(to)), share(HierarchyDelegate{.name = {1, task}})};
}

Send profile_for_electors() {
  return {Recipients::list({agent(0), agent(1), agent(2)}), share(HierarchyProfile{})};
}

using MemberInputs = std::vector<std::uint64_t>;

}  // namespace

TEST_CASE("branch bundler: the orders of one step leave together for a manager, and singly for a worker") {
  BundledMember member(5);
  member.manage();
  CHECK(member.act({bundled_order(6, 0), bundled_order(7, 1), bundled_order(6, 2), bundled_order(7, 3)}) ==
        "7:1 7:1 6:2 ");
}

TEST_CASE("branch bundler: results and loads wait for the end of the gap, but not behind a heartbeat") {
  BundledMember member(5);
  member.manage();
  CHECK(member.act({bundled_result(0)}) == "0:1 ");
  member.wait(4ms);
  CHECK(member.act({bundled_result(1)}) == "6ms ");
  CHECK(member.act({Send{Recipients::one(agent(0)), share(HierarchyLoad{})}}).empty());
  member.wait(6ms);
  CHECK(member.fire(MemberTimer::kBundleGap) == "0:2 ");

  CHECK(member.act({bundled_result(2), bundled_result(3)}) == "10ms ");
  CHECK(member.act({Send{Recipients::one(agent(0)), share(HierarchyBeat{})}}) == "0:2 0:1 ");
}

TEST_CASE("branch bundler: only the result of the last open task leaves within the gap") {
  BundledMember member(5);
  member.manage();
  for (const std::uint32_t task : {0U, 1U, 2U}) member.receive(0, bundled_order(5, task).body);
  CHECK(member.act({bundled_result(0)}) == "0:1 ");
  CHECK(member.act({bundled_result(1)}) == "10ms ");
  CHECK(member.act({bundled_result(2)}) == "0:2 ");
  CHECK(member.act({bundled_result(2)}) == "10ms ");

  member.step(Restarted{});
  CHECK(member.fire(MemberTimer::kBundleGap).empty());
}

TEST_CASE("branch bundler: short transfers are merged, and each is reported as ended") {
  BundledMember member(5);
  member.manage();
  const auto transfer = [](std::uint64_t id, std::uint64_t bytes) {
    return Transfer{{.id = id}, agent(6), bytes, bundled_order(6, 0).body};
  };
  CHECK(member.act({transfer(1, 10'000), transfer(2, 200'000), transfer(3, 20'000)}) == "200000B 30000B ");
  member.step(WorkFinished{member.last_transfer, true});
  CHECK(member.inputs == MemberInputs{1, 3});
}

TEST_CASE("branch bundler: a locate reaches the root through the managers, as a message of its author") {
  BundledMember worker(7), manager(5), root(0);
  worker.act({Emit{share(BranchNeighbours{.manager = agent(5)})}});
  manager.manage();
  root.act({Emit{share(BranchNeighbours{.subordinates = {agent(5)}})}});

  CHECK(worker.act({Send{Recipients::one(agent(0)), share(HierarchyLocate{})}}) == "5:1 ");
  CHECK(manager.receive(8, worker.last_sent).empty());
  CHECK(manager.receive(7, worker.last_sent) == "0:1 ");
  HierarchyRelayed forged = *manager.last_sent->as<HierarchyRelayed>();
  forged.body = share(HierarchyLocate{.inputs = {1}});
  root.receive(5, share(std::move(forged)));
  root.receive(5, manager.last_sent);
  CHECK(root.inputs == MemberInputs{7});
}

TEST_CASE("profile relay: the first profile goes to the collector, and a further one waits for the member's turn") {
  BundledMember member(12);
  CHECK(member.act({profile_for_electors()}) == "19:1 ");
  CHECK(member.act({profile_for_electors()}) == "48ms ");
  CHECK(member.act({profile_for_electors()}).empty());
  CHECK(member.fire(MemberTimer::kProfileTurn) == "electors:1 ");

  CHECK(member.act({profile_for_electors()}) == "48ms ");
  member.manage();
  CHECK(member.fire(MemberTimer::kProfileTurn).empty());
  CHECK(member.act({profile_for_electors()}) == "19:1 ");
  CHECK(BundledMember(2).act({profile_for_electors()}) == "electors:1 ");
}

TEST_CASE("profile relay: a collector can neither alter nor replay a profile") {
  BundledMember author(12), collector(19), elector(1);
  author.act({profile_for_electors()});
  CHECK(collector.receive(13, author.last_sent).empty());
  CHECK(collector.receive(12, author.last_sent) == "12ms ");
  CHECK(collector.act({profile_for_electors()}).empty());
  CHECK(collector.fire(MemberTimer::kCollection) == "electors:2 ");

  HierarchyRelayed altered = *author.last_sent->as<HierarchyRelayed>();
  altered.body = share(HierarchyProfile{.roles_max = 2});
  elector.receive(19, share(HierarchyBundle{.entries = {share(std::move(altered)), nullptr}}));
  CHECK(elector.inputs.empty());

  elector.receive(19, collector.last_sent);
  elector.receive(19, collector.last_sent);
  CHECK(elector.inputs == MemberInputs{12, 19});
}

TEST_CASE("bundled messages: the visitor enters envelopes and bundles at any depth") {
  const RecordPtr locate = share(HierarchyRelayed{.body = share(HierarchyLocate{})});
  const HierarchyRelayed outer{.body = share(HierarchyBundle{.entries = {locate, bundled_result(0).body}})};
  std::string kinds;
  for_each_content(outer, [&](const Record& content) { kinds += std::string(content.type->name) + " "; });
  CHECK(kinds == "hierarchy_locate hierarchy_result ");
  CHECK(first_content(outer).as<HierarchyLocate>());
  CHECK(any_part(outer, [](const Record& part) { return part.as<HierarchyBundle>() != nullptr; }));
  CHECK_FALSE(any_part(outer, [](const Record& part) { return part.as<HierarchyBeat>() != nullptr; }));
}

}  // namespace conclave
