// A source and sink for dissemination layers. A few agents of the group publish on a schedule, and any agent publishes
// when its workload asks. The other agents have no timers, so a large group costs nothing while it is idle.

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "core/catalog.hpp"
#include "core/estimates/message_flows.hpp"
#include "core/overlay.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "words/gossip/messages.hpp"
#include "words/gossip/publishing_plan.hpp"

namespace conclave {
namespace {

class GossipPeer final : public Protocol {
 public:
  using Options = PublishingPlan;

  GossipPeer(const Options& options, const Deployment& deployment)
      : plan_(options),
        next_(options.first_message(deployment.group.agents.rank(deployment.self), deployment.group.agents.count)
                  .value_or(options.messages)) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    const std::uint32_t size = deployment.group.agents.count;
    if (options.publishers && *options.publishers > size)
      diagnostics.error(
          written.find("publishers")->at,
          fmt::format("{} publishers are more than `{}` has agents", *options.publishers, deployment.group.name),
          fmt::format("expected at most {}", size));
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Start&) { resume(view, out); }, [&](const Restarted&) { resume(view, out); },
        [&](const Request& request) { publish(view, request.payload_bytes, out); },
        [&](const TimerFired&) {
          publish(view, static_cast<std::uint32_t>(plan_.payload.bytes), out);
          next_ += plan_.publisher_count(view.peers.count);
          wait(view, out);
        });
  }

 private:
  /// Skips the messages that were due while the agent was down.
  void resume(const View& view, Outbox& out) {
    while (next_ < plan_.messages && plan_.due(next_) < view.now) next_ += plan_.publisher_count(view.peers.count);
    wait(view, out);
  }

  void wait(const View& view, Outbox& out) const {
    if (next_ < plan_.messages) out.set_timer({}, std::max(plan_.due(next_) - view.now, Duration::zero()));
  }

  /// Broadcasts to all members of the overlay, or to the group if there is none.
  static void publish(const View& view, std::uint32_t bytes, Outbox& out) {
    AgentRange audience = view.peers;
    if (const Overlay* overlay = overlay_of(view.roster, view.self)) {
      const AgentRange last = overlay->groups().back();
      audience.first = overlay->groups().front().first;
      audience.count = index(last.first) + last.count - index(audience.first);
    }

    GossipItem item;
    item.payload = {bytes};
    out.broadcast(audience, share(std::move(item)));
  }

  const PublishingPlan plan_;
  std::uint32_t next_;  ///< the number of this agent's next message; at least `plan_.messages` if there is none
};

Duration time_of_last_publication(const Value& options, std::uint32_t) {
  PublishingPlan plan;
  Diagnostics reported_by_component;
  PublishingPlan::params().read(options, &plan, reported_by_component);
  return plan.messages == 0 ? Duration() : plan.due(plan.messages - 1) - kStartOfRun;
}

/// The layer relays a publication, so no member sends it to all. Each member receives all publications.
std::vector<MessageFlow> publication_flows(const PublishingPlan& plan, const Deployment& deployment) {
  const AgentRange peers = deployment.group.agents;
  const auto planned_within = [plan](Duration window) { return plan.due_by(plan.due(0) + window); };
  return {workload_flow(deployment, peers, Addressing::one),
          {peers, peers, Addressing::one, plan.payload.bytes, planned_within}};
}

const bool registered =
    ProtocolCatalog::add<GossipPeer>(
        {.name = "gossip_peer",
         .family = "gossip",
         .summary = "publishes test messages through a dissemination layer",
         .about =
             "A source and sink for dissemination layers. The group publishes `messages` messages, one every `every`, "
             "from a few evenly spaced agents. An agent also publishes one message for each request of its workload. "
             "Messages are addressed to all members of the overlay, or to the group if there is no overlay.",
         .example = "- { group: peer, count: 1000, stack: [flood, gossip_peer], overlay: { k_out: { k: 4 } }, "
                    "gossip_peer: { messages: 10, payload: 10kB } }",
         .traits = {.reads = "workload, workload.payload, overlay",
                    .serves = "gossip_messages",
                    .stack = {.needs_dissemination = true},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .finite_work = true}}) &&
    // The derived numbers of contacts reach all peers. A smaller number reaches only a share.
    declare_promises("gossip_peer", {.checks = "coverage if forward_once.fanout is not given and rumour.k is not given",
                                     .creates_work_until = time_of_last_publication}) &&
    declare_message_flows("gossip_peer", publication_flows) && declare_timers("gossip_peer", {{0, "next_message"}});

}  // namespace
}  // namespace conclave
