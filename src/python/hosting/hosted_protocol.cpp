// A protocol whose steps are those of a Python object.

#include "core/catalog.hpp"
#include "core/hosting/host_sockets.hpp"
#include "python/cpython/native.hpp"
#include "python/families/consensus_clients.hpp"
#include "python/families/model_calls.hpp"
#include "python/guards/call_counts.hpp"
#include "python/guards/progress_guard.hpp"
#include "python/hosting/asks.hpp"
#include "python/hosting/instance.hpp"
#include "python/hosting/step_scope.hpp"
#include "python/loop/event_loop.hpp"
#include "python/natives/native_effects.hpp"
#include "words/delivery/handler_events.hpp"
#include "words/delivery/policies.hpp"

namespace conclave::python {

namespace {

class HostedProtocol final : public Protocol, public HostSockets {
 public:
  HostedProtocol(ConfigurationPtr configuration, const Deployment& deployment)
      : instance_(std::move(configuration), deployment.self, deployment.group.agents),
        is_durable_(DeliveryPolicy::of(deployment.estimate, deployment.group).durable),
        multicaster_(deployment) {
    if (const auto& options = instance_.configuration().options.models)
      model_calls_ = std::make_unique<ModelCalls>(*options, deployment);
    if (const auto& options = instance_.configuration().options.client)
      clients_ = std::make_unique<ConsensusClients>(*options, deployment);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    if (is_application_ && std::holds_alternative<Restarted>(input)) lose_memory();
    const StepScope scope(view.self, is_application_);

    Context context;  // with braces, GCC would first clear it with a slow string instruction
    context.random = &view.random;
    context.roster = &view.roster;
    context.self = view.self;
    context.now = view.now;
    context.view = &view;
    context.out = &out;
    context.multicaster = multicaster_;
    context.family_state = &family_state_;
    context.model_calls = model_calls_.get();
    context.clients = clients_.get();
    context.questions = &questions_;

    if (clients_ && clients_->handle(view, input, out))
      deliver_results(context);
    else if (!model_calls_ || !model_calls_->handle(view, input, out))
      instance_.run(context, [&](const Object& self) { handle(self, input, context); });

    if (!model_calls_) return;
    if (const std::optional<PartialReply> partial = model_calls_->caller().take_partial())
      instance_.run(context, [&](const Object& self) { ModelCalls::deliver(*partial, self); });
    while (const std::optional<ConversationResult> result = model_calls_->caller().take_result())
      instance_.run(context, [&](const Object& self) {
        progress_.note_step(view);  // a call that exceeds its budget fails in the step that makes it
        ModelCalls::deliver(*result, self);
      });
  }

  void close_all(const View& view, std::span<const Send> unsent, Outbox& out) override {
    as_host(view, out, [&](const Object& host, const Object& loop) {
      std::vector<std::pair<AgentId, RecordPtr>> packets;
      for (const Send& send : unsent)
        if (send.to.is_one() && is_packet(*send.body)) packets.emplace_back(send.to.only(), send.body);
      host["close_all"](loop, packets);
    });
  }
  void refuse(const View& view, const Message& message, Outbox& out) override { answer("refuse", view, message, out); }
  void acknowledge(const View& view, const Message& message, Outbox& out) override {
    answer("acknowledge", view, message, out);
  }
  void reset(const View& view, const std::function<bool(AgentId)>& selects, Outbox& out) override {
    as_host(view, out, [&](const Object& host, const Object& loop) {
      for (const Object& peer : elements_of(host["connected_peers"](loop).get()))
        if (selects(peer.as<AgentId>())) host["cut"](loop, peer);
    });
  }

 private:
  static bool is_packet(const Record& body) { return body.meaning().phase == "stream"; }

  void deliver_results(Context& context) {
    context.loop = loop_;
    while (const std::optional<RequestCompleted> completed = clients_->take_result())
      instance_.run(context, [&](const Object& self) {
        progress_.note_step(*context.view);
        self["_conclave_request_completed"](completed->request, completed->result);
      });
  }

  void answer(const char* function, const View& view, const Message& message, Outbox& out) {
    if (!is_packet(*message.body)) return;
    as_host(view, out,
            [&](const Object& host, const Object& loop) { host[function](loop, message.from, message.body); });
  }

