// The rules by which the replicas of all Byzantine protocols accept a request, and the batch of a proposal.
//
// find_batch_fault() checks the clients' signatures, then the number of requests, and then the context. PBFT passes no
// limit to it, so its backups accept a proposal with more than `batch` requests. Mysticeti validates its blocks itself,
// because they also carry bundles that no client has signed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/protocol.hpp"
#include "protocols/consensus/accusations.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/service.hpp"
#include "words/consensus/data_context.hpp"

namespace conclave {

/// Hands the service a request that `from` has sent or passed on. Returns true if the request now waits.
///
/// A request that the context rejects is refused in the view `view_number`, before its signature is verified. A
/// client that accepts refusals gets one for each copy that it has sent. The sender of a forged request is accused.
/// `context` is null if every request is valid.
bool admit_request(const View& view, AgentId from, const ClientRequestPtr& request, std::uint64_t view_number,
                   const std::shared_ptr<const DataContext>& context, Service& service, Accusations& accusations,
                   Outbox& out);

/// The maximum number of requests in a proposal, and the protocol's reason for refusing a larger one.
struct BatchLimit {
  std::size_t requests = 0;
  std::string_view reason;
};

/// Why the batch of a proposal is invalid.
struct BatchFault {
  /// The faults are in the order in which find_batch_fault() looks for them.
  enum class Kind { none, unsigned_request, too_many_requests, refused_by_context };

  Kind kind = Kind::none;
  /// The text for the refusal of the proposal. It is empty if there is no fault.
  std::string reason{};

  /// True if the proposal proves the fault to a third party, which knows neither the limit nor the context.
  bool transferable() const { return kind == Kind::unsigned_request; }
};

/// Returns the first fault of a complete batch. All honest replicas come to the same result. Each request that does not
/// wait in the service takes the time of one verification.
BatchFault find_batch_fault(const View& view, const Batch& batch, const std::shared_ptr<const DataContext>& context,
                            const Service& service, std::optional<BatchLimit> limit);

}  // namespace conclave
