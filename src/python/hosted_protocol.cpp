// A protocol whose steps are those of a Python object.

#include "core/catalog.hpp"
#include "python/families/model_calls.hpp"
#include "python/instance.hpp"
#include "python/progress_guard.hpp"

namespace conclave::python {

namespace {

class HostedProtocol final : public Protocol {
 public:
  HostedProtocol(ConfigurationPtr configuration, const Deployment& deployment)
      : instance_(std::move(configuration), deployment.self, deployment.group.agents) {
    if (const auto& options = instance_.configuration().options.models)
      model_calls_ = std::make_unique<ModelCalls>(*options, deployment);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    Context context{.random = &view.random,
                    .roster = &view.roster,
                    .self = view.self,
                    .now = view.now,
                    .view = &view,
                    .out = &out,
                    .family_state = &family_state_,
                    .model_calls = model_calls_.get()};
    if (!model_calls_ || !model_calls_->handle(view, input, out))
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

 private:
  void handle(const Object& self, const Input& input, Context& context) {
    progress_.note_step(*context.view);
    const Entry& entry = instance_.entry();
    const auto call = [&](const Object& hook, const auto&... arguments) {
      if (hook) hook(self, arguments...);
    };
    match(
        input,
        [&](const Message& message) {
          const Object& handler = entry.handler(*message.body->type);
          if (!handler) return;
          context.input = {to_python(message.body), message.body};
          handler(self, message.from, context.input.object);
        },
        [&](const TimerFired& timer) { call(entry.timer, timer.key.name, timer.key.id); },
        [&](const Start&) { call(entry.start); }, [&](const Restarted&) { call(entry.restart); },
        [&](const Request& request) { call(entry.request, request.number, request.payload_bytes); },
        [&](const WorkFinished& work) { call(entry.work, work.key.name, work.key.id, work.completed); });
  }

  Instance instance_;
  ProgressGuard progress_;
  std::shared_ptr<void> family_state_;
  std::unique_ptr<ModelCalls> model_calls_;
};

const bool registered = add_binding<ProtocolKind, HostedProtocol>();

}  // namespace

}  // namespace conclave::python
