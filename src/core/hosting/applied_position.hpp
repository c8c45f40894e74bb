// How far a replica's executor has got in the log. The application's store records this with the results of each block,
// so it outlives the process, and a replay after a restart from disk need not execute those requests again.
#pragma once

#include <compare>
#include <cstdint>

namespace conclave {

struct AppliedPosition {
  std::uint64_t slot = 0;
  std::uint64_t requests = 0;  ///< The requests of that slot up to this position, inclusive.
  auto operator<=>(const AppliedPosition&) const = default;
};

/// The disk of a simulated agent has this interface beside DiskView. Its operations take no time.
class AppliedPositionStore {
 public:
  /// Returns the highest recorded position, or the start of the log if the disk is new.
  virtual AppliedPosition applied_position() const = 0;
  virtual void record_applied(AppliedPosition position) const = 0;

 protected:
  AppliedPositionStore() = default;
  ~AppliedPositionStore() = default;
};

}  // namespace conclave
