// Packs the transactions of a workload into bundles, each of which the replicas order as one request. Its owner decides
// when to seal: a client does so by size and age, and a validator of Mysticeti when it makes a block.
//
// A bundle costs the replicas one signature, one event and one reply, however many transactions it has. Each
// transaction stays a unit of work from its offer until its bundle has a result, so percentiles are exact.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/consensus/pacing.hpp"

namespace conclave {

/// The kind of work that a protocol with a Bundler serves.
inline constexpr std::string_view kTransactionsKind = "transactions";

struct SealedBundle {
  /// The numbers that the transactions have in the workload. They ascend, and there is at least one.
  std::vector<std::uint64_t> transactions;
  /// The sum of their payloads.
  std::uint32_t bytes = 0;

  /// The number of its request. The workload's numbers also grow across a restart.
  std::uint64_t number() const { return transactions.back(); }
  /// The value of ClientRequest::transactions.
  std::optional<std::uint32_t> stated_count() const {
    return transactions.size() > 1 ? std::optional(static_cast<std::uint32_t>(transactions.size())) : std::nullopt;
  }
};

class Bundler {
 public:
  void add(const Request& transaction) {
    waiting_.push_back({transaction.number, transaction.payload_bytes});
    waiting_bytes_ += transaction.payload_bytes;
  }
  bool empty() const { return waiting_.empty(); }
  std::uint64_t waiting_bytes() const { return waiting_bytes_; }

  /// Removes the oldest transactions that fit an unused budget, and at least one. Requires that some wait.
  SealedBundle seal(ByteBudget budget = ByteBudget());

  /// Enters the transactions in the work ledger, once the agent's earlier writes are durable.
  static void report_start(const View& view, std::span<const std::uint64_t> transactions, Outbox& out);
  static void report_completion(std::span<const std::uint64_t> transactions, Outbox& out);
  static void report_failure(std::span<const std::uint64_t> transactions, Outbox& out);
  /// Starts and fails a transaction that is in no bundle.
  static void refuse(const Request& transaction, Outbox& out);

 private:
  struct Transaction {
    std::uint64_t number;
    std::uint32_t bytes;
  };

  std::deque<Transaction> waiting_;
  std::uint64_t waiting_bytes_ = 0;
};

}  // namespace conclave
