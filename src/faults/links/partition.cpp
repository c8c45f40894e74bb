// Partition: nothing that the fault selects gets through. `between: [A, B]` cuts both ways, `senders: A, receivers: B`
// only one; three or more entries of `between` are as many islands.

#include "core/component.hpp"
#include "core/link_rule.hpp"

namespace conclave {
namespace {

class Partition final : public EachCopy<Partition> {
 public:
  bool loses() const override { return true; }
  bool interrupts() const override { return true; }
  void befall(const Envelope&, const Stream&, Fate& fate) const { fate.lost = DropReason::partition; }
};

const bool registered =
    LinkCatalog::add<Partition>({.name = "partition",
                                 .family = "any",
                                 .summary = "agents on different sides cannot reach each other",
                                 .example = "- { link: partition, agents: \"replica[0]\", from: 2s, until: 4s }",
                                 .traits = {.fault = {.loses_messages = true, .kind = BenignFault::isolation}}});

}  // namespace
}  // namespace conclave
