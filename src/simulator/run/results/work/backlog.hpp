// Finds whether the backlog of a kind of work kept growing while work was offered, and what is left of it at the end.
//
// The backlog must rise steadily, and by more than random arrivals explain. Lost units, stalls after which the system
// catches up, and an empty pipeline that fills do not count. A rise always counts if a link or message handler of the
// work's family was congested, unless the work has no workload and was all offered in a fraction of its least latency.
//
// The result is never `false` if far fewer units ended than were offered, where lost units count as ended. Such a
// shortfall is an overload if service went on and the waits grew. An outage or a pipeline that fills gives no result.
//
// The test reads only units of work, so it serves every kind of work. A threshold on utilisation would miss limits that
// are not resources, such as a client's sessions or a provider's quota. The test is statistical, so a short run can
// miss a slight overload.
//
// tests/cli/results/rates_test.py tries it on an M/D/1 queue with 4,000 arrivals and 40 seeds. No run is saturated at a
// load of 0.8, and all are at 1.1. It also serves 6 s of arrivals in four orders. None of these is saturated at a load
// of 0.7 or 0.8, and all are from 1.3 to 3.
//
// Open units are merely in flight, and give no warning, if their kind has a workload or many offers, the system is
// neither saturated nor stopped, and none has waited unusually long. That means longer than twice the worst latency, or
// than a quarter of the time since the offers began. For a closed loop's last requests, only the first of these bounds
// applies. Under a load that lasts until the end, neither applies to a unit that a live worker is executing on time.
#pragma once

#include <cstdint>
#include <optional>

#include "observers/ledgers/work_account.hpp"
#include "simulator/run/results/work/work_resources.hpp"

namespace conclave {

struct BacklogTrend {
  /// It is empty if work was offered at too few instants to tell, or if a large shortfall has another cause.
  std::optional<bool> saturated{};
  double growth_per_s = 0;  ///< in units, over the part of the period in which it grew; 0 unless saturated
  /// The time from the start of the offers until the last completion.
  Duration loaded{};
  /// The open units are those that a sound run has in flight at any time.
  bool only_in_flight = true;
  /// The bottleneck of saturated work, in case no resource was busy for the whole period of the work.
  std::optional<Bottleneck> bottleneck{};
};

BacklogTrend backlog_trend(const WorkAccount& account, Time end, const WorkResources& resources);

}  // namespace conclave
