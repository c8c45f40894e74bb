// Decides when a replica sends a CongestionHint, and to which clients.
//
// A replica is congested from the first retry that reaches it over a reduced link until the link is as fast as usual.
// A hint goes to a whole block of a client's group, because a client that learned of the queue only through that queue
// would have retried many times by then. Only a request causes a hint, so an idle group sends none.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "core/units.hpp"
#include "protocols/consensus/client_session.hpp"

namespace conclave {

class HintSchedule {
 public:
  /// Takes a request of a client in `group`. Returns the clients that must now be told `reduced_rate`, which is zero
  /// for a healthy link.
  std::optional<AgentRange> on_request(Time now, AgentRange group, AgentId client, std::uint64_t number,
                                       Bandwidth reduced_rate);
  /// True if requests over a healthy link need not be passed to on_request().
  bool is_idle() const { return hinted_at_.empty() && latest_numbers_.empty(); }

 private:
  bool is_congested_ = false;
  /// The latest request of each session that has arrived over the reduced link, until the replica is congested.
  std::map<ClientSession, std::uint64_t> latest_numbers_;
  /// The time of each block's last hint, by the block's first client.
  std::map<AgentId, Time> hinted_at_;
  /// The earliest time for the next hint, so that hints take at most a tenth of the link.
  Time next_hint_at_{};
};

}  // namespace conclave
