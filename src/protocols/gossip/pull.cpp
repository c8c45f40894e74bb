// Pull and push-pull: in each round, a peer polls one peer that it samples uniformly. Payloads travel only on request.
//
//   poll (push-pull: with the ids of the active messages) ──►
//                                                         ◄── iwant (push-pull: the ids that it lacks)
//                                                         ◄── ihave (the ids of its other active messages)
//   iwant ──►                                             ◄── payloads
//
// A peer cannot know that there is nothing to pull, so it polls until `until`. After that, only peers with active
// messages poll, and they advertise them in both variants. A late message therefore still spreads.

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include "core/dispatch_to.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/gossip/open_requests.hpp"
#include "protocols/gossip/round_layer.hpp"
#include "protocols/gossip/sizing.hpp"

namespace conclave {
namespace {

enum class PollMode { pull, push_pull };

/// A peer can request a message this often while its neighbours offer it.
constexpr std::uint32_t kRequestsPerOffer = 3;

template <PollMode kMode>
class Polling final : public RoundLayer {
 public:
  struct Options : RoundOptions {
    std::optional<Duration> until;
    static const ParamTable& params() {
      static const auto table =
          round_params<Options>(
              kMode == PollMode::pull
                  ? "rounds in which a peer offers each message; if not given, ln n + 10, times "
                    "the largest degree over the smallest, and more under load"
                  : "rounds in which a peer offers each message; if not given, 2 (ln n + 10), and more under load")
              .add("until", &Options::until,
                   "when idle peers stop polling; by default when the last message of `gossip_peer` has spread, and "
                   "never around other protocols")
              .derived();
      return table;
    }
  };
  Polling(const Options& options, const Deployment& deployment)
      : Polling(options, deployment, options.rounds ? *options.rounds : default_rounds(GossipSizing(deployment))) {}

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_round(options, exchange(deployment), derivation);
    derive_round_buffer(options, deployment, derivation);
    const GossipSizing sizing(deployment);
    if (!options.rounds)
      options.rounds = std::max(default_rounds(sizing), rounds_under_load(deployment, options.round));

    const std::optional<Time> last = last_planned_publication(deployment);
    if (options.until || !last) return;
    const Duration spreading = repeated(options.round, std::uint64_t{*options.rounds} + sizing.rounds_to_cover());
    options.until = rounded_up(*last - kStartOfRun + spreading);
  }

  static RelayProfile relay_profile(const Value& options, const Deployment& deployment) {
    return round_relay_profile(options_from<Options>(options), deployment, exchange(deployment), 1,
                               kMode == PollMode::push_pull ? 2 : 1);
  }

 protected:
  bool polls(const View& view) const override { return view.now < until_; }

  void on_round(const View& view, Outbox& out) override {
    GossipPoll poll;
    if (kMode == PollMode::push_pull || !polls(view)) poll.ids = offered(view);
    if (polls(view) || !poll.ids.empty()) out.send(random_peer(), share(std::move(poll)));
  }

  void on_control(const View& view, AgentId from, const Record& message, Outbox& out) override {
    dispatch_to(
        message,
        [&](const GossipPoll& poll) {
          request(view, from, poll.ids, out);
          advertise(view, from, poll.ids, out);
        },
        [&](const GossipIHave& offer) { request(view, from, offer.ids, out); },
        [&](const GossipIWant& wanted) { serve(from, wanted.ids, out); });
  }

  void on_duplicate(const View& view, AgentId, const GossipId&, Outbox&) override {
    requests_.on_duplicate(round_of(view));
  }

 private:
  Polling(const Options& options, const Deployment& deployment, std::uint32_t rounds)
      : RoundLayer(options, deployment),
        until_(options.until ? Time(*options.until) : kNever),
        requests_(rounds / kRequestsPerOffer) {
    set_rounds(rounds);
  }

  static std::uint32_t default_rounds(const GossipSizing& sizing) {
    return kMode == PollMode::pull ? sizing.contacts_from(sizing.degree_max) : 2 * sizing.contacts();
  }

