// Sequence jump: leaves out numbers that it never fills. A receiver that waits for all of them waits for ever, and one
// that remembers whatever it is shown runs out of memory.

#include "core/faults/window_bound_behaviour.hpp"
#include "core/field_editor.hpp"
#include "faults/behaviours/delivery/attacked_roles.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

class SequenceJump final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    std::uint64_t by = 1000;
    Options() { probability = Probability::of(0.125); }
    static const ParamTable& params() {
      static const auto table =
          message_params<Options>().add("by", &Options::by, "sequence numbers skipped", {.least = 1});
      return table;
    }
  };
  SequenceJump(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("sequence_jump", deployment, options), by_(options.by) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    const bool numbered = message && (message->body->as<DeliveryEnvelope>() || message->body->as<SequencedEnvelope>());
    if (!numbered || !strikes(view, *message->body)) return out.put(wanted);
    Jump jump;
    jump.by = by_;
    RecordPtr changed = message->body->type->edit(*message->body, jump);
    if (jump.jumps == 0) return out.put(wanted);
    inject(out, "left out numbers", message->body->type->name, message->peer, by_);
    out.put(with_body(wanted, std::move(changed)));
  }

 private:
  struct Jump final : FieldEditor {
    void number(std::string_view name, std::uint64_t& value) override {
      if (name == "sequence") value += by, jumps++;
    }
    bool enters(const Record& inside) override { return inside.as<SequencedEnvelope>(); }
    std::uint64_t by = 0;
    std::uint64_t jumps = 0;
  };

  const std::uint64_t by_;
};

const bool registered =
    BehaviourCatalog::add<SequenceJump>(
        {.name = "sequence_jump",
         .family = "delivery",
         .summary = "skips sequence numbers and never fills the gap",
         .about =
             "Adds `by` to the sequence number of affected messages, in the envelopes of all its delivery layers. "
             "Receivers refuse numbers beyond their window, buffer the rest, request the gap in vain and skip it. It "
             "harms only its own messages.",
         .example = "- { behaviour: sequence_jump, agents: \"peer[3]\", by: 5000, probability: 10% }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("sequence_jump", kAttackedDeliveryLayer);

}  // namespace
}  // namespace conclave
