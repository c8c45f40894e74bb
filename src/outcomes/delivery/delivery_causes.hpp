// Collects the evidence that delivery layers give of why messages are missing or late.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "core/event.hpp"
#include "core/roster.hpp"

namespace conclave {

/// Copies that were neither received nor given up when the run ended.
struct MissingCopies {
  std::uint64_t receiver_down = 0;
  std::uint64_t sender_failed = 0;  ///< it is down, or has lost its state
  std::uint64_t offered_while_down = 0;
  std::uint64_t not_submitted = 0;  ///< its sender was busy or paused
};

class DeliveryCauses {
 public:
  /// Borrows the roster.
  explicit DeliveryCauses(const Roster& roster) : roster_(&roster), agents_(roster.size()) {}

  void submitted(AgentId author, std::uint64_t copies) { agents_[index(author)].copies += copies; }
  /// The author has been told that a copy has ended in this state.
  void given_up(AgentId author, AgentId to, const std::string& state);
  /// Takes any emitted event.
  void observe(const Event& event);
  /// One clause for each kind of evidence; see Outcome::causes().
  std::vector<std::string> clauses(const MissingCopies& missing) const;

 private:
  struct Agent {
    std::uint64_t copies = 0;         ///< that it submitted
    std::uint64_t highest_token = 0;  ///< a lower bound on the messages of its reliable layer
    std::uint64_t retransmissions = 0;
  };

  void add_retransmissions(std::vector<std::string>& clauses) const;

  const Roster* roster_;
  std::vector<Agent> agents_;
  std::map<std::string, std::uint64_t> given_up_;      ///< copies of the workload, by reason
  std::map<std::string, std::uint64_t> dead_letters_;  ///< of agents whose protocols report no copies
  /// Of the latest dead letter, by sender, receiver and state. It can carry any number of the workload's copies.
  std::map<std::tuple<AgentId, AgentId, std::string>, std::string> reasons_;
  std::map<std::string, std::uint64_t> skipped_;
  std::map<std::string, std::uint64_t> refused_;
  std::uint64_t too_old_ = 0;
  std::uint64_t no_room_ = 0;
  std::uint64_t held_ = 0;
  std::uint64_t drained_ = 0;
};

}  // namespace conclave
