// The sizes of arriving messages, for agents with `handling_per_mb`.
//
// No representation of a message in flight or in an inbox has room for its size, and runs without that key shall not
// pay for one. So the receiver encodes the body again. A cache saves the other receivers of a broadcast that work.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/record.hpp"
#include "simulator/engine/copy_id.hpp"

namespace conclave {

/// Each thread of an executor has its own.
class MessageSizes {
 public:
  /// Notes a transfer, whose data are not part of its body.
  void add_transfer(const CopyId& id, std::uint64_t bytes);
  /// Forgets a transfer that its receiver has handled. It does nothing for another message.
  void remove_transfer(const CopyId& id);

  /// The size of a message without the network's headers, or that of a transfer's data.
  std::uint64_t bytes_of(const CopyId& id, const Record& body);

 private:
  struct Cached {
    AgentId from = kNobody;
    std::uint64_t number = 0;
    std::uint64_t bytes = 0;
  };

  std::vector<Cached> cache_;  ///< It is empty until its first use.
  std::map<std::pair<AgentId, std::uint64_t>, std::uint64_t> transfers_;
  Encoding scratch_;
};

}  // namespace conclave
