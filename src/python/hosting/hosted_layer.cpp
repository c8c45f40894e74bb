// Layers and behaviours in Python. Both intercept messages. A behaviour sees only those that its options select, and
// reports each one that it does not pass on unchanged as an injected fault. Until it has done so, it also reports the
// messages that it adds. Later ones may be those that it has held back.

#include "core/behaviour.hpp"
#include "core/faults/message_parts.hpp"
#include "core/faults/same_messages.hpp"
#include "core/faults/stream_interceptor.hpp"
#include "core/user_error.hpp"
#include "python/cpython/native.hpp"
#include "python/guards/call_counts.hpp"
#include "python/guards/progress_guard.hpp"
#include "python/hosting/instance.hpp"
#include "python/natives/native_effects.hpp"

namespace conclave::python {

namespace {

class HostedLayer final : public Behaviour {
 public:
  HostedLayer(const ConfigurationPtr& configuration, const Deployment& deployment)
      : Behaviour(configuration->component.name, deployment, configuration->options.selection),
        instance_(configuration, deployment.self, deployment.group.agents),
        faulty_(configuration->component.kind == BehaviourKind::kName),
        multicaster_(faulty_ ? Multicaster() : Multicaster(deployment)),
        stream_kinds_(instance_.entry().described["stream_kinds"].as<std::vector<std::string>>()) {}

  /// Shows a behaviour the HTTP messages that its agent writes (`conclave/_net/_http_filter.py`).
  class WholeMessages final : public StreamInterceptor {
   public:
    WholeMessages(HostedLayer& layer, const View& outer, Outbox& out)
        : StreamInterceptor(outer), layer_(layer), out_(out) {}

    bool takes(std::string_view kind) const { return std::ranges::count(layer_.stream_kinds_, kind) > 0; }

    /// Returns null if the message stays as it is.
    RecordPtr intercept(AgentId peer, const RecordPtr& whole) {
      if (!takes(whole->type->name) || !layer_.strikes(view(), *whole)) return nullptr;

      Context context{.random = &layer_.draws(),
                      .roster = &view().roster,
                      .self = view().self,
                      .now = view().now,
                      .view = &view(),
                      .out = &out_,
                      .layer = layer_.depth()};
      RecordPtr altered;
      layer_.instance_.run(context, [&](const Object& self) {
        altered = layer_.instance_.entry().described["intercept"](self, peer, whole).as<RecordPtr>();
      });
      if (altered) layer_.inject(out_, "intercepted", whole->type->name, peer);
      return altered;
    }

   private:
    HostedLayer& layer_;
    Outbox& out_;
  };

