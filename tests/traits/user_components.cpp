// Components that a user's project could have: a checker, a protocol and a message with built-in names, and a behaviour
// that records no fault.

#undef CONCLAVE_OWN_BUILD  // A user's project does not define it.

#include "core/behaviour.hpp"
#include "core/catalog.hpp"
#include "core/checker.hpp"
#include "core/promises.hpp"
#include "words/auction/messages.hpp"
#include "words/consensus/congestion.hpp"

namespace conclave {
namespace {

class OwnPrecedence final : public Checker {
 public:
  void observe(const Event&) override {}
  Verdict conclude(const RunEnd&) override { return {true, "the user's checker", 1}; }
};

struct OwnHint : RecordOf<OwnHint> {
  static constexpr std::string_view kName = "congestion_hint";
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) { field("number", self.number); }
};

static_assert(kRecordTag<CongestionHint> == record_tag("congestion_hint"));
static_assert(kRecordTag<OwnHint> != kRecordTag<CongestionHint>);

/// Counts the hints that it exchanges with its peers up to 3.
class OwnRaft final : public Protocol {
 public:
  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Start&) { out.broadcast(view.peers, share(OwnHint{.number = 1})); },
        [&](const Message& message) {
          const RecordPtr decoded = decode_record(message.body->encode().bytes);
          const auto* hint = decoded->as<OwnHint>();
          if (hint && hint->number < 3) out.send(message.from, share(OwnHint{.number = hint->number + 1}));
        });
  }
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
    ProtocolCatalog::add<OwnRaft>({.name = "raft", .family = "any", .summary = "exchanges hints"}) &&
    declare_promises("raft", {.checks = "task_precedence"}) &&
    CheckerCatalog::add<OwnPrecedence>({.name = "task_precedence", .family = "any", .summary = "always holds"}) &&
    BehaviourCatalog::add<KeepPayments>({.name = "keep_payments", .family = "auction", .summary = "sends no payment"});

}  // namespace
}  // namespace conclave
