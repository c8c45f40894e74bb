// Under `elastic`, a restart turns a worker off, so that it needs another start.
//
//   worker -> root     restart   I have restarted at this time, and have dropped my tasks
//   root:    stop the worker, and assign its tasks again
//   root   -> worker   restart   noted
//
// Until the answer, the worker takes no order. It repeats its notice at each heartbeat and for each new place, so the
// start is not saved by a lost message or a new root.

#include "protocols/hierarchy/member/member.hpp"

namespace conclave {

void HierarchyMember::lose_readiness(const View& view, Outbox& out) {
  if (!options_.elastic) return;
  unready_since_ = view.now;
  report_lost_readiness(view, out);
}

void HierarchyMember::report_lost_readiness(const View& view, Outbox& out) const {
  if (unready_since_ && place_.manager() != kNobody)
    out.send(place_.manager(), share(HierarchyRestart{.worker = view.self, .restarted = *unready_since_}));
}

void HierarchyMember::on_pool_restart(const View& view, AgentId from, const HierarchyRestart& notice, Outbox& out) {
  if (notice.worker == view.self && from == place_.manager() && unready_since_ == notice.restarted)
    unready_since_.reset();
  if (notice.worker != from || !rooted() || !team().subordinates().has(from)) return;

  out.send(from, share(HierarchyRestart(notice)));
  tasks_.note_pool_restart(view, from, notice.restarted, out);
}

}  // namespace conclave
