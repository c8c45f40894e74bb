// Stalled replies: a provider's output stops in the middle of a reply, for a time or for good. The connection stays
// open, so only a timeout can tell.

#include <map>
#include <optional>
#include <utility>

#include "core/behaviour.hpp"
#include "core/faults/fault_options.hpp"
#include "faults/behaviours/put_off.hpp"
#include "words/models/messages.hpp"
#include "words/models/seen_calls.hpp"

namespace conclave {
namespace {

class StalledReplies final : public Behaviour {
 public:
  struct Options : WindowOptions {
    Probability probability = Probability::of(1);
    std::uint64_t after_tokens = 1;
    std::optional<Duration> by;
    static const ParamTable& params() {
      static const auto table =
          window_params<Options>()
              .add("probability", &Options::probability, "probability that a reply stalls")
              .add("after_tokens", &Options::after_tokens,
                   "output tokens before the stall; a reply without more is not affected")
              .add("by", &Options::by, "delay of the rest of the reply; by default it never comes");
      return table;
    }
  };

  StalledReplies(const Options& options, const Deployment& deployment)
      : Behaviour("stalled_replies", deployment, MessageOptions{options, {}, options.probability, {}}),
        after_tokens_(options.after_tokens),
        by_(options.by) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Restarted>(input)) held_.clear();
    const auto* message = std::get_if<Message>(&input);
    const auto* call = message ? message->body->as<ModelCall>() : nullptr;
    if (call && seen_.add(message->from, call->id) && call->usage().tokens.output > after_tokens_ &&
        strikes(view, *call))
      chosen_.emplace(std::pair(message->from, call->id), false);
    if (const auto* cancel = message ? message->body->as<ModelCancel>() : nullptr)
      chosen_.erase({message->from, cancel->id});
    forward(view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !stalls(*message, out)) return out.put(wanted);
    if (!by_) return;
    if (!held_.full()) return out.set_timer(timer(0, held_.add(wanted)), *by_);
    inject(out, "not delayed, too many are", *message);
    out.put(wanted);
  }

  void on_timer(const View&, TimerKey key, Outbox& out) override {
    if (std::optional<Effect> held = held_.take(key.id)) out.put(std::move(*held));
  }

 private:
  bool stalls(const Outgoing& message, Outbox& out) {
    if (const auto* refusal = message.body->as<ModelRefusal>()) chosen_.erase({message.peer, refusal->id});
    const auto* reply = message.body->as<ModelReply>();
    const auto* chunk = message.body->as<ModelChunk>();
    if (!reply && (!chunk || chunk->generated <= after_tokens_)) return false;

    const auto call = chosen_.find({message.peer, reply ? reply->id : chunk->id});
    if (call == chosen_.end()) return false;
    if (!std::exchange(call->second, true)) inject(out, "stalled a reply", message);
    if (reply) chosen_.erase(call);
    return true;
  }

  const std::uint64_t after_tokens_;
  const std::optional<Duration> by_;
  SeenCalls seen_;
  /// The chosen calls in progress, and whether their stalls have begun.
  std::map<std::pair<AgentId, CallId>, bool> chosen_;
  PutOff<Effect> held_;
};

const bool registered = BehaviourCatalog::add<StalledReplies>(
    {.name = "stalled_replies",
     .family = "models",
     .summary = "makes a model provider stall in the middle of replies",
     .benign = true,
     .about = "It applies to calls that arrive during the period. A streamed reply stops after `after_tokens`, and any "
              "other reply is late or missing as a whole. The provider bills the call and frees its capacity at the "
              "usual time.",
     .example = "- { behaviour: stalled_replies, agents: provider, after_tokens: 5, by: 40s }",
     .traits = {.idle_when_silent = true}});
const bool kStalledRepliesDeclared =
    declare_fault_options(BehaviourKind::kName, "stalled_replies", {.off_if = "by is 0s"});

}  // namespace
}  // namespace conclave
