// One agent's replica of the unfinished tasks of continuous CBBA, with their claims and bids.
//
// The set of tasks is an observed-remove set with a version vector, so finished tasks leave nothing behind. Of two
// claims the one with the later attempt counts, then the one that is held, then the earlier one. Tasks without a claim
// are bid for by the rules of the paper.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "protocols/auction/cbba/builder.hpp"
#include "protocols/auction/cbba/tasks.hpp"
#include "words/auction/bundle_stream.hpp"

namespace conclave {

class OpenBundleTasks {
 public:
  struct Entry {
    /// The task's position in the builder.
    std::size_t position = 0;
    BundleClaim claim{};
    /// These three hold the best bid as of the last bid(), its bidder, and the time since which that bidder has won.
    Millionths bid = 0;
    AgentId winner = kNobody;
    Time winner_since{};
  };
  struct Won {
    std::uint64_t task = 0;
    Millionths worth = 0;
  };

  OpenBundleTasks(const CbbaOptions& options, const Deployment& deployment);

  const BundleTaskSource& source() const { return source_; }
  const BundleNumbering& numbering() const { return numbering_; }
  const std::map<std::uint64_t, Entry>& entries() const { return entries_; }
  BundleBuilder& builder() { return builder_; }
  const std::vector<Time>& heard() const { return builder_.beliefs().heard; }
  /// The revision grows whenever a task is added or finished, or its claim changes.
  std::uint64_t revision() const { return revision_; }

  /// Adds the task of one of this agent's requests. Requires ascending numbers.
  void issue(std::uint64_t request, Outbox& out);
  /// These three require an unfinished task.
  void finish(std::uint64_t task);
  void set_claim(std::uint64_t task, const BundleClaim& claim);
  void reopen(std::uint64_t task, Outbox& out);
  void forget_bids_of(AgentId agent);

  /// Fills the bundle. Returns true if a best bid has changed since the last call.
  bool bid(std::size_t room, Time now);
  /// Claims the first tasks of the bundle, as far as the agent has been their winner since `since`. Returns them in the
  /// order of the route.
  std::vector<Won> claim(Time since, Time stamp);

  /// Returns the next stamp of the agent's logical clock, which is never behind `now` or a stamp that it has seen.
  Time tick(Time now);
  BundleBoard board() const;
  bool is_valid(const BundleBoard& board) const;
  /// Requires a valid board. Returns true if a task or a claim has changed.
  bool merge(AgentId from, const BundleBoard& board, Outbox& out);

 private:
  bool was_issued(std::uint64_t task, const std::vector<std::uint64_t>& issued) const;
  void add(std::uint64_t task, Outbox& out);
  bool merge_tasks(const BundleBoard& board, Outbox& out);
  void merge_bids(AgentId from, const BundleBoard& board);

  AgentId self_;
  AgentRange group_;
  BundleTaskSource source_;
  BundleNumbering numbering_;
  BundleBuilder builder_;
  /// The unfinished tasks, by their numbers.
  std::map<std::uint64_t, Entry> entries_;
  /// The number of the task at each position of the builder.
  std::vector<std::uint64_t> tasks_;
  /// The positions of finished tasks, which new tasks reuse.
  std::vector<std::size_t> free_;
  /// The latest known request of each agent, by the agent's rank.
  std::vector<std::uint64_t> issued_;
  std::uint64_t revision_ = 0;
};

}  // namespace conclave
