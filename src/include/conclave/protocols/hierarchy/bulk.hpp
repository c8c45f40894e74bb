// Sends the inputs and results of tasks. Small data travel as ordinary messages. Large data would block the messages
// behind them, including heartbeats, so they travel as transfers, which share the links.
#pragma once

#include <algorithm>
#include <vector>

#include "core/codec.hpp"
#include "core/outbox.hpp"

namespace conclave {

/// Data above this size are sent as a transfer.
inline constexpr std::uint64_t kBulkBytes = 1 << 12;

/// The names in the WorkKeys of a member's computations and transfers.
enum HierarchyWork : std::uint32_t { kComputation, kOrderSent, kResultSent, kLoanSent, kDataSent };

/// The largest result of a task.
inline constexpr std::uint64_t kResultBytesMax = std::uint64_t{1} << 40;

/// Whether an input of this size goes from worker to worker, and so not with the order.
constexpr bool travels_directly(std::uint64_t bytes, bool direct_data) {
  return direct_data && bytes > kBulkBytes;
}

/// Returns filler of this size, in pieces, because one Filler holds less than 4 GiB. It ends at 1 PiB, because an order
/// that a Byzantine manager has altered could otherwise exhaust the memory. A transfer still has its full size.
inline std::vector<Filler> payload(std::uint64_t bytes) {
  bytes = std::min(bytes, std::uint64_t{1} << 50);
  std::vector<Filler> pieces(bytes / UINT32_MAX, Filler{UINT32_MAX});
  if (bytes % UINT32_MAX > 0) pieces.push_back({static_cast<std::uint32_t>(bytes % UINT32_MAX)});
  return pieces;
}

inline std::uint64_t size_of(const std::vector<Filler>& payload) {
  std::uint64_t bytes = 0;
  for (const Filler& piece : payload) bytes += piece.bytes;
  return bytes;
}

/// Sends `body`, which carries `bytes` of data. Returns true if it became a transfer, whose end is reported under
/// `key`.
inline bool send_data(AgentId to, RecordPtr body, std::uint64_t bytes, WorkKey key, Outbox& out) {
  const bool bulk = bytes > kBulkBytes;
  if (bulk) {
    out.transfer(key, to, bytes, std::move(body));
  } else {
    out.send(to, std::move(body));
  }
  return bulk;
}

}  // namespace conclave
