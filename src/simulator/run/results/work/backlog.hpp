// Finds whether the backlog of a kind of work kept growing while work was offered, and what is left of it at the end.
//
// The backlog must rise steadily, and by more than random arrivals explain. Lost units, stalls after which the system
// catches up, and an empty pipeline that fills do not count. A rise always counts if a link or message handler of the
// work's family was congested.
//
// The test reads only units of work, so it serves every kind of work. A threshold on utilisation would miss limits that
// are not resources, such as a client's sessions or a provider's quota. The test is statistical, so a short run can
// miss a slight overload.
#pragma once

#include <cstdint>
#include <optional>

#include "observers/ledgers/work_account.hpp"
#include "simulator/run/results/work/work_resources.hpp"

namespace conclave {

struct BacklogTrend {
  /// It is empty if work was offered at too few instants to tell.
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
