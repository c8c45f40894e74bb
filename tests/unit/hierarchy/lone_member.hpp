// The surroundings in which one part of a hierarchy's member runs alone: a view, an outbox and the shared state.
#pragma once

#include <cstdint>
#include <vector>

#include "protocols/hierarchy/member/detail/leadership.hpp"
#include "protocols/hierarchy/member/member_options.hpp"
#include "protocols/hierarchy/member/place.hpp"

namespace conclave {

/// One of 8 members, of which the first 3 are electors. Agent 8 owns jobs.
struct LoneMember {
  static constexpr std::uint32_t kMembers = 8;

  explicit LoneMember(std::uint32_t rank)
      : members(roster.add("member", kMembers, "hierarchy_member")),
        owner(roster.add("owner", 1, "job_owner").first),
        crypto(keys, agent(rank), {}),
        view{agent(rank), Time(), members, roster, random, crypto} {}

  Deployment deployment() const { return {roster, roster.group_of(view.self), view.self}; }

  /// The receivers of the messages of this kind in the outbox.
  template <class Kind>
  std::vector<AgentId> receivers() const {
    std::vector<AgentId> all;
    for (const Effect& effect : out.effects())
      if (const auto* send = std::get_if<Send>(&effect); send && send->body->as<Kind>())
        send->to.each(view.self, [&](AgentId to, std::uint32_t) { all.push_back(to); });
    return all;
  }
  /// The events of this kind in the outbox.
  template <class Kind>
  std::vector<Kind> events() const {
    std::vector<Kind> all;
    for (const Effect& effect : out.effects())
      if (const Kind* event = emitted_as<Kind>(effect)) all.push_back(*event);
    return all;
  }

  Roster roster;
  AgentRange members;
  AgentId owner;
  KeyRing keys{SignatureScheme::modelled, 1, kMembers + 1};
  Random random{Stream(1, "member")};
  Crypto crypto;
  View view;
  Outbox out;

  MemberOptions options;
  Leadership leadership{{agent(0), 3}, agent(0)};
  MemberPlace place;
};

/// A node of a worker that executes all tasks.
inline OrgNode worker_node(std::uint32_t member, std::uint32_t parent) {
  return {.position = member, .holder = agent(member), .parent = parent, .skills = 1, .speed = 1'000'000'000};
}

}  // namespace conclave
