// The messages and the short transfers that wait to leave together for one receiver.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/outbox.hpp"

namespace conclave {

/// Remembers which transfers each merged one stands for, because its end must be reported for each of them.
class MergedTransfers {
 public:
  /// Returns the id for the merged transfer's key. No id is used twice.
  std::uint64_t add(std::vector<WorkKey> keys);
  /// Returns the keys of a merged transfer that has ended, or none if it is unknown.
  std::vector<WorkKey> finish(std::uint64_t id);
  void clear() { keys_.clear(); }

 private:
  std::map<std::uint64_t, std::vector<WorkKey>> keys_;
  std::uint64_t last_id_ = 0;
};

class HeldEntries {
 public:
  bool empty() const { return messages_.empty() && transfers_.empty(); }
  void add(RecordPtr message);
  void add(Transfer transfer);
  /// Sends all messages as one, and then all transfers as one, under a key of this `layer`. A single entry leaves as
  /// it is.
  void send(AgentId to, std::uint32_t layer, MergedTransfers& merged, Outbox& out);

 private:
  std::vector<RecordPtr> messages_;
  std::vector<Transfer> transfers_;
};

}  // namespace conclave
