// First in, first out: nobody is handed a message of a conversation after a later one of the same author.

#include "checkers/order_checker.hpp"

namespace conclave {
namespace {

class FifoOrder final : public OrderChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    static const ParamTable& params() {
      static const auto table = delivery_checker_params<Options>();
      return table;
    }
  };
  FifoOrder(const Options& options, const RunFacts& facts)
      : OrderChecker("conversation", options, facts, {"strict", "causal"}, DeliveryOrder::fifo) {}

  bool reads_record(const RecordType& kind) const override { return is_order_record(kind); }

 protected:
  std::uint32_t lane_of(const MessageSubmitted& message) const override { return message.conversation; }
};

const bool registered = CheckerCatalog::add<FifoOrder>(
    {.name = "fifo_order",
     .family = "delivery",
     .summary = "messages of one sender and conversation are delivered in the order in which they were sent",
     .about = "A case is a delivery that follows another one of the same sender, receiver and conversation, or a dead "
              "letter that none may pass. So a sender must write to one receiver at least twice.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
