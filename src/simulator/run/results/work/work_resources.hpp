// Two bottlenecks of a kind of work that the utilisations of the whole run do not show.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/checker.hpp"
#include "observers/ledgers/work_account.hpp"
#include "simulator/run/results/usage/bottleneck.hpp"

namespace conclave {

/// From this utilisation over the whole period of the work, a resource is the bottleneck of a saturated run.
inline constexpr double kBottleneckLeast = 0.8;

struct Bottleneck {
  std::string name;
  double utilisation = 0;
  std::string host{};  ///< It is empty unless the resource is a link or processor of one host.
  ResourceUse::Kind kind = ResourceUse::Kind::uplink;
  AgentId user = kNobody;   ///< The first agent of the host, or of the group of rotating leaders.
  std::string core_link{};  ///< The name of the resource if it is a core link.
};

class WorkResources {
 public:
  /// Borrows both arguments. The facts are those of the run or of one instance.
  WorkResources(const PartResources& resources, const RunFacts& facts) : resources_(resources), facts_(facts) {}

  /// A link or message handler of the work's family that was busy throughout the offers, with a long queue.
  std::optional<Bottleneck> congested(const WorkAccount& account, Time end) const;
  /// Rotating leaders send their proposals one after the other, so their uplinks act as one, although each is mostly
  /// idle. Nothing unless the proposals took most of the time.
  std::optional<Bottleneck> rotating_uplinks(const WorkAccount& account, Time end) const;
  /// Names the resource by its agents.
  Bottleneck named(const ResourceUse& use) const;
  const RunFacts& facts() const { return facts_; }

 private:
  std::vector<const Group*> family_groups(const WorkAccount& account, Time end) const;

  const PartResources& resources_;
  const RunFacts& facts_;
};

}  // namespace conclave
