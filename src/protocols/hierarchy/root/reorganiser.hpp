// Decides when the root changes the organisation, and enacts each change as a new revision. RootOffice computes the
// designs. A change is forced if members or jobs cannot be served without it. Any other change must gain more than its
// hand-over costs, and waits until `calm` has passed since the last one. reorganiser.cpp lists the causes.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/member/amendment.hpp"
#include "protocols/hierarchy/member/detail/callbacks.hpp"
#include "protocols/hierarchy/member/detail/leadership.hpp"
#include "protocols/hierarchy/member/member_options.hpp"
#include "protocols/hierarchy/member/place.hpp"
#include "protocols/hierarchy/member/send_queue.hpp"
#include "protocols/hierarchy/member/staffing.hpp"
#include "protocols/hierarchy/root/root_office.hpp"

namespace conclave {

/// Owns the pending arrivals and removals, and this elector's copy of the organisation. Guarantees that only a member
/// that leads enacts an organisation, and that the other electors are sent a copy before any charter leaves.
class Reorganiser {
 public:
  /// The state of other parts, which must outlive the reorganiser. It changes only the last two.
  struct Context {
    const MemberOptions& options;
    const MemberPlace& place;
    const Team& team;
    const SendQueue& send_queue;
    Leadership& leadership;
    RootOffice& office;
  };

  Reorganiser(const Context& context, ReorganiserCallbacks& member);

  // Terms.

  /// Call after an election. Continues with the copy of the previous root's organisation and returns true, or designs
  /// the first organisation if there is no copy.
  bool begin_term(const View& view, std::uint32_t ability_to_lead, Outbox& out);
  /// Drops the pending changes.
  void end_term() { staffing_.resign(); }
  /// Stores the root's organisation at another elector, which needs it to take over. `amendment` may be null.
  void on_copy(const View& view, AgentId from, const HierarchyConstitution& copy, const HierarchyAmendment* amendment,
               Outbox& out);
  /// Sends the whole organisation to an elector that could not apply an amendment.
  void on_copy_request(const View& view, AgentId from, Outbox& out) const;

  // Members. Arrivals and removals are collected, so that one revision covers many.

  /// Once an organisation exists, the member is a newcomer or has lost its place.
  void register_member(AgentId member, Profile profile, Outbox& out);
  void on_registration_timer(const View& view, Outbox& out);
  /// True once the time for the first profiles is over.
  bool registration_closed() const { return staffing_.registration_closed(); }
  /// True if the member has had a place, so that it registers again without being asked.
  bool was_placed(AgentId member) const { return staffing_.was_placed(member); }
  /// Redesigns the organisation for the members that found no room, if `calm` allows it.
  void place_waiting_members(const View& view, Outbox& out);
  /// Removes a member and fills its place. A worker's removal can wait for the revision that is in flight.
  void remove_member(const View& view, AgentId gone, LossReason reason, Outbox& out);
  bool has_removals() const { return staffing_.has_removals(); }
  /// Enacts the pending removals, if there are any.
  void apply_removals(const View& view, Outbox& out);
  /// Gives another role to each worker that has proved unfit for its own, if one suits it.
  void reassign_unfit_workers(const View& view, Outbox& out);

  // Jobs and load.

  /// Designs the first organisation, or adapts the present one to the new job.
  void on_new_job(const View& view, Outbox& out);
  void on_job_closed() { staffing_.note_job_end(); }
  void on_job_cancelled(const View& view, Outbox& out);
  /// The subordinates have joined. Fills the roles that the waiting jobs need, which can begin a further revision.
  void on_tree_ready(const View& view, Outbox& out);
  /// Divides the roles by the remaining work, if a failure, a return or a cancellation has made a review due.
  void review_roles(const View& view, Outbox& out);
  /// Makes another review due while jobs that were open at such a disturbance have not ended.
  void repeat_review() { staffing_.repeat_review(); }
  /// Call if heartbeats have been late by `lag` several times in a row. Returns true if it has halved the span.
  bool halve_span_if_worthwhile(const View& view, Duration lag, Outbox& out);

 private:
  bool is_root() const { return leadership_.leads() && place_.placed(); }
  bool has_chart() const { return options_.structure == StructureKind::given; }
  bool calm_has_passed(const View& view) const { return staffing_.calm_left(view.now) == Duration::zero(); }

  void design_if_due(const View& view, Outbox& out);
  void place_newcomers(const View& view, Outbox& out);
  void restore_chart(const View& view, Outbox& out);
  std::vector<OrgNode> with_newcomer(std::vector<OrgNode> nodes, AgentId agent);
  std::vector<OrgNode> without_removed(Outbox& out);
  void redesign_for_new_job(const View& view, Outbox& out);
  bool add_spares(const View& view, Outbox& out);
  void refill_roles(const View& view, Outbox& out);
  void divide_roles(const View& view, const RootOffice::Change& change, Outbox& out);

  void begin_forced_revision(std::string_view reason, AgentId about, Outbox& out);
  void redesign(const View& view, std::string_view reason, const RootOffice::Change& change, Outbox& out);
  void enact(const View& view, std::vector<OrgNode> nodes, Outbox& out);
  RecordPtr copy_message(std::vector<OrgNode> nodes, const std::vector<OrgNode>& base, bool in_teams) const;

  const MemberOptions& options_;
  const MemberPlace& place_;
  const Team& team_;
  const SendQueue& send_queue_;
  Leadership& leadership_;
  RootOffice& office_;
  ReorganiserCallbacks& member_;

  Staffing staffing_;
  /// The latest organisation that this elector has enacted or received. It is empty before the first.
  std::vector<OrgNode> organisation_;
};

}  // namespace conclave
