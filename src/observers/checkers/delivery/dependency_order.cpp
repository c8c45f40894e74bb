// Order by dependencies: whoever is handed a message has been handed before what that message requires, as far as it
// was for the same receiver. A dependency that was given up may be missing only if the author's layer skips dead
// letters, and the verdict counts those deliveries.

#include <array>
#include <map>
#include <set>

#include "checkers/delivery/dead_letter_gaps.hpp"
#include "checkers/delivery_checker.hpp"
#include "checkers/delivery_scope.hpp"
#include "core/text/wording.hpp"
#include "observe/delivery/copy_book.hpp"

namespace conclave {
namespace {

class DependencyOrder final : public DeliveryChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    static const ParamTable& params() {
      static const auto table = delivery_checker_params<Options>();
      return table;
    }
  };
  DependencyOrder(const Options& options, const RunFacts& facts)
      : DeliveryChecker(options, facts), scope_(facts, {"dependencies"}), rule_(facts, DeliveryOrder::dag) {}

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<MessageSubmitted, MessageReceived, MessageSettled>(kind);
  }

  void observe(const Event& event) override {
    if (!judges(event.agent)) return;
    if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      book_.submit(event.agent, *submitted, {.exempt = !scope_.covers(event.agent, *submitted)});
      const MessageName name{event.agent, submitted->life, submitted->number};
      has_messages_ = true;
      has_selected_messages_ = has_selected_messages_ || submitted->rule;
      has_ordered_messages_ = has_ordered_messages_ || scope_.covers(event.agent, *submitted);
      has_dependencies_ = has_dependencies_ || !submitted->requires_before.empty();
      if (!submitted->requires_before.empty()) required_.emplace(name, requirements_of(event.agent, *submitted));
    } else if (const auto* settled = event.record->as<MessageSettled>(); settled && settled->state != "delivered") {
      Copy* copy = book_.find({event.agent, settled->life, settled->number}, settled->to);
      if (copy) copy->given_up = true;
      if (copy && !copy->received && !copy->exempt && judges(settled->to)) rule_.note_dead_letter(event.agent);
    } else if (const auto* received = event.record->as<MessageReceived>()) {
      on_received(event, received->message);
    }
  }

  Verdict conclude(const RunEnd&) override {
    const std::string detail = fmt::format("{} received, {} met{}", counted(received_, "message"),
                                           counted(met_, "requirement"), rule_.clauses());
    return with_comparisons(verdict(detail, received_ + rule_.judged()), {.held = met_ + unmet_ + rule_.judged()});
  }

  Advisories advisories() const override {
    Advisories found;
    if (has_selected_messages_) {
      if (met_ + unmet_ + rule_.judged() == 0)
        found.note("no_dependencies",
                   "no message in partial order depended on another one to the same receiver; `id` and `after` of a "
                   "rule of `messages` name the dependencies");
      return found;
    }

    if (has_messages_ && !has_ordered_messages_)
      found.note("no_dependencies",
                 "no message belonged to a conversation in partial order; `conversations` of `traffic` sets how many "
                 "are used");
    if (received_ == 0 || met_ + unmet_ + rule_.judged() > 0) return found;
    found.note("no_dependencies",
               has_dependencies_
                   ? "no message in partial order depended on another one to the same receiver; `traffic: { pattern: "
                     "all }` gives it such dependencies, with at most 8 `conversations`"
                   : "no message declared a dependency; `traffic: { requires: 50%, pattern: all }` gives it some");
    return found;
  }

 private:
  struct Copy {
    bool received = false;
    bool given_up = false;
    bool exempt = false;  ///< its conversation has another order
    std::array<bool, 5> padding{};
  };
  struct Requirements {
    std::vector<MessageName> messages;
    std::uint32_t awaited = 0;  ///< copies that have not been received
  };

  Requirements requirements_of(AgentId author, const MessageSubmitted& submitted) const {
    Requirements requirements{submitted.requires_before};
    submitted.to.each(author, [&](AgentId to) { requirements.awaited += judges(to); });
    return requirements;
  }

  void on_received(const Event& event, const MessageName& message) {
    Copy* copy = book_.find(message, event.agent);
    if (!copy || copy->received || copy->exempt || !judges(message.author)) return;
    copy->received = true;
    received_++;
    const auto required = required_.find(message);
    if (required == required_.end()) return;
    for (const MessageName& before : required->second.messages) {
      const Copy* needed = judges(before.author) ? book_.find(before, event.agent) : nullptr;
      if (needed && needed->given_up && !needed->received && !needed->exempt) check_gap(event, message, before);
      if (!needed || needed->given_up || needed->exempt) continue;
      (needed->received ? met_ : unmet_)++;
      if (!needed->received)
        fail(fmt::format("{} was handed {} at {:.6f} s before {}, which it requires", roster().name(event.agent),
                         text(message), seconds(event.time), text(before)),
             about(event, message));
    }
    if (--required->second.awaited == 0) required_.erase(required);
  }

  void check_gap(const Event& event, const MessageName& message, const MessageName& dead_letter) {
    if (const auto why = rule_.violation(message.author))
      fail(fmt::format("{} was handed {} at {:.6f} s without {}, {}", roster().name(event.agent), text(message),
                       seconds(event.time), text(dead_letter), *why),
           about(event, message));
  }

  const ConversationScope scope_;
  GapRule rule_;
  CopyBook<Copy> book_;
  std::map<MessageName, Requirements> required_;
  std::uint64_t received_ = 0;
  std::uint64_t met_ = 0;
  std::uint64_t unmet_ = 0;
  bool has_messages_ = false;
  bool has_ordered_messages_ = false;
  bool has_selected_messages_ = false;  ///< a rule of `messages` has selected some
  bool has_dependencies_ = false;
};

const bool registered = CheckerCatalog::add<DependencyOrder>(
    {.name = "dependency_order",
     .family = "delivery",
     .summary = "messages are delivered after their declared dependencies",
     .about = "A case is a dependency of a delivered message on one to the same receiver, or a dead letter that none "
              "may pass.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
