#include "protocols/consensus/client/request_load.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "core/groups/group_stack.hpp"
#include "protocols/consensus/client/mempool.hpp"
#include "protocols/consensus/client/options.hpp"
#include "words/consensus/mempool.hpp"

namespace conclave {

namespace {

/// The most bundles that these agents seal while they are offered so many transactions. Each can have one that was
/// nearly full before.
std::uint64_t most_bundles_of(std::uint64_t transactions, std::uint64_t per_bundle, std::uint64_t agents) {
  return transactions == 0 ? 0 : std::min(transactions, (transactions - 1) / per_bundle + agents);
}

/// A workload in bundles of equally many transactions.
class BundledLoad final : public OfferedLoad {
 public:
  BundledLoad(const OfferedLoad& transactions, std::uint64_t per_bundle, std::uint32_t agents, std::uint64_t mean_bytes)
      : transactions_(transactions), per_bundle_(per_bundle), agents_(agents), mean_bytes_(mean_bytes) {}

  std::uint64_t most_within(Duration window) const override {
    return most_bundles_of(transactions_.most_within(window), per_bundle_, agents_);
  }
  std::uint64_t most_for_one_agent(Duration window) const override {
    return most_bundles_of(transactions_.most_for_one_agent(window), per_bundle_, 1);
  }
  std::uint64_t mean_payload_bytes() const override { return mean_bytes_; }
  Time last_offer() const override { return transactions_.last_offer(); }
  bool open_loop() const override { return transactions_.open_loop(); }
  Duration time_until_end() const override { return transactions_.time_until_end(); }

 private:
  const OfferedLoad& transactions_;
  std::uint64_t per_bundle_;
  std::uint32_t agents_;
  std::uint64_t mean_bytes_;
};

RequestLoad load_in_bundles(const AgentsEstimate& clients, const OfferedLoad& offered, const BundleOptions& bundle,
                            bool is_mempool) {
  // A bundle has the transactions that arrive during the wait, as far as they fit.
  const std::uint64_t mean_bytes = offered.mean_payload_bytes();
  const std::uint64_t arriving = std::min(offered.most_within(bundle.wait), clients.requests) / clients.count;
  const std::uint64_t fitting = mean_bytes > 0 ? bundle.bytes.bytes / mean_bytes : arriving;
  const std::uint64_t usual = std::max<std::uint64_t>(std::min(arriving, fitting), 1);

  const std::uint64_t most_arriving = std::min(offered.most_for_one_agent(bundle.wait), bundle.bytes.bytes);
  const std::uint64_t largest =
      std::max(std::min(most_arriving * clients.payload_bytes, bundle.bytes.bytes), clients.payload_bytes);
  const std::uint64_t certificate = mempool_certificate_bytes(clients.count);
  return {.payload_bytes = is_mempool ? certificate : largest,
          .requests = most_bundles_of(clients.requests, usual, clients.count),
          .every = repeated(clients.every, usual),
          .transactions = usual,
          .offered = std::make_shared<BundledLoad>(offered, usual, clients.count,
                                                   is_mempool ? certificate : mean_bytes * usual),
          .spread_bytes = is_mempool ? largest : 0};
}

}  // namespace

RequestLoad request_load(const NetworkEstimate& estimate, const Group& group) {
  const AgentsEstimate clients = estimate.of(group.agents);
  const OfferedLoad* offered = offered_load(estimate, group.agents);

  const bool may_bundle = offered && !group.serves.empty();
  if (const auto options = may_bundle ? client_options_of(estimate, group) : std::nullopt)
    if (const std::optional<BundleOptions> bundle = options->bundling())
      return load_in_bundles(clients, *offered, *bundle, options->mempool);

  return {.payload_bytes = clients.payload_bytes,
          .requests = clients.requests,
          .every = clients.every,
          .offered = {std::shared_ptr<void>(), offered}};
}

Duration mempool_latency(const NetworkEstimate& estimate, const Group& clients) {
  const PathEstimate peers = estimate.between(clients.agents, clients.agents);
  return peers.all_to_all({.bytes = request_load(estimate, clients).spread_bytes}) +
         peers.all_to_all({.bytes = kMempoolReceiptBytes, .signatures = 1});
}

/// A request reaches every replica, either from its client or in a proposal.
std::vector<MessageFlow> client_message_flows(const Value* options, const Deployment& deployment) {
  const Group* replicas = deployment.roster.find(option_in<std::string>(options, "replicas").value_or(""));
  if (!replicas) return {workload_flow(deployment, everyone(deployment), Addressing::unknown)};
  if (!has_mempool(deployment.estimate, deployment.group))
    return {workload_flow(deployment, replicas->agents, Addressing::all)};

  const AgentRange own = deployment.group.agents;
  const RequestLoad load = request_load(deployment.estimate, deployment.group);
  const auto bundles = [offered = load.offered](Duration window) { return offered ? offered->most_within(window) : 0; };
  return {{own, replicas->agents, Addressing::all, load.payload_bytes, bundles},
          {own, own, Addressing::all, load.spread_bytes, bundles},
          {own, own, Addressing::spread, kMempoolReceiptBytes, bundles, own.count - std::uint64_t{1}}};
}

ExecutionLoad execution_load(const Deployment& deployment, const Group& replicas) {
  const ExecutionLoad plain(deployment.estimate, replicas);
  if (plain.section().per_request == Duration::zero()) return plain;

  std::uint64_t transactions = 1;
  for (const Group* group : deployment.estimate.groups_naming(deployment.roster, replicas))
    if (!group->serves.empty() && is_client_of(deployment.estimate, *group, replicas))
      transactions = std::max(transactions, request_load(deployment.estimate, *group).transactions);
  return {deployment.estimate, replicas, transactions};
}

}  // namespace conclave
