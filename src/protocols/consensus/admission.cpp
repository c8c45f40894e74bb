#include "protocols/consensus/admission.hpp"

#include <string>
#include <utility>

namespace conclave {

bool admit_request(const View& view, AgentId from, const ClientRequestPtr& request, std::uint64_t view_number,
                   const std::shared_ptr<const DataContext>& context, Service& service, Accusations& accusations,
                   Outbox& out) {
  if (std::string reason = refusal(context, *request); !reason.empty()) {
    out.emit(refused_request(*request, view_number, std::move(reason)));
    return false;
  }
  const Service::Admission admission = service.admit(view, request, out);
  if (admission == Service::Admission::forged) accusations.report_invalid_signature(from, request, out);
  return admission == Service::Admission::kept;
}

}  // namespace conclave
