// Wrong answer: the agent replaces its model's answers with wrong ones, and inverts its model's reviews. It edits the
// replies that a caller receives or that a provider sends, so it works around any protocol that calls a model.
// For the client of a gateway, it has the gateway replace the answer.

#include <map>
#include <utility>

#include "core/behaviour.hpp"
#include "words/models/deliberate_answer.hpp"
#include "words/models/messages.hpp"
#include "words/models/review_inverted.hpp"

namespace conclave {

enum class WrongAnswerPlace : std::uint8_t { protocol, stack };
template <>
struct Choices<WrongAnswerPlace> {
  static constexpr std::pair<WrongAnswerPlace, std::string_view> kNames[] = {{WrongAnswerPlace::protocol, "protocol"},
                                                                             {WrongAnswerPlace::stack, "stack"}};
};

namespace {

class WrongAnswer final : public Behaviour {
 public:
  struct Options : WindowOptions {
    Probability probability = Probability::of(1);
    DeliberateAnswer answer = DeliberateAnswer::shared;
    WrongAnswerPlace wraps = WrongAnswerPlace::protocol;  ///< Only core/groups/stack.cpp reads it.
    static const ParamTable& params() {
      static const auto table =
          window_params<Options>()
              .add("probability", &Options::probability, "probability that an answer or a review is altered")
              .add(
                  "answer", &Options::answer,
                  "`shared`: all such agents give one wrong answer to a task. `own`: each gives a different one. "
                  "`common`: they give the wrong answer that honest models tend to give, which is the strongest attack")
              .add("wraps", &Options::wraps,
                   "`protocol`: it alters the replies to the innermost protocol, inside all layers. `stack`: it is "
                   "placed like other behaviours, for a layer that calls models");
      return table;
    }
  };

  WrongAnswer(const Options& options, const Deployment& deployment)
      : Behaviour("wrong_answer", deployment, options.window()),
        probability_(options.probability),
        answer_(options.answer),
        key_(deployment.seed) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    const auto* message = std::get_if<Message>(&input);
    const RecordPtr altered = message ? alter(view, {message->from, view.self}, *message->body, out) : nullptr;
    GatewayCalls calls(*this, view, out);
    if (altered) {
      forward(calls.view(), Message{message->from, altered}, out);
    } else {
      forward(calls.view(), input, out);
    }
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    RecordPtr altered = message ? alter(view, {view.self, message->peer}, *message->body, out) : nullptr;
    out.put(altered ? with_body(wanted, std::move(altered)) : wanted);
  }

 private:
  struct Ends {
    AgentId from;
    AgentId to;
  };

  class GatewayCalls final : public GatewayCallInterceptor {
   public:
    GatewayCalls(WrongAnswer& behaviour, const View& outer, Outbox& out)
        : GatewayCallInterceptor(outer), behaviour_(behaviour), out_(out) {}

    std::optional<DeliberateAnswer> replaces_answer(AgentId gateway) override {
      if (!behaviour_.alters(view())) return std::nullopt;
      behaviour_.inject(out_, "replaced an answer", ModelReply::kName, gateway);
      return behaviour_.answer_;
    }

   private:
    WrongAnswer& behaviour_;
    Outbox& out_;
  };

  /// Returns null for a message that stays as it is.
  RecordPtr alter(const View& view, Ends ends, const Record& message, Outbox& out) {
    if (const auto* call = message.as<ModelCall>(); call && call->last_turn && call->subject.reviewed)
      reviews_[{ends.from, call->id}] = *call->subject.reviewed;
    if (const auto* refusal = message.as<ModelRefusal>()) reviews_.erase({ends.to, refusal->id});
    if (const auto* chunk = message.as<ModelChunk>()) return alter_chunk(view, ends.to, *chunk);

    const auto* reply = message.as<ModelReply>();
    if (!reply) return nullptr;
    const auto reviewed = reviews_.extract({ends.to, reply->id});
    const bool is_review = !reviewed.empty();
    const auto stream = streams_.extract({ends.to, reply->id});
    if ((!is_review && reply->answer == kNoAnswer) || !(stream.empty() ? alters(view) : stream.mapped()))
      return nullptr;

    ModelReply altered = *reply;
    if (is_review) {
      altered.accepted = !reply->accepted;
      out.emit(ReviewInverted{.task = reply->task, .answer = reviewed.mapped(), .accepted = altered.accepted});
    } else {
      altered.answer = wrong_answer(view.self, reply->task);
    }
    inject(out, is_review ? "inverted a review" : "replaced an answer", ModelReply::kName);
    return share(std::move(altered));
  }

  bool alters(const View& view) { return acts(view) && draws().hits(probability_); }

  RecordPtr alter_chunk(const View& view, AgentId caller, const ModelChunk& chunk) {
    const auto [stream, is_new] = streams_.try_emplace({caller, chunk.id});
    if (is_new) stream->second = alters(view);
    if (!stream->second) return nullptr;
    ModelChunk altered = chunk;
    altered.answer = wrong_answer(view.self, chunk.task);
    return share(std::move(altered));
  }

  Answer wrong_answer(AgentId self, TaskKey task) const { return deliberate_answer(answer_, key_, self, task); }

  const Probability probability_;
  const DeliberateAnswer answer_;
  const AnswerKey key_;
  std::map<std::pair<AgentId, CallId>, bool> streams_;    ///< Whether each streamed reply is altered.
  std::map<std::pair<AgentId, CallId>, Answer> reviews_;  ///< The answers that await a verdict, by caller and call.
};

const bool registered = BehaviourCatalog::add<WrongAnswer>(
    {.name = "wrong_answer",
     .family = "models",
     .summary = "replaces a language model's answers with wrong ones, and inverts its reviews",
     .about = "It applies to any agent that calls a model, such as a voter, a worker, a bidder, a reviewer or the "
              "client of a gateway, and to a provider. The calls are still made and billed.",
     .example = "- { behaviour: wrong_answer, agents: \"member[3]\", answer: common }",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
