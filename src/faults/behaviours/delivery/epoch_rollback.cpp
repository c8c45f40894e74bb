// Epoch rollback: speaks as if from a former life, the way a restarted sender without a new epoch would. Receivers that
// do not fence old epochs take old messages for new ones, or new ones for old.

#include <algorithm>

#include "core/faults/fault_options.hpp"
#include "core/faults/window_bound_behaviour.hpp"
#include "core/field_editor.hpp"
#include "faults/behaviours/delivery/attacked_roles.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {
namespace {

class EpochRollback final : public WindowBoundBehaviour {
 public:
  struct Options : MessageOptions {
    Duration by = std::chrono::seconds(1);
    Options() { probability = Probability::of(0.125); }
    static const ParamTable& params() {
      static const auto table = message_params<Options>().add(
          "by", &Options::by, "amount by which its epoch is lowered, down to the first epoch at most");
      return table;
    }
  };
  EpochRollback(const Options& options, const Deployment& deployment)
      : WindowBoundBehaviour("epoch_rollback", deployment, options),
        by_(static_cast<std::uint64_t>(options.by.count())) {}

 protected:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    const bool numbered = message && (message->body->as<DeliveryEnvelope>() || message->body->as<SequencedEnvelope>());
    if (!numbered || !strikes(view, *message->body)) return out.put(wanted);
    Rollback rollback;
    rollback.by = by_;
    RecordPtr changed = message->body->type->edit(*message->body, rollback);
    if (rollback.changes == 0) return out.put(wanted);
    inject(out, "rolled its epoch back", *message);
    out.put(with_body(wanted, std::move(changed)));
  }

 private:
  struct Rollback final : FieldEditor {
    void number(std::string_view name, std::uint64_t& value) override {
      if (name != "epoch" || value == 0) return;
      value -= std::min(value, by);
      changes++;
    }
    bool enters(const Record& inside) override { return inside.as<SequencedEnvelope>(); }
    std::uint64_t by = 0;
    std::uint64_t changes = 0;
  };

  const std::uint64_t by_;
};

const bool registered =
    BehaviourCatalog::add<EpochRollback>(
        {.name = "epoch_rollback",
         .family = "delivery",
         .summary = "sends messages with the epoch of an earlier incarnation",
         .about = "Lowers the epoch in its envelopes. Receivers fence old epochs and discard such messages as "
                  "`stale_epoch`. An "
                  "agent that has never restarted has no older epoch, so combine it with `crash_recover, state: lost`.",
         .example = "- { behaviour: epoch_rollback, agents: \"peer[3]\", by: 2s }",
         .traits = {.idle_when_silent = true}}) &&
    declare_attacked_role("epoch_rollback", kAttackedDeliveryLayer);
const bool kEpochRollbackDeclared =
    declare_fault_options(BehaviourKind::kName, "epoch_rollback", {.off_if = "by is 0s"});

}  // namespace
}  // namespace conclave
