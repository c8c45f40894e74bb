// Isolate: a partition at one agent, which drops the messages to and from its peers.

#include <algorithm>
#include <string>
#include <vector>

#include "core/estimate.hpp"
#include "core/faults/fault_events.hpp"
#include "core/faults/window_bound_behaviour.hpp"

namespace conclave {
namespace {

enum class IsolatedDirection : std::uint8_t { both, outgoing, incoming };

}  // namespace

template <>
struct Choices<IsolatedDirection> {
  static constexpr std::pair<IsolatedDirection, std::string_view> kNames[] = {
      {IsolatedDirection::both, "both"},
      {IsolatedDirection::outgoing, "outgoing"},
      {IsolatedDirection::incoming, "incoming"}};
};

namespace {

class Isolate final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    std::vector<std::string> peers;
    IsolatedDirection direction = IsolatedDirection::both;
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>()
              .add("peers", &Options::peers, "groups and single agents from which it is cut off; all if not given")
              .add("direction", &Options::direction, "which of the agent's messages are dropped");
      return table;
    }
  };

  Isolate(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("isolate", deployment, options),
        direction_(options.direction),
        failure_delay_(std::max<Duration>(
            deployment.estimate.between(deployment.group.agents, deployment.group.agents).worst, kLeastFailureDelay)) {
    for (const std::string& name : options.peers)
      if (const std::optional<AgentRange> named = find_peers(name, deployment.roster)) peers_.push_back(*named);
  }

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    std::vector<std::string> groups;
    for (const Group& group : deployment.roster.groups()) groups.push_back(group.name);
    for (std::size_t i = 0; i < options.peers.size(); i++)
      if (!find_peers(options.peers[i], deployment.roster))
        diagnostics.error(written.find("peers")->items[i].at, "there is no group or agent `" + options.peers[i] + "`",
                          suggestion(options.peers[i], groups));
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Restarted>(input)) failed_.clear();
    const auto* message = direction_ == IsolatedDirection::outgoing ? nullptr : std::get_if<Message>(&input);
    if (message && drops(view, message->from, *message->body))
      return inject(out, effect_text(FaultEffect::cut_off), message->body->type->name, message->from);
    forward(view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || direction_ == IsolatedDirection::incoming || !acts(view)) return out.put(wanted);

    std::vector<AgentId> kept;
    each_receiver(view, wanted, [&](AgentId to) {
      if (!drops(view, to, *message->body)) kept.push_back(to);
    });
    if (kept.size() == message->count) return out.put(wanted);

    inject(out, effect_text(FaultEffect::cut_off), message->body->type->name, message->peer,
           message->count - kept.size());
    if (!kept.empty()) out.multicast(std::move(kept), message->body);

    // The sender of a transfer learns of its failure, as it does when a link is cut.
    if (const auto* transfer = std::get_if<Transfer>(&wanted)) {
      if (failed_.empty()) out.set_timer(timer(0), failure_delay_);
      failed_.push_back(transfer->key);
    }
  }

  void on_timer(const View& view, TimerKey, Outbox& out) override {
    for (const WorkKey key : std::exchange(failed_, {})) forward(view, WorkFinished{key, false}, out);
  }

 private:
  static std::optional<AgentRange> find_peers(const std::string& name, const Roster& roster) {
    if (const Group* group = roster.find(name)) return group->agents;
    const std::optional<AgentId> id = roster.agent_called(name);
    return id ? std::optional(AgentRange{*id, 1}) : std::nullopt;
  }

  bool drops(const View& view, AgentId peer, const Record& message) {
    const auto has_peer = [peer](AgentRange agents) { return agents.contains(peer); };
    return acts(view) && peer != view.self && (peers_.empty() || std::ranges::any_of(peers_, has_peer)) &&
           strikes(view, message);
  }

  /// Time must pass between a transfer and its retry.
  static constexpr Duration kLeastFailureDelay = std::chrono::milliseconds(1);

  const IsolatedDirection direction_;
  const Duration failure_delay_;
  std::vector<AgentRange> peers_;  ///< The list is empty if the agent is cut off from all peers.
  std::vector<WorkKey> failed_;    ///< The dropped transfers that are yet to be reported.
};

const bool registered = BehaviourCatalog::add<Isolate>(
    {.name = "isolate",
     .family = "any",
     .summary = "cuts an agent off from its peers, such as whoever leads at a given time",
     .benign = true,
     .about = "The agent's messages to its peers are dropped when it sends them, and theirs when they arrive. It "
              "stays honest, so every check applies to it, as under `link: partition`. The fault ends at `heal_at` at "
              "the latest. TCP does not see its drops, and so does not repeat them.",
     .example = "- { behaviour: isolate, agents: \"replica[leader]\", peers: [replica], from: 2s, lasts: 3s }",
     .traits = {.fault = {.kind = BenignFault::isolation}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
