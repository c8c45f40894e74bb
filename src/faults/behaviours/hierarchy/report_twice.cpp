// Report twice: every result leaves twice, as if two tasks had been done.

#include "core/faults/window_bound_behaviour.hpp"
#include "faults/behaviours/hierarchy/attacked_roles.hpp"
#include "faults/behaviours/hierarchy/messages.hpp"

namespace conclave {
namespace {

class ReportTwice final : public WindowBoundBehaviour {
 public:
  struct Options : WindowOptions {
    static const ParamTable& params() {
      static const auto table = window_params<Options>();
      return table;
    }
  };
  ReportTwice(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("report_twice", deployment, options.window()) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    out.put(wanted);
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !acts(view) || !hierarchy::is(*message->body, hierarchy::kResult)) return;
    inject(out, "reported again", *message);
    out.put(wanted);
  }
};

const bool registered =
    BehaviourCatalog::add<ReportTwice>({.name = "report_twice",
                                        .family = "hierarchy",
                                        .summary = "reports every result twice",
                                        .about = "Each result is sent a second time. This tests that a task is settled "
                                                 "once and that its result counts once.",
                                        .example = "- { behaviour: report_twice, agents: \"member[12]\" }",
                                        .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("report_twice", kAttackedMember);

}  // namespace
}  // namespace conclave
