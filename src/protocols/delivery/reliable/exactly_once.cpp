// Effectively once: every message is sent again until it is acknowledged, and the receiver hands each over once.
//
// Nothing on a network that loses messages is delivered exactly once: who gets no answer cannot tell a lost message
// from a lost answer, and either sends again, perhaps in vain, or does not, perhaps leaving it lost. But a receiver can
// know again what it has had. It remembers for each sender and epoch a low watermark, up to which it has had
// everything, and a bounded window of bits above: so a message that has been overtaken is not taken for one that has
// been had.
//
// What is promised, between agents that both have this layer and do not lie:
//   each message is handed over at most once, and at least once unless its sender is told that it was given up
//   a crash that keeps what was known (a host that is off for a time) changes nothing of that
//   a receiver that has lost its memory (crash_recover, state: lost) may be given a message again whose ack was lost:
//   without a disk nobody can do better; with `durable`, a restart from disk loses and repeats nothing
// Not promised: any order. Put `fifo` or `causal` inside.

#include "core/messages/rule_support.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/reliable/reliable_layer.hpp"

namespace conclave {
namespace {

class ExactlyOnce final : public ReliableLayer {
 public:
  struct Options : ReliableOptions {
    static const ParamTable& params() {
      static const auto table = reliable_params<Options>().add(
          "evidence", &Options::evidence,
          "recent messages per sender whose hash a receiver keeps, to distinguish a duplicate from equivocation",
          {.most = 65'536});
      return table;
    }
  };
  ExactlyOnce(const Options& options, const Deployment& deployment)
      : ReliableLayer("exactly_once", options, deployment, Repeats::suppressed) {}
};

const bool registered =
    LayerCatalog::add<ExactlyOnce>(
        {.name = "exactly_once",
         .family = "delivery",
         .summary = "retransmits messages until they are acknowledged, and delivers each once",
         .about =
             "Wraps any protocol. Each message is numbered, acknowledged, retransmitted with backoff, and deduplicated "
             "by "
             "its receiver. An undeliverable message is reported with its reason as `dead_lettered`. Both ends need "
             "the "
             "layer. It costs a header of 40 bytes and acknowledgements, each of which may cover several messages. "
             "With "
             "`durable: true` it keeps its outbox and inbox on the group's disk, so the guarantee survives a power "
             "failure.",
         .example = "- { group: replica, count: 4, stack: [exactly_once, pbft], exactly_once: { timeout: 50ms } }",
         .persists = true,
         .traits = reliable_traits(/*delivers_duplicates=*/false)}) &&
    declare_rule_support("exactly_once", {}) &&
    declare_promises(
        "exactly_once",
        {.checks =
             "no_duplication if stack is traffic|witness, conservation if stack is traffic|witness, bounded_buffers if "
             "stack is traffic|witness, sender_belief if confirm is true and stack is traffic|witness",
         .timers = "timeout, cap"}) &&
    declare_timers("exactly_once", ReliableLayer::timer_names());

}  // namespace
}  // namespace conclave
