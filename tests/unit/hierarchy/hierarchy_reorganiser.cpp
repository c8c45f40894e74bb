// When the root changes its organisation, and which changes share a revision.

#include <doctest/doctest.h>

#include "protocols/hierarchy/root/reorganiser.hpp"
#include "unit/hierarchy/lone_member.hpp"

namespace conclave {
namespace {

using namespace std::chrono_literals;

/// The first root, which has designed a flat organisation of all members for one job. Nobody has joined yet.
struct ReorganisingRoot : LoneMember, ReorganiserCallbacks {
  ReorganisingRoot() : LoneMember(0) {
    leadership.take_over(view.self, {3, 1});
    for (const AgentId member : members) reorganiser.register_member(member, {.abilities = {80, 80}}, out);
    HierarchyJob job;
    job.job = 1;
    job.tasks.resize(20, {.flops = 1'000'000'000});
    office.note_job(owner, share(std::move(job)));
    reorganiser.on_registration_timer(view, out);
  }
  void take_root_place(const View&, std::vector<OrgNode> nodes, bool, Outbox&) override {
    place.take(kNobody, leadership.known(), std::move(nodes));
  }
  Team team{{}, kOrderSent};
  SendQueue send_queue{kLongestDuration};
  RootOffice office{planning_of({.structure = StructureKind::flat}), {.latency = 1ms}, 3};
  Reorganiser reorganiser{{options, place, team, send_queue, leadership, office}, *this};
};

TEST_CASE_FIXTURE(ReorganisingRoot, "reorganiser: workers that leave during a revision share the next one") {
  CHECK(place.nodes().size() == 8);
  CHECK(receivers<HierarchyConstitution>() == std::vector{agent(1), agent(2)});
  for (const std::uint32_t gone : {5, 6, 7}) reorganiser.remove_member(view, agent(gone), LossReason::silent, out);
  reorganiser.register_member(agent(7), {.abilities = {80, 80}}, out);
  CHECK(place.epoch() == Epoch{3, 1});
  reorganiser.apply_removals(view, out);
  CHECK(place.epoch() == Epoch{3, 2});
  CHECK(place.nodes().size() == 6);
}

TEST_CASE_FIXTURE(ReorganisingRoot, "reorganiser: the span is halved only if the lag exceeds the cost of the change") {
  CHECK(!reorganiser.halve_span_if_worthwhile(view, 1ms, out));
  CHECK(reorganiser.halve_span_if_worthwhile(view, 1s, out));
  CHECK(widest(place.nodes()) == 3);
  CHECK(events<Reorganised>().size() == 1);
}

TEST_CASE_FIXTURE(ReorganisingRoot, "reorganiser: a root that resigns drops its pending removals") {
  reorganiser.remove_member(view, agent(5), LossReason::silent, out);
  CHECK(reorganiser.has_removals());
  reorganiser.end_term();
  CHECK(!reorganiser.has_removals());
}

TEST_CASE("staffing: a pending removal keeps the reason that has dismissed the member") {
  Staffing staffing(1s);
  for (const LossReason reason : {LossReason::silent, LossReason::slow, LossReason::silent})
    staffing.add_removal(agent(5), reason);
  CHECK(staffing.take_removals().at(agent(5)) == LossReason::slow);
}

}  // namespace
}  // namespace conclave