  /// Calls act(module, loop) if the agent has an event loop. The loop is None before the agent's first step.
  template <class Act>
  void as_host(const View& view, Outbox& out, const Act& act) {
    if (instance_.failure() || (loop_object_ && !loop_)) return;

    Context context{.random = &view.random,
                    .component = &instance_.configuration().component,
                    .roster = &view.roster,
                    .self = view.self,
                    .now = view.now,
                    .view = &view,
                    .out = &out};
    const ContextScope scope(context);

    try {
      const Object host = instance_.entry().described["host_sockets"];
      if (!host.is_none()) act(host, loop_object_ ? loop_object_ : none());
    } catch (...) {
      record_current_failure(context);
    }
  }

  void handle(const Object& self, const Input& input, Context& context) {
    progress_.note_step(*context.view);
    if (!loop_object_) {
      loop_object_ = self["_conclave_loop"];
      loop_ = EventLoop::of(loop_object_.get());
    }

    context.loop = loop_;
    if (is_application_) self.call<"_conclave_enter">();
    if (loop_) return loop_->step([&] { return dispatch(self, input, context); });
    dispatch(self, input, context);
  }

  /// A process has no memory after any restart.
  void lose_memory() {
    loop_object_ = {};
    loop_ = nullptr;
    instance_.reset();
  }

  /// Tells the durable layer when the handler starts and returns. Returns false for a message that it does not store.
  bool handle_durably(const Object& self, const Message& message, Context& context) {
    const auto* repeated = message.from == context.self ? message.body->as<HandlerStarted>() : nullptr;
    if (message.from == context.self && !repeated) return false;

    const auto now_ns = static_cast<std::uint64_t>(nanoseconds(true_time(*context.view)));
    const HandlerStarted started =
        repeated ? *repeated
                 : HandlerStarted{
                       .handler = std::max(now_ns, last_handler_ + 1), .from = message.from, .body = message.body};
    const Object& handler = instance_.entry().handler(*started.body->type);
    if (!handler) return false;

    last_handler_ = started.handler;
    if (!repeated) context.out->emit(started);
    count_input(instance_.configuration().component, started.body->type->name);
    context.input = {to_python(started.body), started.body};
    runtime("call_durably")(started.handler, repeated != nullptr, handler, self, started.from, context.input.object);
    return true;
  }

  /// Returns the handler's result, or null if there is no handler.
  Object dispatch(const Object& self, const Input& input, Context& context) {
    const Entry& entry = instance_.entry();
    const Component& component = instance_.configuration().component;
    count_hook(component, input);

    Object result;
    const auto call = [&](const Object& hook, const auto&... arguments) {
      if (hook) result = hook(self, arguments...);
    };
    match(
        input,
        [&](const Message& message) {
          if (is_durable_ && loop_ && handle_durably(self, message, context)) return;
          count_input(component, message.body->type->name);
          const Object& handler = entry.handler(*message.body->type);
          if (!handler) return;
          context.input = {to_python(message.body), message.body};
          result = handler(self, message.from, context.input.object);
        },
        [&](const TimerFired& timer) {
          if (loop_ && timer.key.name == kAwaited) return loop_->fire_timer(timer.key.id);
          if (timer.key.name < kAwaited) count_input(component, kTimerHook);
          call(entry.timer, timer.key.name, timer.key.id);
        },
        [&](const Start&) { call(entry.start); }, [&](const Restarted&) { call(entry.restart); },
        [&](const Request& request) { call(entry.request, request.number, request.payload_bytes); },
        [&](const WorkFinished& work) {
          if (work.key.name < kAwaited) count_input(component, kWorkHook);
          call(entry.work, work.key.name, work.key.id, work.completed);
        });
    return result;
  }

  Instance instance_;
  const bool is_durable_;  ///< whether a layer around it is durable
  const Multicaster multicaster_;
  std::uint64_t last_handler_ = 0;
  const bool is_application_ = instance_.configuration().component.has_flag("application");
  Object loop_object_;  ///< None if the agent has no event loop; null before the first input
  EventLoop* loop_ = nullptr;
  ProgressGuard progress_;
  std::shared_ptr<void> family_state_;
  std::unique_ptr<ModelCalls> model_calls_;
  std::unique_ptr<ConsensusClients> clients_;
  OpenQuestions questions_;
};

const bool registered =
    add_binding<ProtocolKind, HostedProtocol>() && add_native<1>("handler_returned", [](Arguments given) {
      current_step().out->emit(HandlerReturned{.handler = as<std::uint64_t>(given[0])});
    });

}  // namespace

}  // namespace conclave::python