 protected:
  void on_input(const View& outer, const Input& input, Outbox& out) override {
    std::optional<WholeMessages> streams;
    const View& view = stream_kinds_.empty() ? outer : streams.emplace(*this, outer, out).view();
    const Entry& entry = instance_.entry();

    if (const auto* message = std::get_if<Message>(&input)) {
      const Object& handler = handler_for(*message->body);
      if (!faulty_) count_input(instance_.configuration().component, message->body->type->name);
      if (!handler || !strikes(view, *message->body)) return forward(view, input, out);

      Interception call(*this, view, out, message->body, nullptr);
      call.run([&](const Object& self) { handler(self, message->from, call.message()); });

      if (!faulty_ || call.unchanged()) return call.report_additions();
      has_intercepted_ = true;
      return inject(out, "intercepted", message->body->type->name, message->from);
    }

    if (!faulty_) count_hook(instance_.configuration().component, input);
    if (std::holds_alternative<Start>(input)) call_hook(view, out, entry.start);
    if (std::holds_alternative<Restarted>(input)) call_hook(view, out, entry.restart);
    forward(view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    const Object& hook = instance_.entry().send;
    if (!message || !hook || !strikes(view, *message->body)) return out.put(wanted);

    std::vector<AgentId> receivers;
    each_receiver(view, wanted, [&](AgentId to) { receivers.push_back(to); });
    const std::size_t effects_before = out.effects().size();
    Interception call(*this, view, out, message->body, &wanted);
    call.run([&](const Object& self) { hook(self, receivers, call.message()); });

    if (!faulty_ || (call.unchanged() && out.effects().size() == effects_before + 1)) return;
    has_intercepted_ = true;
    inject(out, "intercepted", *message);
  }

  void on_timer(const View& outer, TimerKey key, Outbox& out) override {
    std::optional<WholeMessages> streams;
    const View& view = stream_kinds_.empty() ? outer : streams.emplace(*this, outer, out).view();

    Interception call(*this, view, out, nullptr, nullptr);
    call.run([&](const Object& self) {
      progress_.note_step(view);
      if (!faulty_) count_input(instance_.configuration().component, kTimerHook);
      instance_.entry().timer(self, key.name, key.id);
    });
    call.report_additions();
  }

 private:
  /// A behaviour's handler also takes the envelopes around its kind.
  const Object& handler_for(const Record& message) const {
    const Entry& entry = instance_.entry();
    const Object& own = entry.handler(*message.type);
    return own || !faulty_ || !message.enclosed() ? own : handler_for(*message.enclosed());
  }

  /// One call of the Python object. Calls nest: a delivered message can make the protocol send one.
  class Interception final : public LayerPassage {
   public:
    /// `body` is the intercepted message, if there is one, and `effect` the effect that would send it.
    Interception(HostedLayer& layer, const View& view, Outbox& out, RecordPtr body, const Effect* effect)
        : layer_(layer),
          effect_(effect),
          examined_(out.effects().size()),
          context_{.random = &layer.draws(),
                   .roster = &view.roster,
                   .self = view.self,
                   .now = view.now,
                   .view = &view,
                   .out = &out,
                   .layer = layer.depth(),
                   .multicaster = layer.multicaster_,
                   .passage = this,
                   .input = {{}, std::move(body)}} {}

    template <class Work>
    void run(const Work& work) {
      layer_.instance_.run(context_, work);
    }
    const Object& message() { return context_.input.object = to_python(context_.input.record); }
    bool unchanged() const { return passed_ == 1 && !altered_; }
    /// Call it after run(), unless the call is for an outgoing message.
    void report_additions() {
      note_additions();
      if (added_ && !layer_.has_intercepted_) layer_.inject(*context_.out, "added", added_->name);
    }

    void deliver(AgentId from, const RecordPtr& body) override {
      if (effect_) throw UserError("deliver() is not possible in on_send(): use forward(), or set a timer");
      note(body);
      note_additions();
      layer_.forward(*context_.view, Message{from, body}, *context_.out);
      examined_ = context_.out->effects().size();
    }
    void forward(RecordPtr body) override {
      if (!effect_) throw UserError("forward() is only possible in on_send(): use deliver() or send()");
      note(body);
      context_.out->put(with_body(*effect_, std::move(body)));
    }
    bool names_kind(std::string_view kind) const override {
      const MessageKinds& kinds = layer_.instance_.configuration().options.selection.kinds;
      return std::ranges::count(kinds.types, kind, &RecordType::name) > 0;
    }

   private:
    void note(const RecordPtr& body) {
      passed_++;
      altered_ = altered_ || !body || !context_.input.record || !same_content(*body, *context_.input.record);
    }

    void note_additions() {
      for (; layer_.faulty_ && !added_ && examined_ < context_.out->effects().size(); examined_++)
        if (const auto message = outgoing(*context_.view, context_.out->effects()[examined_]))
          added_ = message->body->type;
    }

    HostedLayer& layer_;
    const Effect* effect_;
    std::size_t examined_;               ///< Earlier effects are the protocol's, or are known not to be messages.
    const RecordType* added_ = nullptr;  ///< The kind of the first message that the behaviour itself has sent.
    Context context_;
    std::uint32_t passed_ = 0;
    bool altered_ = false;
  };

  void call_hook(const View& view, Outbox& out, const Object& hook) {
    if (!hook) return;
    Interception call(*this, view, out, nullptr, nullptr);
    call.run([&](const Object& self) { hook(self); });
    call.report_additions();
  }

  Instance instance_;
  ProgressGuard progress_;
  const bool faulty_;
  const Multicaster multicaster_;
  bool has_intercepted_ = false;
  const std::vector<std::string> stream_kinds_;  ///< the kinds of whole messages for which it has methods
};

bool has_stream_interceptor() {
  const Context* context = ContextScope::current();
  return context && context->view && context->view->stream_interceptor;
}

bool is_intercepted(const std::string& kind) {
  bool found = false;
  StreamInterceptor::each<HostedLayer::WholeMessages>(
      *current_step().view, [&](const HostedLayer::WholeMessages& each) { found = found || each.takes(kind); });
  return found;
}

/// The message as the agent's behaviours leave it; null if none has altered it.
RecordPtr intercepted(AgentId peer, const RecordPtr& whole) {
  RecordPtr latest;
  StreamInterceptor::each<HostedLayer::WholeMessages>(*current_step().view, [&](HostedLayer::WholeMessages& each) {
    if (RecordPtr altered = each.intercept(peer, latest ? latest : whole)) latest = std::move(altered);
  });
  return latest;
}

/// Replaces the message that is `depth` envelopes deep. An envelope that another agent has signed keeps that signature.
RecordPtr with_body_at(const Record& envelope, std::uint32_t depth, const RecordPtr& body) {
  if (depth == 0) return body;
  if (!body_field(envelope).type) throw UserError("the message is no envelope");
  const RecordPtr changed = with_enclosed(envelope, with_body_at(*envelope.enclosed(), depth - 1, body));
  const Context& step = current_step();
  return signature_of(envelope).signer == step.self ? step.view->crypto.sign_again(*changed) : changed;
}

/// Takes the envelope, the depth, the body, and whether that is being sent and so may need a signature.
RecordPtr replace_body(Arguments given) {
  const RecordPtr body = as<bool>(given[3]) ? outgoing_record(given[2]) : known_record(given[2]);
  return with_body_at(*known_record(given[0]), as<std::uint32_t>(given[1]), body);
}

bool is_selected_kind(const std::string& kind) {
  const LayerPassage* passage = current_step().passage;
  return passage && passage->names_kind(kind);
}

const bool registered =
    add_binding<LayerKind, HostedLayer>() && add_binding<BehaviourKind, HostedLayer>() &&
    add_native<0>("has_stream_interceptor", [](Arguments) { return has_stream_interceptor(); }) &&
    add_native<1>("intercepts", [](Arguments given) { return is_intercepted(as<std::string>(given[0])); }) &&
    add_native<2>("intercept",
                  [](Arguments given) { return intercepted(as<AgentId>(given[0]), as<RecordPtr>(given[1])); }) &&
    add_native<4>("with_body", [](Arguments given) { return replace_body(given); }) &&
    add_native<1>("is_selected_kind", [](Arguments given) { return is_selected_kind(as<std::string>(given[0])); });

}  // namespace

}  // namespace conclave::python
