// An elector may have missed the end of a job, and an offer may arrive after it. So an elected root begins an owner's
// jobs only after that owner has told it which are open (owner_messages.hpp). The first root needs no such check.
//
// The query also fences off earlier roots, so the answer stays true. The previous root could instead retransmit the end
// of each job to the electors, but it may crash first. The price is that the jobs of an owner that is down wait for it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "core/protocol.hpp"
#include "protocols/hierarchy/owner_messages.hpp"

namespace conclave {

/// True if the agent's protocol submits jobs and serves the work `jobs`. Such an owner must answer a HierarchyJobQuery.
bool owns_jobs(const Roster& roster, AgentId id);

class OwnerCheck {
 public:
  /// The member has been elected. `patience` is the time before the first repetition of a query.
  void begin(Duration patience);
  bool doubts_jobs() const { return patience_.has_value(); }
  /// True if the owner's jobs may begin. Only an agent for which owns_jobs() holds is asked.
  bool passed(const Roster& roster, AgentId owner) const;
  /// True if the job's owner has said that it has ended.
  bool ended(std::uint64_t job) const;

  /// Sends a query if one is due. The interval doubles, because the owner may be gone for ever.
  void ask(const View& view, Epoch epoch, AgentId owner, std::uint64_t latest, Outbox& out);
  /// The owner is alive, so the interval starts anew.
  void note_offer(AgentId owner);
  /// Returns false if the owner has not been asked, or has answered already.
  bool note_answer(AgentId owner, const HierarchyOpenJobs& answer);

 private:
  struct Owner {
    Time asked;
    /// The time from `asked` until the next query, or 0 before the first query.
    Duration wait{};
    std::optional<HierarchyOpenJobs> answer{};
  };
  /// The time before the first repetition of a query. It is empty until the member is elected.
  std::optional<Duration> patience_;
  std::map<AgentId, Owner> owners_;
};

}  // namespace conclave
