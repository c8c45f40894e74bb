// Counts what each declared fault could have affected, before any draw. That tells a fault which chance or its timing
// has spared from one that could not act.
//
// An event for each delivery slows a run, so a fault is followed only until it acts, and all only up to a limit.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "core/event.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct Placement;

/// The messages that match a fault's agents or links, its kinds and its step, by their time relative to its period. For
/// a fault that affects whole steps, the other inputs of its agents count too.
struct CandidateCounts {
  std::uint64_t before = 0;
  std::uint64_t during = 0;
  std::uint64_t after = 0;  ///< The count stops at the first.
  bool is_complete = true;  ///< It is false if the limit has ended the count.
  /// The lowest `nth` or `nth_on_link` of the fault, or 0 without one. Only then is `most_of_one_agent` counted.
  std::uint64_t first_ordinal = 0;
  std::uint64_t most_of_one_agent = 0;

  void add(const CandidateCounts& other);
  /// True if no seed would bring an agent as many candidates as the fault waits for.
  bool is_far_from_first_ordinal() const;
};

class FaultCandidates final : public Observer {
 public:
  /// The limit on the events, each multiplied by the number of faults that it is compared with.
  static constexpr std::uint64_t kComparisonsMost = 1'000'000;

  /// Subscribes itself if a fault needs it. Borrows the scenario.
  FaultCandidates(const Scenario& scenario, const Placement& placement, RunOptions& options);
  ~FaultCandidates() override;

  EventKinds interests() const override;
  bool reads_record(const RecordType& kind) const override;
  void observe(const Event& event) override;

  /// `entry` is a position in the resolved `faults`. The counts of a fault that has acted mean nothing.
  CandidateCounts of(std::uint32_t entry) const;
  /// If no agent of an attack's groups has had the role that it needs, returns what is sent in that role
  /// (core/faults/attacked_roles.hpp). Otherwise it returns an empty text. Requires that the attack has not acted.
  std::string_view absent_role(const BehaviourFault& fault) const;

 private:
  class Watch;

  std::vector<std::unique_ptr<Watch>> open_;
  std::map<std::uint32_t, CandidateCounts> counts_;  ///< The watches write into these.
  std::map<std::uint32_t, CandidateCounts> role_counts_;
  std::uint64_t comparisons_ = 0;
  bool has_shrunk_ = false;
  bool* interests_shrunk_ = &has_shrunk_;  ///< see RunOptions::interests_shrunk
};

}  // namespace conclave
