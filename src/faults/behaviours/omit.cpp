// Omit: the omission fault. It forgets to send some of what it should send, or to take in some of what arrives, each
// copy by chance and for itself, and is honest otherwise.

#include "core/faults/fault_options.hpp"
#include "core/faults/window_bound_behaviour.hpp"

namespace conclave {
namespace {

class Omit final : public WindowBoundBehaviour {
 public:
  struct Options : WindowOptions {
    MessageKinds kinds;
    std::optional<Moment> when;
    Probability sends;
    Probability receives;
    static const ParamTable& params() {
      static const auto table =
          window_params<Options>()
              .add("kinds", &Options::kinds, "kinds of messages, such as `prepare`; all if not given")
              .add("when", &Options::when, "only messages of this protocol step, such as `{ view: 2, phase: prepare }`")
              .add("sends", &Options::sends, "probability that a copy is not sent, per receiver")
              .add("receives", &Options::receives, "probability that an arriving message is ignored");
      return table;
    }
  };
  Omit(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("omit", deployment, {options, options.kinds, Probability::of(1), options.when}),
        sends_(options.sends),
        receives_(options.receives) {}

  static void check(const Options&, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    if (!written.find("sends") && !written.find("receives"))
      diagnostics.error(written.at, "`omit` leaves nothing out", "give `sends` or `receives` a probability above 0%");
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    if (message && strikes(view, *message->body) && draws().hits(receives_))
      return inject(out, "not received", message->body->type->name, message->from);
    forward(view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || sends_ == Probability() || !strikes(view, *message->body)) return out.put(wanted);
    std::vector<AgentId> kept;
    each_receiver(view, wanted, [&](AgentId to) {
      if (!draws().hits(sends_)) kept.push_back(to);
    });
    const auto omitted = message->count - static_cast<std::uint32_t>(kept.size());
    if (omitted == 0) return out.put(wanted);
    inject(out, "not sent", message->body->type->name, message->peer, omitted);
    if (!kept.empty()) out.multicast(std::move(kept), message->body);
  }

 private:
  const Probability sends_;
  const Probability receives_;
};

const bool registered = BehaviourCatalog::add<Omit>(
    {.name = "omit",
     .family = "any",
     .summary = "omits some of the messages that it `sends` or `receives`, as a lossy agent",
     .about = "The omission fault: each copy that the agent sends is omitted with probability `sends`, "
              "independently per receiver, and each arriving message is ignored with probability `receives`. This "
              "models full buffers, broken network cards, and attackers that imitate them. The agent follows its "
              "protocol, so checks and metrics cover it.",
     .example = "- { behaviour: omit, agents: \"replica[3]\", sends: 10%, receives: 5%, kinds: [prepare] }",
     .traits = {.fault = {.loses_messages = true,
                          .only_omits = true,
                          .link_rule = "loss",
                          .loses_all_if = "sends is 100% or receives is 100%"},
                .idle_when_silent = true}});
const bool kOmitDeclared =
    declare_fault_options(BehaviourKind::kName, "omit", {.off_if = "sends is 0% and receives is 0%"});

}  // namespace
}  // namespace conclave
