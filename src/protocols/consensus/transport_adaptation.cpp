#include "protocols/consensus/transport_adaptation.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "protocols/consensus/client/options.hpp"
#include "protocols/consensus/client_load.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/congestion.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

namespace {

/// A batch gets a third of the timeout. A fixed leader has about four batches under way, which share that time.
BatchSizer::Rules batch_sizer_rules(std::optional<ByteCount> batch_bytes, Duration timeout,
                                    const Deployment& deployment) {
  const Group& replicas = deployment.group;
  const std::optional<BulkEstimate> bulk =
      bulk_estimate(deployment.estimate, replicas) ? client_load(deployment, replicas).bulk : std::nullopt;
  return {.usual_bytes = batch_bytes ? batch_bytes->bytes : ByteBudget::kUnlimited,
          .time = timeout / (replica_traits(replicas).rotates_leader ? 3 : 12),
          .peers = deployment.estimate.between(replicas.agents, replicas.agents),
          .bulk = bulk ? std::make_shared<const BulkEstimate>(*bulk) : nullptr};
}

Bandwidth reduced_link_rate(const View& view) {
  return {view.link_queue ? view.link_queue->reduced_rate() : 0};
}

bool reports_timeout(const Effect& effect) {
  const auto* emit = std::get_if<Emit>(&effect);
  return emit && emit->event->as<PhaseTimedOut>();
}

}  // namespace

TransportAdaptation::TransportAdaptation(std::optional<ByteCount> batch_bytes, std::optional<bool> adapt_batches,
                                         Duration leader_timeout, const Deployment& deployment)
    : adapts_(batch_bytes && adapt_batches == true),
      sizer_(batch_sizer_rules(batch_bytes, leader_timeout, deployment)) {}

void TransportAdaptation::record(const View& view, const Input& input, RetransmitPacing& pacing, Outbox& out) {
  if (!out.empty()) follow_transport(view, pacing, out);

  const auto* message = std::get_if<Message>(&input);
  if (!message || view.peers.contains(message->from) || !pacing.paced()) return;
  if (const auto* request = message->body->as<ClientRequest>()) on_request(view, message->from, request->number, out);
  if (const auto* query = message->body->as<ClientQuery>()) on_request(view, message->from, query->number, out);
}

void TransportAdaptation::follow_transport(const View& view, RetransmitPacing& pacing, Outbox& out) {
  const TransportReading reading{reduced_link_rate(view), view.connections ? view.connections->excess_loss() : 0};
  if (reading.is_healthy() && !sizer_.follows_transport()) return;

  if (sizer_.observe(reading, std::ranges::any_of(out.effects(), reports_timeout)) &&
      sizer_.usual_bytes() != ByteBudget::kUnlimited)
    out.emit(BatchLimitChanged{.bytes = sizer_.bytes(), .usual_bytes = sizer_.usual_bytes(), .applied = adapts_});
  pacing.limit_rate(sizer_.follows_transport() ? reading.reduced_rate : Bandwidth{0});
}

void TransportAdaptation::on_request(const View& view, AgentId client, std::uint64_t number, Outbox& out) {
  const Bandwidth rate = reduced_link_rate(view);
  if (rate.bits_per_second == 0 && hints_.is_idle()) return;

  const Group& clients = view.roster.group_of(client);
  // Any other protocol would receive a kind of message that it does not know.
  if (clients.protocol != ProtocolCatalog::built_in_name(kConsensusClientName)) return;
  const std::optional<AgentRange> block = hints_.on_request(view.now, clients.agents, client, number, rate);
  if (!block) return;

  std::vector<AgentId> receivers;
  for (const AgentId each : *block) receivers.push_back(each);
  out.multicast(std::move(receivers), share(CongestionHint{.bits_per_second = rate.bits_per_second}));
}

}  // namespace conclave
