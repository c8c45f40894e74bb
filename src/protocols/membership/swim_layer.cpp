// SWIM beside another protocol. The layer handles SWIM's messages and passes all others through unchanged. It tells the
// protocol inside of each change of the list with a MembershipNotice.

#include "core/companion.hpp"
#include "core/timer_names.hpp"
#include "protocols/membership/swim.hpp"
#include "words/membership/events.hpp"

namespace conclave {
namespace {

class SwimLayer final : public Companion {
 public:
  struct Options : SwimOptions {
    bool notify = true;
    static const ParamTable& params() {
      static const auto table = swim_params<Options>().add(
          "notify", &Options::notify, "send a `membership_notice` to the next element of the stack at each change");
      return table;
    }
  };
  SwimLayer(const Options& options, const Deployment& deployment)
      : Companion(std::make_unique<Swim>(options, deployment)), notify_(options.notify) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    Swim::check(options, deployment, written, diagnostics);
  }
  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    Swim::derive(options, deployment, derivation);
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    if (!message) return Companion::on_input(view, input, out);
    if (swim_updates(*message->body)) return ask(view, input, out);
    // A notice from the network is forged.
    if (!message->body->as<MembershipNotice>()) forward(view, input, out);
  }

  void on_said(const View& view, const Record& event, Outbox& out) override {
    if (const auto* suspected = event.as<MemberSuspected>()) notify(view, suspected->member, "suspect", out);
    if (const auto* dead = event.as<MemberDead>()) notify(view, dead->member, "dead", out);
    if (const auto* alive = event.as<MemberAlive>()) notify(view, alive->member, "alive", out);
  }

 private:
  void notify(const View& view, AgentId member, const char* state, Outbox& out) {
    if (!notify_) return;
    const RecordPtr notice = share(MembershipNotice{.member = member, .state = state});
    forward(view, Message{view.self, notice}, out);
  }

  const bool notify_;
};

constexpr Assumption kSwimLayerAssumptions[] = {
    {.condition = Assumed::connected_group, .reason = "it cannot tell a partition from a crash"},
    {.condition = Assumed::honest_members}};

const bool registered =
    LayerCatalog::add<SwimLayer>(
        {.name = "swim_layer",
         .family = "membership",
         .summary = "runs SWIM beside a protocol, and tells it of membership changes",
         .about = "The layer runs `swim` among the agents of its group and passes all other messages through. When a "
                  "member becomes suspect, dead or alive again, the next element of the stack receives a "
                  "`membership_notice` with the fields `member` and `state`, as a message from the agent itself.",
         .example = "- { group: replica, count: 5, stack: [swim_layer, raft] }",
         .traits = {.reads = "nothing",
                    .idle_when_silent = false,
                    .known_peers = true,
                    .assumptions = kSwimLayerAssumptions}}) &&
    declare_timers("swim_layer", Swim::timer_names());

}  // namespace
}  // namespace conclave
