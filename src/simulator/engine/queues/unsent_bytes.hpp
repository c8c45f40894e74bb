// The bytes of an agent's messages that have not entered its link yet.
#pragma once

#include <cstdint>

#include "core/ids.hpp"
#include "simulator/engine/queues/slot_map.hpp"

namespace conclave {

class UnsentBytes {
 public:
  /// True if no message waits.
  bool empty() const { return of_receivers_.empty(); }
  std::uint64_t total() const { return total_; }
  std::uint64_t to(AgentId receiver) const {
    const std::uint64_t* bytes = of_receivers_.find({index(receiver)});
    return bytes ? *bytes : 0;
  }

  void add(AgentId receiver, std::uint64_t bytes) {
    of_receivers_[{index(receiver)}] += bytes;
    total_ += bytes;
  }

  void remove(AgentId receiver, std::uint64_t bytes) {
    std::uint64_t* unsent = of_receivers_.find({index(receiver)});
    if (!unsent) return;  // Only a message without bytes can have no entry.
    *unsent -= bytes;
    total_ -= bytes;
    if (*unsent == 0) of_receivers_.erase({index(receiver)});
  }

 private:
  SlotMap<1, std::uint64_t> of_receivers_;
  std::uint64_t total_ = 0;
};

}  // namespace conclave
