// How verdicts name a job of a hierarchy.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>

#include "core/component.hpp"
#include "core/roster.hpp"

namespace conclave {

/// The upper half of a job's id is its owner, and the lower half is the number of the owner's request.
inline std::uint64_t job_number(std::uint64_t job) {
  return job & 0xffff'ffff;
}

inline AgentId owner_of_job(std::uint64_t job) {
  return agent(static_cast<std::uint32_t>(job >> 32));
}

inline bool has_byzantine_owner(const Roster& roster, std::uint64_t job) {
  const AgentId owner = owner_of_job(job);
  return index(owner) < roster.size() && !roster.truthful(owner);
}

/// Returns a name such as "job 2 of owner[0]".
inline std::string job_name(const Roster& roster, std::uint64_t job) {
  const AgentId owner = agent(static_cast<std::uint32_t>(job >> 32));
  if (index(owner) >= roster.size() || traits_of(ProtocolKind::kName, roster.group_of(owner).protocol).serves != "jobs")
    return fmt::format("job {}", job);
  return fmt::format("job {} of {}", job_number(job), roster.name(owner));
}

}  // namespace conclave
