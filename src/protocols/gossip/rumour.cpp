// Rumour mongering (Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", 1987, section 1.4): a
// peer pushes a message to one random peer per round until it loses interest.
//
//   feedback   only contacts count whose receiver had the message before the round; a useful one resets the counter
//   blind      every contact counts
//   counter    the peer stops after k contacts that count
//   coin       the peer stops with probability 1/k at each contact that counts
//
// On busy links the feedback takes several rounds, and pushing on meanwhile would make them busier. While feedback is
// late, a peer therefore holds a message whose unanswered contacts may already be enough.

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/gossip/round_layer.hpp"
#include "protocols/gossip/sizing.hpp"

namespace conclave {

enum class RumourStop { counter, coin };
template <>
struct Choices<RumourStop> {
  static constexpr std::pair<RumourStop, std::string_view> kNames[] = {{RumourStop::counter, "counter"},
                                                                       {RumourStop::coin, "coin"}};
};

namespace {

/// Feedback can be lost, or never come. The default limit on rounds is this multiple of the larger of k and its
/// default.
constexpr std::uint32_t kRoundsPerContact = 8;

struct GossipFeedback : RecordOf<GossipFeedback> {
  static constexpr std::string_view kName = "gossip_feedback";
  GossipId id;
  bool needed = false;  ///< the sender did not have the message when the round began
  static void fields(auto& self, auto& field) {
    field("id", self.id);
    field("needed", self.needed);
  }
};

class Rumour final : public RoundLayer {
 public:
  struct Options : RoundOptions {
    RumourStop stop = RumourStop::counter;
    bool feedback = true;
    std::optional<std::uint32_t> k;
    static const ParamTable& params() {
      static const auto table =
          round_params<Options>("rounds after which a peer stops in any case; if not given, 8 times k or its default",
                                default_rounds)
              .add("stop", &Options::stop, "stop after k contacts that count, or with probability 1/k after each")
              .add("feedback", &Options::feedback,
                   "only contacts count whose receiver already had the message; otherwise all do (blind)")
              .add("k", &Options::k, "persistence; if not given, ln n + 10, times the agent's degree over the smallest",
                   {.least = 1, .most = 1'000'000})
              .derived_for_each_agent(default_persistence);
      return table;
    }
  };
  Rumour(const Options& options, const Deployment& deployment)
      : RoundLayer(options, deployment), stop_(options.stop), feedback_(options.feedback) {
    k_ = options.k ? *options.k : default_persistence(options, deployment);
    set_rounds(options.rounds ? *options.rounds : default_rounds(options, deployment));
  }

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    derive_round(options, exchange(deployment), derivation);
    derive_round_buffer(options, deployment, derivation);
  }

  static RelayProfile relay_profile(const Value& resolved, const Deployment& deployment) {
    const auto options = options_from<Options>(resolved);
    const GossipSizing sizing(deployment);
    return round_relay_profile(options, deployment, exchange(deployment),
                               options.k.value_or(sizing.contacts_from(sizing.degree_mean)) + 1);
  }

 protected:
  void spread(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) override {
    if (from != view.self) answer(from, id_of(copy), true, out);
    RoundLayer::spread(view, from, copy, out);
  }

  void on_duplicate(const View& view, AgentId from, const GossipId& id, Outbox& out) override {
    const auto entry = active().find(id);
    answer(from, id, entry != active().end() && !passes_on(view, entry->second), out);
  }

  void on_round(const View& view, Outbox& out) override {
    const AgentId peer = contact_ = random_peer();
    contact_in_ = round_of(view);
    const bool late = contact_in_ < late_until_;

    for (auto entry = active().begin(); entry != active().end();) {
      Active& message = entry->second;
      bool stops = false;
      if (passes_on(view, message) && !(late && message.useless + message.unanswered >= k_)) {
        out.send(peer, message.copy);
        message.unanswered++;
        stops = !feedback_ && loses_interest(message);
      }
      entry = stops ? active().erase(entry) : std::next(entry);
    }
  }

  void on_control(const View& view, AgentId from, const Record& control, Outbox&) override {
    const auto* feedback = control.as<GossipFeedback>();
    if (!feedback || !feedback_) return;

    if (from != contact_ || round_of(view) != contact_in_) late_until_ = round_of(view) + 2 * std::int64_t{k_};

    const auto entry = active().find(feedback->id);
    if (entry == active().end() || entry->second.unanswered == 0) return;
    Active& message = entry->second;
    message.unanswered--;
    if (feedback->needed) {
      message.useless = 0;
    } else if (loses_interest(message)) {
      active().erase(entry);
    }
  }

 private:
  static std::uint32_t default_persistence(const Options&, const Deployment& deployment) {
    return gossip_contacts(deployment);
  }

  static std::uint32_t default_rounds(const Options& options, const Deployment& deployment) {
    return kRoundsPerContact * std::max(options.k.value_or(0), default_persistence(options, deployment));
  }

  static Duration exchange(const Deployment& deployment) {
    return gossip_hop(deployment).round_trip(gossip_envelope_estimate(deployment));
  }

  /// Counts one contact, and returns true if the peer stops spreading the message.
  bool loses_interest(Active& message) {
    return stop_ == RumourStop::counter ? ++message.useless >= k_ : random().below(k_) == 0;
  }

  void answer(AgentId to, const GossipId& id, bool needed, Outbox& out) const {
    if (!feedback_) return;
    GossipFeedback feedback;
    feedback.id = id;
    feedback.needed = needed;
    out.send(to, share(std::move(feedback)));
  }

  const RumourStop stop_;
  const bool feedback_;
  std::uint32_t k_ = 1;
  AgentId contact_ = kNobody;    ///< the peer that was contacted last
  std::int64_t contact_in_ = 0;  ///< the round of that contact
  std::int64_t late_until_ = 0;  ///< the round from which feedback counts as timely again
};

const bool registered =
    declare_gossip_control<GossipFeedback>() && declare_relay_layer("rumour", Rumour::relay_profile) &&
    LayerCatalog::add<Rumour>(
        {.name = "rumour",
         .family = "gossip",
         .summary = "rumour mongering: pushes each broadcast until enough peers already had it",
         .about = "A peer sends a message to one random peer per round, and stops after `k` consecutive receivers "
                  "that already had it. With `stop: coin` it stops with probability 1/k after each of them, and with "
                  "`feedback: false` every contact counts. A small `k` saves traffic and leaves some peers without "
                  "the message.",
         .example = "- { group: peer, count: 1000, stack: [rumour, gossip_peer], rumour: { k: 2 }, "
                    "gossip_peer: { messages: 3 } }",
         .traits = {.reads = "overlay, crypto if sign is true",
                    .stack = {.role = StackRole::dissemination},
                    .idle_when_silent = true,
                    .known_peers = true}}) &&
    declare_promises("rumour", {.timers = "round"}) && declare_timers("rumour", RoundLayer::timer_names());

}  // namespace
}  // namespace conclave
