// Components that a user's project could have: a checker whose name a later release has taken, and a behaviour that
// records no fault.

#include "core/behaviour.hpp"
#include "core/catalog.hpp"
#include "core/checker.hpp"
#include "words/auction/messages.hpp"

namespace conclave {
namespace {

class OwnPrecedence final : public Checker {
 public:
  void observe(const Event&) override {}
  Verdict conclude(const RunEnd&) override { return {true, "the user's checker", 1}; }
};

class KeepPayments final : public Behaviour {
 public:
  struct Options : WindowOptions {
    static const ParamTable& params() {
      static const auto table = window_params<Options>();
      return table;
    }
  };
  KeepPayments(const Options& options, const Deployment& deployment)
      : Behaviour("keep_payments", deployment, options.window()) {}

 private:
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    const std::optional<Outgoing> message = outgoing(view, wanted);
    if (!message || !message->body->innermost().as<ContractPayment>() || !acts(view)) out.put(wanted);
  }
};

const bool registered =
    CheckerCatalog::add<OwnPrecedence>({.name = "task_precedence", .family = "any", .summary = "always holds"}) &&
    BehaviourCatalog::add<KeepPayments>({.name = "keep_payments", .family = "auction", .summary = "sends no payment"});

}  // namespace
}  // namespace conclave
