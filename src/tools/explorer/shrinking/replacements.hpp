// Proposes lists in which one wider fault stands for several: an outage of a link for lost messages, a pause or a crash
// for the faults around one agent. Removal alone cannot reach these, because it stays within one execution.
#pragma once

#include <compare>
#include <cstddef>
#include <optional>
#include <vector>

#include "tools/explorer/adversary.hpp"
#include "tools/explorer/generation/sampler.hpp"
#include "tools/explorer/shrinking/fault_trials.hpp"

namespace conclave {

/// How hard a list of faults is to understand; less is better.
struct Intricacy {
  std::size_t packets = 0;  ///< faults that select single packets of a stream
  std::size_t faults = 0;
  std::size_t scattered = 0;  ///< faults that select messages at random, or by several ranges of ordinals
  auto operator<=>(const Intricacy&) const = default;
};

/// The first times at which an agent sends or emits something, more than half a hop apart.
std::vector<Time> first_steps(const ExecutionLog& log, Duration hop);

class Replacements : Sampler {
 public:
  /// Executes the case once. Borrows the other arguments. Proposals stay within the fault model.
  Replacements(FaultTrials& trials, FaultCase failing, const Adversary& model, Random& random);

  Intricacy intricacy() const { return intricacy_; }
  /// By how many steps replacements could lower the intricacy at best.
  std::size_t room() const;
  /// A case with no more faults, or nothing if the draw was outside the fault model. Requires room. Faults that
  /// stand alone may move to one of the `starts`.
  std::optional<FaultCase> propose(const std::vector<Time>& starts);

 private:
  /// The messages or agents that an entry has affected, or that a new fault is to affect. For a behaviour, both the
  /// senders and the receivers are its agents.
  struct Reach {
    std::size_t entry = 0;
    Deviation::Act act = Deviation::Act::lose;
    AgentSet senders = 0, receivers = 0;
    std::vector<const RecordType*> kinds{};  ///< empty for all
    Time first{}, last{};
    Duration delay{};
    bool of_link = true;

    void include(const Reach& other);
    bool covers(const Reach& other) const;
  };

  void add_link_fault(std::size_t entry, const ExecutionLog& log);
  void add_behaviour(std::size_t entry, const ExecutionLog& log);
  Reach widened(Reach reach);
  Duration draw_length(const Reach& reach);
  std::optional<Value> fault_for(const Reach& reach) const;

  const Scenario& scenario_;
  const Adversary& model_;
  const Duration hop_;
  const FaultCase failing_;
  std::vector<Reach> reaches_;  ///< one for each entry that can be replaced
  Intricacy intricacy_;
};

}  // namespace conclave
