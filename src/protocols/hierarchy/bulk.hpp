// Data that travel beside the messages. What is small goes as any message does; what is large would keep every message
// behind it waiting, heartbeats too, so it is a transfer, which shares the links.
#pragma once

#include <vector>

#include "core/codec.hpp"
#include "core/outbox.hpp"

namespace conclave {

/// A message is bulk when it carries more than this.
inline constexpr std::uint64_t kBulkBytes = 1 << 12;

/// Names of what a member of a hierarchy has under way.
enum HierarchyWork : std::uint32_t { kComputation, kOrderSent, kResultSent, kLoanSent, kDataSent };

/// The largest result of a task.
inline constexpr std::uint64_t kResultBytesMax = std::uint64_t{1} << 40;

/// Whether an input of this size goes from worker to worker, and so not with the order.
constexpr bool travels_directly(std::uint64_t bytes, bool direct_data) {
  return direct_data && bytes > kBulkBytes;
}

/// Bytes whose content does not matter. A Filler alone holds no more than 4 GiB.
inline std::vector<Filler> payload(std::uint64_t bytes) {
  std::vector<Filler> pieces(bytes / UINT32_MAX, Filler{UINT32_MAX});
  if (bytes % UINT32_MAX > 0) pieces.push_back({static_cast<std::uint32_t>(bytes % UINT32_MAX)});
  return pieces;
}

inline std::uint64_t size_of(const std::vector<Filler>& payload) {
  std::uint64_t bytes = 0;
  for (const Filler& piece : payload) bytes += piece.bytes;
  return bytes;
}

/// Sends a message that carries so much. True if it is a transfer, whose end comes back under `key`.
inline bool send_data(AgentId to, RecordPtr body, std::uint64_t bytes, WorkKey key, Outbox& out) {
  const bool bulk = bytes > kBulkBytes;
  bulk ? out.transfer(key, to, bytes, std::move(body)) : out.send(to, std::move(body));
  return bulk;
}

}  // namespace conclave
