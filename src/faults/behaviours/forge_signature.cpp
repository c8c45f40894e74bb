// Forge signature: passes its messages off as another agent's. Wherever a message names its sender, it names the victim
// instead, and its signature claims to be the victim's. It has no key but its own, so that is what the signature was
// made with: whoever verifies must find out. A proposal that travels in another message is forged there.

#include "core/faults/attacked_roles.hpp"
#include "core/faults/message_parts.hpp"
#include "core/faults/window_bound_behaviour.hpp"

namespace conclave {
namespace {

class ForgeSignature final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    static const ParamTable& params() {
      static const auto table = message_params<Options>();
      return table;
    }
  };
  ForgeSignature(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("forge_signature", deployment, options) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !strikes(view, *message->body)) return out.put(wanted);
    const AgentId victim = draw_other(view);
    RecordPtr forged;
    for (const Record* part : parts_of(*message->body))
      if (!forged) forged = with_part(*message->body, *part, forge(view, *part, victim), view.crypto, view.self);
    if (victim == view.self || !forged) return out.put(wanted);
    inject(out, "forged", message->body->type->name, victim, message->count);
    out.put(with_body(wanted, std::move(forged)));
  }

 private:
  /// Puts the victim's name in the place of one's own, in fields and in signatures.
  struct Rename final : StatementEditor {
    Rename(AgentId me, AgentId other) : self(me), victim(other) {}
    void agent(std::string_view, AgentId& value) override { rename(value); }
    void own_signature(std::string_view name, Signature& value) override {
      rename(value.signer);
      StatementEditor::own_signature(name, value);
    }
    void rename(AgentId& name) {
      if (name != self) return;
      name = victim;
      renamed = true;
    }
    const AgentId self;
    const AgentId victim;
    bool renamed = false;
  };

  /// Null when the message does not say who it is from.
  static RecordPtr forge(const View& view, const Record& message, AgentId victim) {
    Rename names(view.self, victim);
    if (const Record* statement = own_statement(message, view.self); statement && statement != &message) {
      names.statement = statement;
      names.made = signature_of(*forge(view, *statement, victim));
      return message.type->edit(message, names);
    }
    const RecordPtr renamed = message.type->edit(message, names);
    if (!names.renamed) return nullptr;
    // The best that it can do: its own key over the false content, under the victim's name.
    Rename signer(view.self, victim);
    const RecordPtr signed_by_me = view.crypto.sign_again(*renamed);
    return signed_by_me->type->edit(*signed_by_me, signer);
  }
};

class NameFinder final : public FieldEditor {
 public:
  explicit NameFinder(AgentId wanted) : wanted_(wanted) {}

  void agent(std::string_view, AgentId& value) override { has_found_ = has_found_ || value == wanted_; }
  void own_signature(std::string_view name, Signature& value) override { agent(name, value.signer); }
  bool enters(const Record&) override { return !has_found_; }
  bool has_found() const { return has_found_; }

 private:
  const AgentId wanted_;
  bool has_found_ = false;
};

bool names_its_sender(const Record& message, AgentId sender, const Value&) {
  NameFinder finder(sender);
  static_cast<void>(message.type->edit(message, finder));
  return finder.has_found();
}

const bool registered =
    BehaviourCatalog::add<ForgeSignature>(
        {.name = "forge_signature",
         .family = "any",
         .summary = "claims to be another agent, with an invalid signature",
         .about = "Wherever one of its messages names the sender, the agent names another agent, chosen at random for "
                  "each message, and signs with its own key. The network still reports the true sender. This finds "
                  "missing verification, and code that trusts the name inside a message.",
         .example = "- { behaviour: forge_signature, agents: \"replica[3]\", kinds: [prepare, commit] }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("forge_signature", {"a message that names its sender", names_its_sender});

}  // namespace
}  // namespace conclave
