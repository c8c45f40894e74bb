// Withhold: keeps messages from some of their receivers. With `shown`, it releases them after the agent's next message
// of that protocol step.
//
//   vote of view 1 ──► withheld                      new-view of view 1 ──► sent, followed by the vote
//
// This attack needs no false message. A late vote can complete a quorum at a single replica, which binds that replica
// to a value that the others have abandoned.

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/behaviour.hpp"
#include "faults/behaviours/named_agents.hpp"

namespace conclave {
namespace {

class Withhold final : public Behaviour {
 public:
  struct Options : MessageOptions {
    std::vector<std::string> to;
    std::optional<Moment> shown;
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>()
              .add("to", &Options::to,
                   "the agents that do not get the messages, such as `[replica[2]]`; all if not given")
              .add("shown", &Options::shown,
                   "send them after the agent's next message of this protocol step; never if not given");
      return table;
    }
  };
  Withhold(const Options& options, const Deployment& deployment)
      : Behaviour("withhold", deployment, options),
        to_(named_agents(options.to, deployment.roster)),
        shown_(options.shown) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written, Diagnostics& found) {
    named_agents(options.to, deployment.roster, &found, written.find("to"));
    if (options.shown && options.shown->nth)
      found.error(written.find("shown")->at,
                  "`nth` means nothing here: it is the next message of that moment that counts",
                  "name the view, the slot or the phase");
  }

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Restarted>(input)) held_.clear();  // The withheld messages were only in memory.
    forward(view, input, out);
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const auto* send = std::get_if<Send>(&wanted);
    const bool shows = send && shown_ && shown_->matches(*send->body);
    if (!send || shows || !strikes(view, *send->body)) {
      out.put(wanted);
    } else {
      hold(view, wanted, *send, out);
    }

    if (!shows) return;
    for (auto& [receivers, body] : std::exchange(held_, {})) {
      inject(out, "shown", body->type->name, kNobody, receivers.size());
      out.multicast(std::move(receivers), std::move(body));
    }
  }

 private:
  /// The limit on withheld messages. Further ones are sent normally, and the trace records that.
  static constexpr std::size_t kHeldMax = 65'536;

  void hold(const View& view, const Effect& wanted, const Send& send, Outbox& out) {
    std::vector<AgentId> told, denied;
    each_receiver(view, wanted, [&](AgentId to) {
      const bool meant = to_.empty() || std::find(to_.begin(), to_.end(), to) != to_.end();
      std::vector<AgentId>& receivers = meant ? denied : told;
      receivers.push_back(to);
    });

    if (denied.empty()) return out.put(wanted);
    if (held_.size() >= kHeldMax) {
      inject(out, "not withheld, too many are", send.body->type->name);
      return out.put(wanted);
    }

    inject(out, "withheld", send.body->type->name, denied.size() == 1 ? denied.front() : kNobody, denied.size());
    if (!told.empty()) out.multicast(std::move(told), send.body);
    if (shown_) held_.emplace_back(std::move(denied), send.body);
  }

  const std::vector<AgentId> to_;  ///< An empty list selects all receivers.
  const std::optional<Moment> shown_;
  std::vector<std::pair<std::vector<AgentId>, RecordPtr>> held_;
};

const bool registered = BehaviourCatalog::add<Withhold>(
    {.name = "withhold",
     .family = "any",
     .summary = "withholds messages from some receivers, and may send them later",
     .about = "Messages selected by `kinds` and `when` do not reach the agents in `to`. With `shown` they are sent "
              "later, after the agent's next message of that protocol step: for example a vote after the view has "
              "changed, or a certificate that the others no longer expect. `delay` does the same by time.",
     .example = "- { behaviour: withhold, agents: \"replica[3]\", when: { role: vote }, shown: { role: new_view } }",
     .traits = {.fault = {.only_omits = true}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
