// Collects the evidence that delivery layers give of why messages are missing or late.
//
// Under `witness`, a copy does not count as missing if it is recent or if either end was down. Heartbeats at the end of
// a run therefore cause no warning.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "core/event.hpp"
#include "core/results/run_cause.hpp"
#include "core/roster.hpp"
#include "observers/ledgers/connectivity.hpp"
#include "observers/ledgers/delivery/message_work.hpp"
#include "words/delivery/events.hpp"

namespace conclave {

class DeliveryCauses {
 public:
  /// Borrows the work, and what `facts` refers to.
  DeliveryCauses(const RunFacts& facts, const MessageWork& work);

  void submitted(AgentId author, std::uint64_t copies) { agents_[index(author)].copies += copies; }
  /// The author has been told that a copy was given up.
  void given_up(AgentId author, const MessageSettled& settled);
  static bool reads_record(const RecordType& kind);
  /// Accepts any emitted event, and needs those for which reads_record() is true.
  void observe(const Event& event);
  /// Returns one clause for each kind of evidence; see Outcome::causes().
  RunCauses clauses(Time end) const;

 private:
  struct Agent {
    std::uint64_t copies = 0;         ///< The number of copies that it has submitted.
    std::uint64_t highest_token = 0;  ///< A lower bound on the number of its reliable layer's messages.
    std::uint64_t retransmissions = 0;
    std::int64_t buffered = 0;  ///< The messages that its ordering layers have buffered and not released.
    bool elects = false;        ///< It has entered a view of a consensus protocol.
  };
  struct MissingCopies;

  bool is_cut_off(AgentId sender, AgentId receiver, Time at) const;
  /// No option of the layers helps with such a receiver.
  bool is_unreachable(AgentId sender, AgentId receiver, Time at) const;
  MissingCopies missing_copies(Time end) const;
  void on_gap(AgentId receiver, const GapSkipped& gap);
  void add_lost_majority(const Group& group, Time end, RunCauses& clauses) const;
  void add_missing_predecessor(Time end, RunCauses& clauses) const;
  void add_retransmissions(RunCauses& clauses) const;

  const Roster* roster_;
  const NetworkEstimate* estimate_;
  const MessageWork* work_;
  const Connectivity* connectivity_;  ///< It may be null.
  std::vector<Agent> agents_;
  /// The reason for each copy of the workload, by author, life, number and receiver.
  std::map<std::tuple<AgentId, std::uint64_t, std::uint64_t, AgentId>, std::string> given_up_;
  /// Counts by reason, for the agents whose protocols report no copies.
  std::map<std::string, std::uint64_t> dead_letters_;
  /// The reason of the latest dead letter, by sender, receiver and state. That dead letter can carry any number of the
  /// workload's copies.
  std::map<std::tuple<AgentId, AgentId, std::string>, std::string> reasons_;
  /// The copies that were given up only because of an earlier dead letter, by sender and token.
  std::set<std::pair<AgentId, std::uint64_t>> dependants_;
  std::set<RunCause> skipped_;  ///< The explanations of the gaps that ordering layers have skipped.
  std::map<std::string, std::uint64_t> refused_;
  std::uint64_t too_old_ = 0;
  std::uint64_t no_room_ = 0;
  std::uint64_t held_ = 0;
  std::uint64_t drained_ = 0;
};

}  // namespace conclave
