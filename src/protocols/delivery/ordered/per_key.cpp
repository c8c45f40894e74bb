// Per key: the messages of one sender to one receiver with the same key are handed over in the order in which they were
// sent; those of different keys do not wait for each other. A partial order, as partitions of logs have it: what is
// lost holds up only its own key.

#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/ordered/sequenced_layer.hpp"

namespace conclave {
namespace {

class PerKey final : public SequencedLayer {
 public:
  struct Options : SequencedOptions {
    static const ParamTable& params() {
      static const auto table = sequenced_params<Options>();
      return table;
    }
  };
  PerKey(const Options& options, const Deployment& deployment) : SequencedLayer("held by key", options, deployment) {}

  static void derive(SequencedOptions& options, const Deployment& deployment, Derivation& derivation) {
    SequencedLayer::derive(options, deployment, derivation);
    if (!rules_name_conversations(deployment.estimate, deployment.group))
      note_unlabelled_messages(deployment, "keys", "orders all messages together", "{ conversation: customer }",
                               derivation);
  }

 protected:
  std::uint32_t lane_of(const Record& body) const override { return label_of(body).key; }
};

const bool registered =
    LayerCatalog::add<PerKey>(
        {.name = "per_key",
         .family = "delivery",
         .summary = "delivers the messages of each sender and key in the order in which they were sent",
         .about = "Like `fifo`, but orders only messages with the same key. The `conversation` of a rule of `messages` "
                  "gives a message its key. Other messages have key 0, so they are ordered among themselves.",
         .example = "- { group: peer, count: 4, stack: [exactly_once, per_key, traffic], traffic: { keys: 8 } }",
         .traits = {.reads = "nothing",
                    .links = LinkAssumption::reliable,
                    .stack = {.role = StackRole::order, .envelope = "sequenced"},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .delivery = {.resumes = ResumedOrder::by_key}}}) &&
    declare_rule_support("per_key", {.strict = true, .by_conversation = true}) &&
    declare_promises("per_key", {.checks = "key_order if stack is traffic|witness", .timers = "patience, retry"}) &&
    declare_timers("per_key", SequencedLayer::timer_names());

}  // namespace
}  // namespace conclave
