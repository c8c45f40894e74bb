// The rules by which the replicas of all Byzantine protocols accept the requests of clients.
#pragma once

#include <cstdint>
#include <memory>

#include "core/protocol.hpp"
#include "protocols/consensus/accusations.hpp"
#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/service.hpp"
#include "words/consensus/data_context.hpp"

namespace conclave {

/// Hands the service a request that `from` has sent or passed on. Returns true if the request now waits.
///
/// A request that the context rejects is refused in the view `view_number`, before its signature is verified. The
/// sender of a forged request is accused. `context` is null if every request is valid.
bool admit_request(const View& view, AgentId from, const ClientRequestPtr& request, std::uint64_t view_number,
                   const std::shared_ptr<const DataContext>& context, Service& service, Accusations& accusations,
                   Outbox& out);

}  // namespace conclave
