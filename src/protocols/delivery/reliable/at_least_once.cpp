// At least once: every message is sent again until it is acknowledged. A lost acknowledgement makes the receiver have
// it twice: right for what does no harm when it is done again.
//
// With loss p of messages and q of acknowledgements a message is sent 1 / ((1 - p)(1 - q)) times on average and arrives
// 1 / (1 - q) times. Of those that are given up after A attempts, r^A with r = 1 - (1 - p)(1 - q), all but p^A had
// arrived: their sender believes that they were lost. Nobody can spare it that error: the last answer may be lost.

#include "core/messages/rule_support.hpp"
#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/reliable/reliable_layer.hpp"

namespace conclave {
namespace {

class AtLeastOnce final : public ReliableLayer {
 public:
  struct Options : ReliableOptions {
    static const ParamTable& params() {
      static const auto table = reliable_params<Options>();
      return table;
    }
  };
  AtLeastOnce(const Options& options, const Deployment& deployment)
      : ReliableLayer("at_least_once", options, deployment, Repeats::delivered) {}
};

const bool registered =
    LayerCatalog::add<AtLeastOnce>(
        {.name = "at_least_once",
         .family = "delivery",
         .summary = "retransmits messages until they are acknowledged; may deliver duplicates",
         .about =
             "Like `exactly_once`, but the receiver does not deduplicate. Use it for protocols that tolerate "
             "duplicates, as most consensus protocols do, or to test whether they do. With `durable: true` it keeps "
             "its outbox on the group's disk.",
         .example = "- { group: replica, count: 4, stack: [at_least_once, pbft] }",
         .persists = true,
         .traits = reliable_traits(/*delivers_duplicates=*/true)}) &&
    declare_rule_support("at_least_once", {}) &&
    declare_promises("at_least_once",
                     {.checks = "conservation if stack is traffic|witness, bounded_buffers if stack is "
                                "traffic|witness, sender_belief if confirm is true and stack is traffic|witness",
                      .timers = "timeout, cap"}) &&
    declare_timers("at_least_once", ReliableLayer::timer_names());

}  // namespace
}  // namespace conclave
