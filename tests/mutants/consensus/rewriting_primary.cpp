// A primary that proposes twice: one request for a slot, and at once another one for the same slot.

#include <utility>

#include "core/catalog.hpp"
#include "mutants/consensus/lying_primary.hpp"

namespace conclave {
namespace {

class RewritingPrimary final : public LyingPrimary {
 protected:
  void on_request(const View& view, const ClientRequestPtr& request, Outbox& out) override {
    const ClientRequestPtr first = std::exchange(first_, request);
    if (!first) return;
    propose(view, 1, first, out);
    propose(view, 1, request, out);
  }

 private:
  ClientRequestPtr first_;
};

const bool registered = BehaviourCatalog::add<RewritingPrimary>(
    {.name = "rewriting_primary", .family = "test", .summary = "proposes two requests for a slot to everybody"});

}  // namespace
}  // namespace conclave
