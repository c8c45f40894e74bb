// Whether a replica with two instances has ever proposed two values for one slot. The instances are honest, so they
// agree unless requests reach them in different orders. A run in which they always agree tests no equivocation.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>

#include "core/advisory.hpp"
#include "core/event.hpp"
#include "core/roster.hpp"

namespace conclave {

class TwinProposals {
 public:
  /// Borrows the roster.
  explicit TwinProposals(const Roster& roster) : roster_(roster) {}

  /// Takes the `emitted` events of all agents.
  void observe(const Event& event);
  std::optional<Advisory> note() const;

 private:
  using Slot = std::tuple<AgentId, std::uint64_t, std::uint64_t>;  ///< the proposer, the view and the sequence number

  const Roster& roster_;
  std::set<AgentId> twins_;
  std::string behaviour_;                    ///< that has started them
  std::map<Slot, std::uint64_t> unmatched_;  ///< the hashes of the proposals that only one instance has made
  bool has_proposals_ = false;               ///< a protocol without leaders has none
  bool have_differed_ = false;
};

}  // namespace conclave
