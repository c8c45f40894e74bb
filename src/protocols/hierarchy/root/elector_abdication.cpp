// Returns the root's place of a chart to member 0. Once that has registered again, the elected root steps down and
// releases the electors from their promises. Member 0 then calls an ordinary election, so no two roots overlap. If it
// does not win, the others elect a root as after a failure.

#include <algorithm>
#include <cstdint>
#include <utility>

#include "protocols/hierarchy/member/timer_names.hpp"
#include "protocols/hierarchy/root/elector.hpp"

namespace conclave {

/// A member 0 that keeps failing as the root would stop all work, so the time until the next attempt doubles.
void Elector::abdicate_if_due(const View& view, Outbox& out) {
  const AgentId first = leadership_.electors().first;
  const bool is_deputy = options_.structure == StructureKind::given && is_root() && view.self != first;
  if (!is_deputy || !place_.ready() || view.now < next_abdication_) return;
  if (!office_.has_profile(first) || office_.is_barred(first) || oversight_.suspects(first)) return;

  abdication_pause_ = std::max({repeated(abdication_pause_, 2), options_.calm, options_.lease});
  next_abdication_ = view.now + abdication_pause_;

  HierarchyAbdication abdication{.epoch = leadership_.known()};
  for (const AgentId each : leadership_.electors())
    if (each != first && each != view.self) out.send(each, share(HierarchyAbdication(abdication)));
  abdication.jobs = office_.open_offers();
  out.send(first, share(std::move(abdication)));

  resign(out);
  await_first_member(out);
  member_.leave_place(view, "member 0 has returned", out);
}

void Elector::on_abdication(const View& view, AgentId from, const HierarchyAbdication& abdication, Outbox& out) {
  if (leadership_.leads() || from != leadership_.root() || abdication.epoch.term != leadership_.root_epoch().term)
    return;

  await_first_member(out);
  if (view.self != leadership_.electors().first) return;

  for (const HierarchyJobPtr& job : abdication.jobs) {
    const auto owner = static_cast<std::uint32_t>(job ? job->job >> 32 : UINT32_MAX);
    if (owner < view.roster.size()) on_job(view, agent(owner), job, out);
  }
  leadership_.learn_term(abdication.epoch);
  call_election(view, out);
}

void Elector::await_first_member(Outbox& out) {
  leadership_.forget_root();
  succession_.release_from_root();
  out.set_timer({.name = MemberTimer::kRootSearch}, options_.timeout);
}

}  // namespace conclave
