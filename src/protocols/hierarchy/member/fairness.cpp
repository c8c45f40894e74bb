#include "protocols/hierarchy/member/fairness.hpp"

#include <algorithm>
#include <optional>

namespace conclave {

namespace {

/// Tasks that must have waited at one report, for each of its workers, while two others have done none.
constexpr std::uint32_t kMuch = 4;
constexpr std::uint32_t kIdleMost = 1;

/// A place with all that is below it.
struct Branch {
  std::uint32_t workers = 0;
  std::uint32_t skills = 0;
  std::uint32_t done = 0;
  std::uint32_t queued = 0;
  std::uint64_t fastest = 0;           ///< at what its fastest worker does best
  std::uint64_t slowest = UINT64_MAX;  ///< at what its slowest one does worst
  AgentId holder = kNobody;
  AgentId worker = kNobody;  ///< any of its workers
};

std::uint32_t count_of(const std::map<AgentId, std::uint32_t>& counts, AgentId agent) {
  const auto known = counts.find(agent);
  return known == counts.end() ? 0 : known->second;
}

/// What can be done by the worker at a node, of that kind of its tasks at which it is best or worst.
std::uint64_t speed_at(const OrgNode& node, bool best) {
  std::optional<std::uint32_t> pace;
  for (std::uint32_t kind = 0; kind < node.paces.size(); kind++)
    if (node.skills >> kind & 1)
      pace = best ? std::max(pace.value_or(0), node.paces[kind]) : std::min(pace.value_or(1000), node.paces[kind]);
  return node.speed / 1000 * pace.value_or(1000) + node.speed % 1000 * pace.value_or(1000) / 1000;
}

/// Whether one of these has had work wait while others had none who would have done it sooner: work that waits for as
/// much again is done sooner by whoever is more than half as fast.
std::optional<FavourSuspicion> unfair(AgentId manager, const std::vector<Branch>& alike) {
  for (const Branch& busy : alike) {
    if (busy.queued / busy.workers < kMuch) continue;
    // In a large team a few subordinates may be idle through faults of their own.
    FavourSuspicion found{manager, busy.worker, {}, std::max<std::size_t>(kIdleMost + 1, alike.size() / 2)};
    for (const Branch& other : alike)
      if (other.done == 0 && other.slowest * 3 >= busy.fastest * 2) found.idle.push_back(other.holder);
    if (found.idle.size() >= found.idle_least) return found;
  }
  return std::nullopt;
}

}  // namespace

std::vector<FavourSuspicion> favour_suspicions(const std::vector<OrgNode>& nodes,
                                               const std::map<AgentId, std::uint32_t>& done,
                                               const std::map<AgentId, std::uint32_t>& queued) {
  std::vector<Branch> branches(nodes.size());
  for (std::size_t i = nodes.size(); i-- > 1;) {  // parents come first
    Branch& own = branches[i];
    const AgentId holder = nodes[i].holder;
    if (nodes[i].skills != 0)
      own = {1,
             nodes[i].skills,
             count_of(done, holder),
             count_of(queued, holder),
             speed_at(nodes[i], true),
             speed_at(nodes[i], false)};
    Branch& above = branches[nodes[i].parent];
    own.holder = holder;
    if (nodes[i].skills != 0) own.worker = holder;
    if (own.workers > 0) above.worker = own.worker;
    above.workers += own.workers, above.skills |= own.skills;
    above.done += own.done, above.queued += own.queued;
    above.fastest = std::max(above.fastest, own.fastest);
    above.slowest = std::min(above.slowest, own.slowest);
  }
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<Branch>>
      teams;  // by manager, and skills of the reports
  for (std::size_t i = 1; i < nodes.size(); i++)
    if (nodes[i].parent != 0 && branches[i].workers > 0)
      teams[{nodes[i].parent, branches[i].skills}].push_back(branches[i]);
  std::vector<FavourSuspicion> all;
  for (auto team = teams.rbegin(); team != teams.rend(); ++team)
    if (const auto found = unfair(nodes[team->first.first].holder, team->second)) all.push_back(*found);
  return all;
}

}  // namespace conclave