  /// Busy peers skip rounds and fall behind, so their neighbours must offer messages for longer. Returns 0 at a light
  /// load.
  static std::uint32_t rounds_under_load(const Deployment& deployment, Duration round) {
    constexpr std::int64_t kLightPercent = 25, kPercentMax = 90;
    constexpr std::uint64_t kPayloadPerRound = 160;  // offering an id costs at most 10% of this

    const GossipSizing sizing(deployment);
    const std::uint32_t idle = sizing.contacts_from(sizing.degree_max);
    const Duration window = repeated(round, idle);
    const GossipLoad load = gossip_load(deployment, window);
    const std::int64_t percent = std::min(kPercentMax, load.busy / std::max(window / 100, Duration(1)));
    if (percent <= kLightPercent) return 0;

    const std::uint64_t wanted = std::uint64_t{idle} * 100 / static_cast<std::uint64_t>(100 - percent);
    return static_cast<std::uint32_t>(std::min(wanted, load.mean_payload_bytes / kPayloadPerRound));
  }

  static Duration exchange(const Deployment& deployment) {
    const PathEstimate hop = gossip_hop(deployment);
    return hop.round_trip() + hop.round_trip({}, gossip_envelope_estimate(deployment));
  }

  /// Returns the ids that the peer offers in this round, oldest first.
  std::vector<GossipId> offered(const View& view) {
    std::vector<GossipId> ids;
    for (const auto& [id, message] : active())
      if (passes_on(view, message)) ids.push_back(id);
    return ids;
  }

  void advertise(const View& view, AgentId to, std::vector<GossipId> known, Outbox& out) {
    if (active().empty() || congested(view)) return;
    std::ranges::sort(known, OldestFirst{});
    GossipIHave offer;
    std::ranges::set_difference(offered(view), known, std::back_inserter(offer.ids), OldestFirst{});
    if (!offer.ids.empty()) out.send(to, share(std::move(offer)));
  }

  void request(const View& view, AgentId from, const std::vector<GossipId>& ids, Outbox& out) {
    requests_.advance(round_of(view));
    GossipIWant wanted;
    for (const GossipId& id : ids)
      if (!seen(id) && requests_.open(id, backlog_rounds(view))) wanted.ids.push_back(id);
    if (!wanted.ids.empty()) out.send(from, share(std::move(wanted)));
  }

  void serve(AgentId to, const std::vector<GossipId>& ids, Outbox& out) {
    for (const GossipId& id : ids)
      if (const auto entry = active().find(id); entry != active().end()) out.send(to, entry->second.copy);
  }

  const Time until_;
  OpenRequests requests_;
};

using Pull = Polling<PollMode::pull>;
using PushPull = Polling<PollMode::push_pull>;

constexpr Assumption kPullAssumptions[] = {
    {.condition = Assumed::connected_group, .reason = "a peer spreads each message for a limited number of rounds"}};

const bool registered =
    declare_relay_layer("pull", Pull::relay_profile) && declare_relay_layer("push_pull", PushPull::relay_profile) &&
    LayerCatalog::add<Pull>(
        {.name = "pull",
         .family = "gossip",
         .summary = "asks one random peer per round for new broadcasts",
         .about = "In each round a peer polls one random peer, which advertises the ids of its recent messages. The "
                  "peer requests those that it lacks, so it receives each payload about once. A peer that was down or "
                  "cut off catches up while its neighbours still offer the messages.",
         .example = "- { group: peer, count: 1000, stack: [pull, gossip_peer], gossip_peer: { messages: 3 } }",
         .traits = {.reads = "overlay, crypto if sign is true",
                    .stack = {.role = StackRole::dissemination},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .assumptions = kPullAssumptions}}) &&
    declare_promises("pull", {.timers = "round, until"}) &&
    LayerCatalog::add<PushPull>(
        {.name = "push_pull",
         .family = "gossip",
         .summary = "exchanges new broadcasts with one random peer per round",
         .about = "In each round a peer and one random peer advertise the ids of their recent messages to each other, "
                  "and each requests those that it lacks. It needs fewer rounds than push or pull alone, and each "
                  "payload is received about once.",
         .example = "- { group: peer, count: 1000, stack: [push_pull, gossip_peer], gossip_peer: { messages: 3 } }",
         .traits = {.reads = "overlay, crypto if sign is true",
                    .stack = {.role = StackRole::dissemination},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .assumptions = kPullAssumptions}}) &&
    declare_promises("push_pull", {.timers = "round, until"}) && declare_timers("pull", RoundLayer::timer_names()) &&
    declare_timers("push_pull", RoundLayer::timer_names());

}  // namespace
}  // namespace conclave
