// The time that a sound system may take for a unit of work. It follows from the derived timers, the network and the
// planned faults, and separates a stall from recovery. It is no target for performance. It allows for:
//
//   - several rounds of the slowest timer or message, and all retries of a model call;
//   - temporary faults and their backlog, such as a partition and the requests that pile up during it;
//   - an overloaded leader, and the timeouts of faulty leaders within the fault model, which grow with each view;
//   - PBFT's view change with a full log;
//   - the execution of the largest block, and of a whole log after a restart;
//   - TCP's backoff, when lasting loss hits several retransmissions in a row, and its low rate if a crash leaves no
//     quorum without lossy connections.
//
// A derived bound is never shorter than the checker's default. It also allows for the rate at which the largest payload
// travels under a permanent `bandwidth` fault, and under lasting loss with TCP. The stored scenario records it, unless
// the check computes its own bounds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "core/estimate.hpp"
#include "simulator/run/judge/ruling.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct RunTimes;

class LivenessBounds {
 public:
  /// Borrows both arguments. The estimate has the derived options.
  LivenessBounds(const Scenario& scenario, const NetworkEstimate& estimate)
      : scenario_(scenario), estimate_(estimate) {}

  /// Returns the check at this position. The bounds that the scenario leaves out are derived.
  CheckerCatalog::Chosen check(std::size_t position) const;
  /// Writes these bounds into the scenario's resolved form.
  Value recorded_in(Value resolved) const;
  /// The times that observers can ask for. They borrow the scenario and the estimate.
  RunTimes run_times() const;

  /// The longest bound of any family or check.
  Duration longest() const;
  /// The time after which every check has judged open work. It is less than longest() if they state shorter bounds.
  Duration longest_of_checks() const;
  /// The time in which the slowest agents catch up after the last work.
  Duration catch_up() const;
  /// The time in which a fault without an end shows its effect on a component that has no workload to show it.
  Duration lasting_fault_watch() const;
  /// The time for which the lowest limit of any fault can hold a broadcast of the largest payload; 0 without a limit.
  Duration round_under_limit() const;
  /// Returns nothing unless the check at this position has a derived bound, and `stop_at` has shortened it.
  std::optional<ShortenedBound> shortened_bound(std::size_t position) const;

 private:
  /// How much of its leader timeout counts as a timer for a group that is expected to keep its first honest leader.
  enum class StableLeader : std::uint8_t { whole_timeout, half_timeout };

  /// The longest Promises::longest_bound of the family.
  Duration declared_bound(std::string_view family) const;
  /// The time from which a promised checker counts a bound that it computes itself, unless a temporary fault ends
  /// later.
  Time start_of_own_bound(std::string_view family) const;
  /// The bound for the work of a family. The family `any` stands for all.
  Duration of_family(std::string_view family) const;
  /// The time for which all agents of a sound system can be inactive while work is open.
  Duration longest_silence(std::string_view family) const;
  Duration recovery_step(std::string_view family, StableLeader stable) const;
  /// Adds the time for which lasting loss can stall a TCP connection.
  Duration with_tcp_backoff(Duration waits) const;
  Duration longest_timer(std::string_view family, StableLeader stable) const;
  /// The time for a broadcast of the largest payload and its replies.
  Duration network_round() const;
  /// The time for that broadcast at the rate that a permanent limit, or lasting loss under TCP, leaves.
  Duration impaired_round() const;
  /// The timeouts that faulty replicas cost if they lead in a row.
  Duration leader_changes() const;
  /// The longest time that timeouts which grow are excused for.
  Duration backoff_most() const;
  /// The time for the messages of those changes, if one takes longer than a timeout.
  Duration slow_leader_changes() const;
  /// The options of a promised check as written, and its derived bounds.
  Value bounded_options(const CheckerCatalog::Chosen& promised) const;
  /// The bounded options of the check at this position. A derived bound does not run while older work is being
  /// completed.
  Value with_queue_rule(std::size_t position) const;

  const Scenario& scenario_;
  const NetworkEstimate& estimate_;
  bool ignores_end_ = false;
};

}  // namespace conclave
