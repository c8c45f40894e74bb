#include "protocols/hierarchy/root/owner_check.hpp"

#include <algorithm>

#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/roster.hpp"

namespace conclave {

bool owns_jobs(const Roster& roster, AgentId id) {
  const Traits& traits = traits_of(ProtocolKind::kName, roster.group_of(id).protocol);
  return traits.submits_jobs && traits.serves == "jobs";
}

void OwnerCheck::begin(Duration patience) {
  patience_ = patience;
  owners_.clear();
}

bool OwnerCheck::passed(const Roster& roster, AgentId owner) const {
  if (!patience_ || !owns_jobs(roster, owner)) return true;
  const auto known = owners_.find(owner);
  return known != owners_.end() && known->second.answer;
}

bool OwnerCheck::ended(std::uint64_t job) const {
  const auto known = owners_.find(agent(static_cast<std::uint32_t>(job >> 32)));
  if (known == owners_.end()) return false;
  const std::optional<HierarchyOpenJobs>& answer = known->second.answer;
  return answer && job <= answer->latest && !std::ranges::binary_search(answer->open, job);
}

void OwnerCheck::ask(const View& view, Epoch epoch, AgentId owner, std::uint64_t latest, Outbox& out) {
  if (!patience_ || passed(view.roster, owner)) return;
  Owner& known = owners_[owner];
  if (known.wait > Duration() && view.now - known.asked < known.wait) return;
  known.asked = view.now;
  known.wait = std::max(*patience_, repeated(known.wait, 2));

  HierarchyJobQuery query;
  query.epoch = {epoch.term, 0};
  query.latest = latest;
  out.send(owner, share(std::move(query)));
}

void OwnerCheck::note_offer(AgentId owner) {
  if (const auto known = owners_.find(owner); known != owners_.end() && patience_)
    known->second.wait = std::min(known->second.wait, *patience_);
}

bool OwnerCheck::note_answer(AgentId owner, const HierarchyOpenJobs& answer) {
  const auto known = owners_.find(owner);
  if (known == owners_.end() || known->second.answer) return false;
  known->second.answer = answer;
  return true;
}

}  // namespace conclave
