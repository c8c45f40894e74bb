// No duplication: nobody is handed the same message twice. Which message it is says its true name, not the number that
// a layer has given it. A receiver that has lost its state may get a message again.

#include "checkers/delivery_checker.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/delivery/message_ledger.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/delivery/policies.hpp"

namespace conclave {
namespace {

class NoDuplication final : public DeliveryChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    static const ParamTable& params() {
      static const auto table = delivery_checker_params<Options>();
      return table;
    }
  };
  NoDuplication(const Options& options, const RunFacts& facts)
      : DeliveryChecker(options, facts),
        guarantees_(durable_guarantees(facts.roster, facts.estimate)),
        excuses_restarts_(!options.faulty),
        ledger_(facts) {}

  bool reads_record(const RecordType& kind) const override {
    return ledger_.reads_record(kind) || is_kind_among<MessageReceived>(kind);
  }

  void observe(const Event& event) override {
    ledger_.observe(event);
    const auto* received = event.record->as<MessageReceived>();
    if (!received || !judges(event.agent)) return;
    const auto& copy = ledger_->before();
    if (!copy) return;  // nothing that was submitted: the business of delivery_integrity
    if (copy->is_best_effort || !judges(received->message.author)) return;
    if (!copy->received) return void(received_++);
    if (excuses_restarts_ && copy->incarnation != ledger_->incarnation(event.agent)) return void(excused_++);
    fail(fmt::format("{} was handed {} again at {:.6f} s", roster().name(event.agent), text(received->message),
                     seconds(event.time)),
         about(event, received->message));
  }

  Verdict conclude(const RunEnd&) override {
    std::string detail = fmt::format("{} received, none twice", counted(received_, "message"));
    if (excused_ > 0) detail += " in one incarnation of a receiver; " + excused_text();
    Verdict result = with_comparisons(verdict(std::move(detail), received_), {.held = received_, .excused = excused_});
    result.detail += guarantees_;
    return result;
  }

  Advisories advisories() const override {
    Advisories found;
    if (excused_ > 0) found.warn("excused_duplicates", excused_text(), {{"cases", excused_}});
    return found;
  }

 private:
  std::string excused_text() const {
    return counted(excused_, "duplicate") + " reached a receiver that had lost its state";
  }

  const std::string guarantees_;
  const bool excuses_restarts_;
  WorkView<MessageLedger> ledger_;
  std::uint64_t received_ = 0;
  std::uint64_t excused_ = 0;  ///< duplicates
};

const bool registered = CheckerCatalog::add<NoDuplication>(
    {.name = "no_duplication",
     .family = "delivery",
     .summary = "no message is delivered twice to one receiver",
     .about =
         "A case is a delivered message. A duplicate is excused, with a warning, if its receiver has lost its state.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
