// When the executors of replicas with `execution` were busy, and how far ordering ran ahead of them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/estimate.hpp"
#include "core/event.hpp"
#include "core/options/time_window.hpp"
#include "core/roster.hpp"

namespace conclave {

class ExecutorLedger final : public Observer {
 public:
  struct Busiest {
    AgentId replica = kNobody;  ///< It is kNobody if no executor was busy.
    double share = 0;
  };

  /// True if an agent of the group has `execution`.
  static bool has_executors(const NetworkEstimate& estimate, const Group& group);
  /// True if an agent of the roster's groups has `execution`.
  static bool has_executors(const NetworkEstimate& estimate, const Roster& roster);

  EventKinds interests() const override { return {EventKind::emitted, EventKind::stopped}; }
  bool reads_record(const RecordType& kind) const override;
  void observe(const Event& event) override;

  /// The executor in the roster's groups that was busy for the largest share of the period.
  Busiest busiest(const Roster& roster, TimeWindow period) const;
  /// The most unfinished blocks beside which a replica went on ordering.
  std::uint64_t lag_max() const { return lag_max_; }
  /// True if an executor of these agents has held back a reply, or the completion of work.
  bool has_delayed_results(AgentRange agents) const;

 private:
  struct OneExecutor {
    std::vector<TimeWindow> periods;  ///< They ascend, and do not overlap.
    std::optional<Time> busy_since;   ///< The beginning of a block that has not ended.
    Time free_at{};                   ///< The end of its last block, which a paused replica does not report.
    bool has_delayed_results = false;

    void note_blocks(TimeWindow period);
    void add_period(TimeWindow period);
    Duration time_within(TimeWindow window) const;
  };

  void abandon_block(AgentId replica, Time at);

  std::map<AgentId, OneExecutor> executors_;
  std::uint64_t lag_max_ = 0;
};

}  // namespace conclave
