#include "protocols/consensus/admission.hpp"

#include <string>
#include <utility>

#include "words/consensus/refusals.hpp"

namespace conclave {

bool admit_request(const View& view, AgentId from, const ClientRequestPtr& request, std::uint64_t view_number,
                   const std::shared_ptr<const DataContext>& context, Service& service, Accusations& accusations,
                   Outbox& out) {
  if (std::string reason = refusal(context, *request); !reason.empty()) {
    out.emit(refused_request(*request, view_number, reason));
    if (from == request->client && client_accepts_refusals(*context, from))
      out.send(from, view.crypto.sign(ConsensusRefusal{
                         .number = request->number, .request_digest = request->digest(), .reason = std::move(reason)}));
    return false;
  }

  const Service::Admission admission = service.admit(view, request, out);
  if (admission == Service::Admission::forged) accusations.report_invalid_signature(from, request, out);
  return admission == Service::Admission::kept;
}

BatchFault find_batch_fault(const View& view, const Batch& batch, const std::shared_ptr<const DataContext>& context,
                            const Service& service, std::optional<BatchLimit> limit) {
  using Kind = BatchFault::Kind;
  for (const ClientRequestPtr& request : batch.requests)
    if (!service.authentic(view, request)) return {Kind::unsigned_request, "a request that its client has not signed"};
  if (limit && batch.requests.size() > limit->requests) return {Kind::too_many_requests, std::string(limit->reason)};
  if (std::string reason = refusal(context, batch); !reason.empty())
    return {Kind::refused_by_context, std::move(reason)};
  return {};
}

}  // namespace conclave
