// First in, first out: the messages of one sender to one receiver in one conversation are handed over in the order in
// which they were sent, each at most once. The strict order of a conversation.
//
// What is promised: no message is handed over after a later one. Gaps are asked for (see sequenced_layer.hpp), and
// passed over when they cannot be filled; alone, this layer so loses what the network loses at the end of a
// conversation. With `exactly_once` outside nothing is lost that its sender is not told of.
//
// On a network whose delays are exponential with rate m, and with messages at rate l, a message waits for its
// predecessors with probability 1 - (1 - e^-r) / r, r = l / m.

#include "core/promises.hpp"
#include "core/timer_names.hpp"
#include "protocols/delivery/ordered/sequenced_layer.hpp"

namespace conclave {
namespace {

class Fifo final : public SequencedLayer {
 public:
  struct Options : SequencedOptions {
    static const ParamTable& params() {
      static const auto table = sequenced_params<Options>();
      return table;
    }
  };
  Fifo(const Options& options, const Deployment& deployment)
      : SequencedLayer("held in sequence", options, deployment) {}

 protected:
  std::uint32_t lane_of(const Record& body) const override { return label_of(body).conversation; }
};

const bool registered =
    LayerCatalog::add<Fifo>(
        {.name = "fifo",
         .family = "delivery",
         .summary = "delivers the messages of each sender in the order in which they were sent",
         .about =
             "Numbers messages per conversation and receiver, and buffers those that arrive early. Without a reliable "
             "layer outside, it requests missing messages by NAK and skips those that the sender no longer has. "
             "A rule of `messages` names the conversations, and other messages share one.",
         .example = "- { group: replica, count: 4, stack: [exactly_once, fifo, pbft] }",
         .traits = {.reads = "nothing",
                    .links = LinkAssumption::reliable,
                    .stack = {.role = StackRole::order, .envelope = "sequenced", .per_hop = true},
                    .idle_when_silent = true,
                    .known_peers = true,
                    .delivery = {.resumes = ResumedOrder::by_sender}}}) &&
    declare_rule_support("fifo", {.strict = true, .by_conversation = true}) &&
    declare_promises("fifo", {.checks = "fifo_order if stack is traffic|witness", .timers = "patience, retry"}) &&
    declare_timers("fifo", SequencedLayer::timer_names());

}  // namespace
}  // namespace conclave
