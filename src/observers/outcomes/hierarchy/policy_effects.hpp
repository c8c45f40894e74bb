// The effects of `staffing`, `on_failure` and `worker_loss_limit` in a run.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/outcome.hpp"
#include "core/summary_figures.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/outcomes/values.hpp"
#include "words/hierarchy/policy_events.hpp"

namespace conclave {

class PolicyEffects {
 public:
  /// Borrows the timeline and what `facts` refers to.
  PolicyEffects(const RunFacts& facts, const FaultTimeline& faults)
      : roster_(facts.roster), estimate_(facts.estimate), faults_(faults) {}

  static bool reads_record(const RecordType& kind);
  /// Takes emitted events.
  void observe(const Event& event);

  /// True if the root has left the member without a place because no deadline needs it.
  bool is_spare(AgentId member) const { return spares_.contains(member); }
  /// True if the root keeps spares because it expects to meet the deadlines without them.
  bool withholds_spares() const { return is_staff_sufficient_ && !spares_.empty(); }
  bool is_abandoned(std::uint64_t job) const { return abandoned_.contains(job); }
  /// Says how many of the lost workers were up, for the tasks that have reached `worker_loss_limit`.
  std::string lost_workers_text() const;

  void add_to(OrderedJson& outcome) const;
  void add_figures(SummaryFigures& figures, std::uint64_t offered_jobs) const;

 private:
  struct LostWorkers {
    std::uint64_t all = 0;
    std::uint64_t up = 0;
  };

  void follow_staff(const Event& event);
  void follow_losses(const Event& event);

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  const FaultTimeline& faults_;
  std::map<std::uint64_t, Duration> deadlines_;  ///< They are kept by job until the first staff is chosen.
  std::optional<StaffChosen> first_staff_;
  Duration first_deadline_{};
  std::uint32_t members_most_ = 0;
  std::uint64_t unmet_choices_ = 0;
  bool is_staff_sufficient_ = false;  ///< The latest choice was predicted to meet the deadlines.
  std::set<AgentId> spares_;
  std::set<std::uint64_t> abandoned_;
  std::set<AgentId> live_suspects_;  ///< These were up during the silence of their latest suspicion.
  std::map<std::pair<std::uint64_t, std::uint32_t>, LostWorkers> losses_;  ///< The key is a job and its task.
  LostWorkers losses_of_failed_;
};

}  // namespace conclave
