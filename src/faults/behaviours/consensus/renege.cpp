// Renege: has the replicas agree on a message and sends another. Its receivers are shown the answers that it got, which
// are real and signed, around words that nobody has voted for.

#include <algorithm>

#include "core/faults/window_bound_behaviour.hpp"
#include "core/field_editor.hpp"
#include "core/units.hpp"
#include "faults/behaviours/field_names.hpp"
#include "words/consensus/commitment.hpp"

namespace conclave {
namespace {

class Renege final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    std::vector<std::string> fields;
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>().require("fields", &Options::fields, "numeric fields of the message that it halves");
      return table;
    }
  };
  Renege(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("renege", deployment, options), fields_(options.fields) {}

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    check_field_names(options.fields, "renege", deployment.roster, written.at, diagnostics);
  }

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> sent = outgoing(view, wanted);
    const auto* committed = sent ? sent->body->as<CommittedMessage>() : nullptr;
    if (!committed || !strikes(view, *committed->message->body)) return out.put(wanted);
    const RecordPtr& agreed = committed->message->body;
    Halve halve(fields_);
    AddressedMessage changed = *committed->message;
    changed.body = agreed->type->edit(*agreed, halve);
    if (!halve.changed) return out.put(wanted);
    CommittedMessage lie = *committed;
    lie.message = share(std::move(changed));
    inject(out, "reneged", agreed->type->name, sent->peer, sent->count);
    out.put(with_body(wanted, share(std::move(lie))));
  }

 private:
  struct Halve final : FieldEditor {
    explicit Halve(const std::vector<std::string>& chosen) : names(chosen) {}
    void number(std::string_view name, std::uint64_t& value) override {
      if (value == 0 || std::find(names.begin(), names.end(), name) == names.end()) return;
      value /= 2;
      changed = true;
    }
    const std::vector<std::string>& names;
    bool changed = false;
  };

  const std::vector<std::string> fields_;
};

const bool registered = BehaviourCatalog::add<Renege>(
    {.name = "renege",
     .family = "consensus",
     .summary = "has replicas agree on a message and sends another",
     .about = "For senders with the `committed` layer. It changes a message after the replicas have agreed on it, and "
              "attaches their replies for the original. `kinds` refers to the inner message.",
     .example = "- { behaviour: renege, agents: \"member[5]\", kinds: [award], fields: [payment] }",
     .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
