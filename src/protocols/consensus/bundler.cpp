#include "protocols/consensus/bundler.hpp"

#include <limits>
#include <string>

#include "core/assert.hpp"
#include "core/work_events.hpp"
#include "protocols/consensus/persistence.hpp"

namespace conclave {

namespace {

WorkUnitStarted start_of_transaction(std::uint64_t number) {
  return {.kind = std::string(kTransactionsKind), .number = number, .request = number};
}

WorkUnitEnded end_of_transaction(std::uint64_t number, bool failed) {
  return {.kind = std::string(kTransactionsKind), .number = number, .failed = failed};
}

}  // namespace

SealedBundle Bundler::seal(ByteBudget budget) {
  SealedBundle bundle;
  for (; !waiting_.empty(); waiting_.pop_front()) {
    const Transaction next = waiting_.front();
    if (next.bytes > std::numeric_limits<std::uint32_t>::max() - bundle.bytes || !budget.take(next.bytes)) break;
    bundle.bytes += next.bytes;
    bundle.transactions.push_back(next.number);
  }

  CONCLAVE_ASSERT(!bundle.transactions.empty());
  waiting_bytes_ -= bundle.bytes;
  return bundle;
}

void Bundler::report_start(const View& view, std::span<const std::uint64_t> transactions, Outbox& out) {
  for (const std::uint64_t number : transactions) emit_when_durable(view, start_of_transaction(number), out);
}

void Bundler::report_completion(std::span<const std::uint64_t> transactions, Outbox& out) {
  for (const std::uint64_t number : transactions) out.emit(end_of_transaction(number, false));
}

void Bundler::report_failure(std::span<const std::uint64_t> transactions, Outbox& out) {
  for (const std::uint64_t number : transactions) out.emit(end_of_transaction(number, true));
}

void Bundler::refuse(const Request& transaction, Outbox& out) {
  out.emit(start_of_transaction(transaction.number));
  out.emit(end_of_transaction(transaction.number, true));
}

}  // namespace conclave
