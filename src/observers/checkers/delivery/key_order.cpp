// Order by key: nobody is handed a message with some key after a later one of the same author with that key.

#include "checkers/order_checker.hpp"

namespace conclave {
namespace {

class KeyOrder final : public OrderChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    static const ParamTable& params() {
      static const auto table = delivery_checker_params<Options>();
      return table;
    }
  };
  KeyOrder(const Options& options, const RunFacts& facts)
      : OrderChecker("key", options, facts, {"per_key"}, DeliveryOrder::per_key) {}

  bool reads_record(const RecordType& kind) const override { return is_order_record(kind); }

 protected:
  std::uint32_t lane_of(const MessageSubmitted& message) const override { return message.key; }
};

const bool registered = CheckerCatalog::add<KeyOrder>(
    {.name = "key_order",
     .family = "delivery",
     .summary = "messages of one sender and key are delivered in the order in which they were sent",
     .about = "A case is a delivery that follows another one of the same sender, receiver and key, or a dead letter "
              "that none may pass.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
