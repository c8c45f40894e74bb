#include "protocols/consensus/mysticeti/transactions.hpp"

#include <algorithm>

#include "protocols/consensus/persistence.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

const MysticetiBundle* MysticetiTransactions::bundle(const View& view, ByteBudget budget,
                                                     const std::set<RequestName>& in_blocks, Service& service) {
  const auto idle = [](const Session& session) { return !session.bundle.request; };
  const auto in_no_block = [&](const Session& session) {
    return !idle(session) && !in_blocks.contains({view.self, session.bundle.request->number});
  };
  if (bundler_.empty() || std::ranges::any_of(sessions_, in_no_block)) return nullptr;

  const auto rank = static_cast<std::uint32_t>(std::ranges::find_if(sessions_, idle) - sessions_.begin());
  if (rank == kSessionsMax) return nullptr;

  const SealedBundle sealed = bundler_.seal(budget);
  const ClientRequestPtr request =
      view.crypto.sign(ClientRequest{.client = view.self,
                                     .number = ClientSession{view.self, rank}.number(sealed.number()),
                                     .operation = {sealed.bytes},
                                     .transactions = sealed.stated_count()});
  return reopen({request, sealed.transactions}, service) ? &sessions_[rank].bundle : nullptr;
}

bool MysticetiTransactions::reopen(const MysticetiBundle& bundle, Service& service) {
  const std::uint32_t rank = bundle.request->session().rank;
  if (!service.keep(bundle.request)) return false;
  if (rank >= sessions_.size()) sessions_.resize(std::size_t{rank} + 1);
  sessions_[rank] = {bundle};
  return true;
}

void MysticetiTransactions::issue(const View& view, const std::vector<ClientRequestPtr>& requests, Outbox& out) {
  for (Session& session : sessions_) {
    const auto& [request, transactions] = session.bundle;
    if (!request || session.issued || std::ranges::find(requests, request) == requests.end()) continue;
    session.issued = true;
    Bundler::report_start(view, transactions, out);
    emit_when_durable(view, RequestIssued{.request = transactions.back(), .digest = request->digest()}, out);
  }
}

void MysticetiTransactions::complete(const Service& service, Outbox& out) {
  for (Session& session : sessions_) {
    const auto& [request, transactions] = session.bundle;
    if (!request || !service.executed(*request)) continue;
    out.emit(RequestCompleted{.request = transactions.back(), .result = service.result_of(*request)});
    Bundler::report_completion(transactions, out);
    session = {};
  }
}

std::vector<MysticetiBundle> MysticetiTransactions::open_bundles() const {
  std::vector<MysticetiBundle> bundles;
  for (const Session& session : sessions_)
    if (session.bundle.request) bundles.push_back(session.bundle);
  return bundles;
}

}  // namespace conclave
