// Loss: each copy that the fault selects is lost, independently of all others. Its `probability` is the loss rate.

#include "core/component.hpp"
#include "core/link_rule.hpp"
#include "core/plain_rule.hpp"

namespace conclave {
namespace {

class Loss final : public EachCopy<Loss>, public PlainRule {
 public:
  bool loses() const override { return true; }
  std::optional<PlainFate> plainly() const override { return PlainFate{.lost = DropReason::loss}; }
  void befall(const Envelope&, const Stream&, Fate& fate) const { fate.lost = DropReason::loss; }
};

const bool registered = LinkCatalog::add<Loss>({.name = "loss",
                                                .family = "any",
                                                .summary = "loses copies of messages, each independently",
                                                .example = "- { link: loss, probability: 1% }",
                                                .traits = {.fault = {.loses_messages = true}}});

}  // namespace
}  // namespace conclave
