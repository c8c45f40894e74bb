// The sender's belief is true: what it has been told was delivered, its receiver had by then; and it is told one thing
// only. Where an ordering layer is inside of the one that confirms, a message can be at its receiver and still wait for
// its turn: `within` is how long it may. That a message which it believes lost may have arrived is no violation: the
// last answer can always be lost. Such errors are counted.

#include "checkers/delivery_checker.hpp"
#include "core/setting_scope.hpp"
#include "observe/delivery/copy_book.hpp"

namespace conclave {
namespace {

/// Layers that only retransmit or deduplicate deliver a message as soon as they confirm it.
bool may_delay_delivery(const SettingScope& scope) {
  if (scope.holds("faulty is true")) return true;
  for (const Value* group : scope.groups()) {
    const Value* stack = group->find("stack");
    for (std::size_t i = 0; stack && i + 1 < stack->items.size(); i++) {
      const StackRole role = traits_of(LayerKind::kName, stack->items[i].text).stack.role;
      if (role != StackRole::reliability && role != StackRole::deduplication) return true;
    }
  }
  return false;
}

class SenderBelief final : public DeliveryChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    Duration within{};
    static const ParamTable& params() {
      static const auto table =
          delivery_checker_params<Options>()
              .add("within", &Options::within,
                   "time by which an ordering layer may delay a delivery after its confirmation")
              .only_if("a stack has a layer that can hold messages back, or if `faulty` is `true`", may_delay_delivery);
      return table;
    }
  };
  SenderBelief(const Options& options, const RunFacts& facts)
      : DeliveryChecker(options, facts), within_(options.within) {}

  void observe(const Event& event) override {
    if (!judges(event.agent)) return;
    if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      book_.submit(event.agent, *submitted);
    } else if (const auto* received = event.record->as<MessageReceived>()) {
      if (Copy* copy = book_.find(received->message, event.agent)) {
        copy->received = std::min(copy->received, event.time);
        forget_if_true(*copy);
      }
    } else if (const auto* settled = event.record->as<MessageSettled>(); settled && judges(settled->to)) {
      judge(event, *settled);
    }
  }

  Verdict conclude(const RunEnd& end) override {
    std::uint64_t in_vain = 0, waiting = 0;
    book_.each([&](const MessageName& message, AgentId to, const Copy& copy) {
      in_vain += copy.given_up && copy.received != kNever;
      if (copy.told == kNever || copy.given_up || copy.received <= copy.told + within_) return;
      if (copy.received == kNever && copy.told + within_ > end.at && within_ > Duration::zero()) return void(waiting++);
      fail(fmt::format("{} was told at {:.6f} s that {} to {} is delivered, which had not been received by {:.6f} s",
                       roster().name(message.author), seconds(copy.told), text(message), roster().name(to),
                       seconds(copy.told + within_)),
           {{message.author, to}, {{"message", message.number}}, {place_of(copy.told, message.author, copy.event)}});
    });
    return with_comparisons(
        verdict(fmt::format("{} told delivered, all were; {} told lost, {} of them had arrived all the same",
                            delivered_, given_up_, in_vain),
                delivered_ + given_up_,
                fmt::format("{} messages confirmed, all delivered; {} given up, of which {} had been delivered",
                            delivered_, given_up_, in_vain)),
        {.held = delivered_ + given_up_ - waiting, .undecided = waiting});
  }

 private:
  struct Copy {
    Time received = kNever;
    Time told = kNever;
    std::uint32_t event = 0;  ///< the author's, in which it was told
    std::uint32_t given_up = 0;
  };

  void judge(const Event& event, const MessageSettled& settled) {
    const MessageName name{event.agent, settled.life, settled.number};
    Copy* copy = book_.find(name, settled.to);
    const auto what = [&](std::string_view wrong) {
      fail(fmt::format("{} was told at {:.6f} s that {} to {} is {}, {}", roster().name(event.agent),
                       seconds(event.time), text(name), roster().name(settled.to), settled.state, wrong),
           {{event.agent, settled.to}, {{"message", name.number}}, {event}});
    };
    if (!copy) return what("which it never wrote");
    if (copy->told != kNever) return what("after it had been told its end");
    copy->told = event.time;
    copy->event = static_cast<std::uint32_t>(event.number);
    copy->given_up = settled.state != "delivered";
    copy->given_up ? given_up_++ : delivered_++;
    forget_if_true(*copy);
  }

  /// Equal marks take no memory.
  void forget_if_true(Copy& copy) const {
    if (copy.told != kNever && !copy.given_up && copy.received <= copy.told + within_)
      copy = {.received = kStartOfRun, .told = kStartOfRun};
  }

  const Duration within_;
  CopyBook<Copy> book_;
  std::uint64_t delivered_ = 0;
  std::uint64_t given_up_ = 0;
};

const bool registered = CheckerCatalog::add<SenderBelief>(
    {.name = "sender_belief",
     .family = "delivery",
     .summary = "confirmed messages were delivered, and each outcome is reported once",
     .about = "A case is a message whose sender is told that it was delivered or given up.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
