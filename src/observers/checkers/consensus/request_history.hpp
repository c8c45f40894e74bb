// When each request was issued, executed and completed, by the agents within the SafetyScope. The checkers of an
// instance share one history through a WorkView.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/containers/packed_table.hpp"
#include "core/faults/fault_events.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/ledgers/agent_table.hpp"
#include "observers/ledgers/consensus/short_digest.hpp"
#include "observers/ledgers/packed_place.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

class RequestHistory final : public Observer {
 public:
  using Name = std::pair<AgentId, std::uint64_t>;  ///< The client, and its number for the request.

  /// A client that restarts can issue a request again. Flags take a whole column, so that rows have no padding.
  struct Issue {
    Time first_at = kStartOfRun;
    PackedPlace at{EventPlace()};  ///< The latest issue.
    std::uint64_t read_only = 0;
    std::uint64_t has_previous = 0;
    std::uint64_t previous = 0;  ///< The client's latest completed request at that time.
  };
  /// The first execution of a request with one result.
  struct Execution {
    PackedPlace at;
    std::uint64_t order;  ///< The value of observed() at this event.
    std::uint64_t slot;
    std::uint64_t position;  ///< The request's position within the slot.
    ShortDigest value;       ///< The value of the slot.
    ShortDigest result;
  };
  struct Completion {
    PackedPlace at;
    std::uint64_t request;
    std::uint64_t order;
    ShortDigest result;
    Issue issue;
    std::uint64_t is_first;      ///< No completion of the request precedes it.
    std::uint64_t was_executed;  ///< The request's first execution precedes it, and has this result.

    Name name() const { return {at.place().agent, request}; }
  };

  explicit RequestHistory(const RunFacts& facts) : scope_(facts.roster), replicas_(facts.roster) {}

  EventKinds interests() const override { return {EventKind::emitted}; }
  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<RequestIssued, Executed, RequestCompleted, FaultInjected>(kind);
  }
  void observe(const Event& event) override;

  /// A count of events that grows with each issue, execution and completion. It orders those of one instant.
  std::uint64_t observed() const { return observed_; }
  /// Returns the first execution with each result, in the order in which they happened.
  std::vector<Execution> executions(const Name& request) const;
  std::optional<Execution> execution(const Name& request, const ShortDigest& result) const;
  /// Calls visit(client, execution) for each result of each request.
  template <class Visit>
  void each_execution(const Visit& visit) const {
    for (const auto& client : clients_)
      client.second.executions.each([&](std::uint64_t, const Execution& first) { visit(client.first, first); });
    for (const auto& [request, other] : other_results_) visit(request.first, other);
  }
  /// All completions in the order in which they happened, including the repeated ones.
  const PackedTable<Completion>& completions() const { return completions_; }
  /// The key of a request's first completion in completions(). Requires one.
  std::uint64_t first_completion(const Name& request) const {
    return *clients_.at(request.first).first_completions.get(request.second);
  }

 private:
  /// The tables have the number of the request as their key.
  struct Client {
    PackedTable<Issue> issues;
    PackedTable<Execution> executions;
    PackedTable<std::uint64_t> first_completions;
    std::optional<std::uint64_t> last_completed;
  };
  struct LastExecution {
    std::uint64_t slot = 0, position = 0;
  };

  void on_executed(const Event& event, const Executed& executed);

  const SafetyScope scope_;
  AgentTable<LastExecution> replicas_;
  std::map<AgentId, Client> clients_;
  std::multimap<Name, Execution> other_results_;
  PackedTable<Completion> completions_;
  std::uint64_t observed_ = 0;
};

}  // namespace conclave
