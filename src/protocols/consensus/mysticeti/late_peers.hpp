// The peers that have stalled a validator by keeping its query open. Late answers lengthen the time for which a query
// holds others back, so a faulty peer could otherwise attract every query for a block that it withholds.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

#include "core/time.hpp"

namespace conclave {

class MysticetiLatePeers {
 public:
  bool contains(std::uint32_t peer) const { return late_.contains(peer); }

  /// Call it at the end of each retry of a stall.
  void note_retry(Time now) { last_retry_at_ = now; }
  /// The stall is over. The late peers stay late.
  void note_progress() { last_retry_at_.reset(); }

  /// Call it during a retry, for a query that is still open. Returns true if the peer is late, because the query has
  /// been open for the whole time since the previous retry.
  bool note_open_query(std::uint32_t peer, Time sent_at) {
    if (last_retry_at_ && sent_at <= *last_retry_at_) late_.insert(peer);
    return contains(peer);
  }
  /// An answer of the peer has let the DAG grow.
  void note_useful_answer(std::uint32_t peer) { late_.erase(peer); }

 private:
  std::set<std::uint32_t> late_;
  std::optional<Time> last_retry_at_;
};

}  // namespace conclave
