// No duplication: nobody is handed the same message twice. Which message it is says its true name, not the number that
// a layer has given it. A receiver that has lost its state may get a message again.

#include <algorithm>
#include <vector>

#include "checkers/delivery_checker.hpp"
#include "core/text/wording.hpp"
#include "observers/ledgers/delivery/message_ledger.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/delivery/order_replay.hpp"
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
        ledger_(facts) {
    for (const Group& group : facts.roster.groups())
      if (replays_total_order(facts.estimate, group)) replaying_groups_.push_back(group.agents);
  }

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
    if (excuses_restarts_ && copy->incarnation != ledger_->incarnation(event.agent)) {
      excused_++;
      replayed_ += is_replay(received->message.author, event.agent);
      return;
    }
    fail(fmt::format("{} was handed {} again at {:.6f} s", roster().name(event.agent), text(received->message),
                     seconds(event.time)),
         about(event, received->message));
  }

  Verdict conclude(const RunEnd&) override {
    std::string detail = fmt::format("{} received, none twice", counted(received_, "message"));
    if (excused_ > 0) detail += " in one incarnation of a receiver; " + excused_text(excused_);
    Verdict result = with_comparisons(verdict(std::move(detail), received_), {.held = received_, .excused = excused_});
    result.detail += guarantees_;
    return result;
  }

  Advisories advisories() const override {
    Advisories found;
    if (const std::uint64_t others = excused_ - replayed_; others > 0)
      found.warn("excused_duplicates", excused_text(others), {{"cases", others}});
    return found;
  }

 private:
  static std::string excused_text(std::uint64_t duplicates) {
    return counted(duplicates, "duplicate") + " reached a receiver that had lost its state";
  }

  bool is_replay(AgentId author, AgentId receiver) const {
    return std::ranges::any_of(replaying_groups_,
                               [&](AgentRange group) { return group.contains(author) && group.contains(receiver); });
  }

  const std::string guarantees_;
  const bool excuses_restarts_;
  WorkView<MessageLedger> ledger_;
  std::uint64_t received_ = 0;
  std::uint64_t excused_ = 0;   ///< duplicates
  std::uint64_t replayed_ = 0;  ///< The excused duplicates that a total order has repeated on purpose.
  std::vector<AgentRange> replaying_groups_;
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
