// A protocol whose steps are those of a Python object.

#include "core/catalog.hpp"
#include "python/instance.hpp"
#include "python/progress_guard.hpp"

namespace conclave::python {

namespace {

class HostedProtocol final : public Protocol {
 public:
  HostedProtocol(ConfigurationPtr configuration, const Deployment& deployment)
      : instance_(std::move(configuration), deployment.self, deployment.group.agents) {}

  void step(const View& view, const Input& input, Outbox& out) override {
    Context context{.random = &view.random,
                    .roster = &view.roster,
                    .self = view.self,
                    .now = view.now,
                    .view = &view,
                    .out = &out,
                    .family_state = &family_state_};
    instance_.run(context, [&](const Object& self) {
      progress_.note_step(view);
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
    });
  }

 private:
  Instance instance_;
  ProgressGuard progress_;
  std::shared_ptr<void> family_state_;
};

const bool registered = add_binding<ProtocolKind, HostedProtocol>();

}  // namespace

}  // namespace conclave::python
