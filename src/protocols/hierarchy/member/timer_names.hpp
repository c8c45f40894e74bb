// The names in the keys of a member's timers. Traces show these numbers.
#pragma once

#include <cstdint>

namespace conclave {

struct MemberTimer {
  enum : std::uint32_t {
    kRegister,                 ///< An elector stops collecting profiles for the next revision.
    kJoin,                     ///< A manager stops waiting for its subordinates to join.
    kBeat,                     ///< The next heartbeat is due.
    kSilence,                  ///< A watched member has been silent. The key's id is that member.
    kOrphan,                   ///< A member whose manager is suspected gives up its place.
    kLease,                    ///< The root probes the electors, or steps down if its lease has expired.
    kBackoff,                  ///< The tasks of a lost subordinate may be assigned again. The key's id is the incident.
    kElection,                 ///< Succession uses this name and the next one.
    kRemoval = kElection + 2,  ///< The root enacts the removals that waited for its link.
    kRootSearch,               ///< An elector that has found no root calls an election.
    kStartUp,                  ///< A worker of an elastic pool is ready. The key's id is that worker.
    kKeepAlive,                ///< Such a worker has been idle for `keep_alive`. The key's id is that worker.
    kBundleGap,                ///< The BranchBundler of a manager may send what it holds.
    kCollection,               ///< A collector sends the profiles of its block to the electors.
    kProfileTurn,              ///< A member may send its profile to the electors directly.
  };
};

}  // namespace conclave
