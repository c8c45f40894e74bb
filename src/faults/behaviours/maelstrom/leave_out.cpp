// Leave out: an honest program whose messages lack members that they should have.
//
//   {"type": "vote", "term": 3, "granted": true} ──► {"type": "vote", "term": 3}
//
// A receiver must notice that, and must neither crash nor treat the missing member as true.

#include <algorithm>
#include <string>
#include <vector>

#include "core/behaviour.hpp"
#include "faults/behaviours/named_agents.hpp"
#include "words/maelstrom/messages.hpp"

namespace conclave {
namespace {

class LeaveOut final : public Behaviour {
 public:
  struct Options : MessageOptions {
    std::vector<std::string> fields;
    std::vector<std::string> to;
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>()
              .require("fields", &Options::fields, "JSON members to remove, at any depth")
              .add("to", &Options::to, "receivers of the altered messages, such as `[n[2]]`; all by default");
      return table;
    }
  };
  LeaveOut(const Options& options, const Deployment& deployment)
      : Behaviour("leave_out", deployment, options),
        fields_(options.fields),
        to_(named_agents(options.to, deployment.roster)) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written, Diagnostics& found) {
    named_agents(options.to, deployment.roster, &found, written.find("to"));
  }

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    const auto* forwarded = message ? message->body->as<ForwardedMessage>() : nullptr;
    const auto* said = message ? (forwarded ? forwarded->innermost() : *message->body).as<NodeMessage>() : nullptr;
    if (!said || !strikes(view, *said)) return out.put(wanted);

    Json body = said->body.parse();
    if (!without(body)) return out.put(wanted);

    std::vector<AgentId> told, cheated;
    each_receiver(view, wanted, [&](AgentId to) {
      const bool meant = to_.empty() || std::find(to_.begin(), to_.end(), to) != to_.end();
      std::vector<AgentId>& receivers = meant ? cheated : told;
      receivers.push_back(to);
    });
    if (cheated.empty()) return out.put(wanted);

    inject(out, "left out", message->body->type->name, cheated.size() == 1 ? cheated.front() : kNobody, cheated.size());
    if (!told.empty()) out.multicast(std::move(told), message->body);
    out.multicast(std::move(cheated), forwarded ? forwarded_message(forwarded->src, body) : node_message(body));
  }

 private:
  /// Removes the members at any depth. Returns false if there are none.
  bool without(Json& value) const {
    bool any = false;
    if (value.is_object())
      for (const std::string& field : fields_) any = value.erase(field) > 0 || any;
    if (value.is_structured())
      for (Json& inside : value) any = without(inside) || any;
    return any;
  }

  const std::vector<std::string> fields_;
  const std::vector<AgentId> to_;
};

const bool registered = BehaviourCatalog::add<LeaveOut>(
    {.name = "leave_out",
     .family = "maelstrom",
     .summary = "removes JSON members from a program's messages",
     .about = "The program runs unchanged, but its messages arrive without the named members. This tests how receivers "
              "handle an older message format or a malicious sender.",
     .example = "- { behaviour: leave_out, agents: \"n[0]\", fields: [entries], when: { phase: append_entries } }",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
