// The sender's belief is true: what it has been told was delivered, its receiver had by then; and it is told one thing
// only. Where an ordering layer is inside of the one that confirms, a message can be at its receiver and still wait for
// its turn: `within` is how long it may. That a message which it believes lost may have arrived is no violation: the
// last answer can always be lost. Such errors are counted.

#include "checkers/delivery_checker.hpp"
#include "core/groups/group_stack.hpp"
#include "core/setting_scope.hpp"
#include "core/text/wording.hpp"
#include "observe/delivery/copy_book.hpp"
#include "observers/ledgers/run_context.hpp"

namespace conclave {
namespace {

/// A shipped layer that only retransmits or deduplicates delivers a message as soon as it confirms it, unless it is
/// durable. Any other layer may deliver it later, and so may a protocol without layers.
bool can_hold_back(const std::vector<const ComponentInfo*>& layers, const auto& options_of) {
  return layers.empty() || std::ranges::any_of(layers, [&](const ComponentInfo* layer) {
           const StackRole role = layer->traits.stack.role;
           return !layer->built_in || (role != StackRole::reliability && role != StackRole::deduplication) ||
                  option_in<bool>(options_of(layer->name), "durable") == true;
         });
}

bool may_delay_delivery(const SettingScope& scope) {
  if (scope.holds("faulty is true")) return true;
  return std::ranges::any_of(scope.groups(), [](const Value* group) {
    std::vector<const ComponentInfo*> layers;
    const Value* stack = group->find("stack");
    for (std::size_t i = 0; stack && i + 1 < stack->items.size(); i++)
      if (const ComponentInfo* layer = find_component(LayerKind::kName, stack->items[i].text)) layers.push_back(layer);
    return can_hold_back(layers, [group](std::string_view layer) { return group->find(layer); });
  });
}

class SenderBelief final : public DeliveryChecker, public EndDemand {
 public:
  struct Options : DeliveryCheckerOptions {
    Duration within{};
    static const ParamTable& params() {
      static const auto table =
          delivery_checker_params<Options>()
              .add("within", &Options::within,
                   "time by which an ordering or durable layer may delay a delivery after its confirmation; a derived "
                   "bound replaces the default")
              .derived()
              .only_if("a stack has a layer that can hold messages back, or if `faulty` is `true`", may_delay_delivery);
      return table;
    }
  };
  SenderBelief(const Options& options, const RunFacts& facts)
      : DeliveryChecker(options, facts), within_(options.within), demand_(hold_open(facts, *this)) {
    for (const Group& group : facts.roster.groups()) {
      const auto options_of = [&](std::string_view layer) { return facts.estimate.options(group.name, layer); };
      if (within_ > Duration::zero() && can_hold_back(stack_layers(facts.estimate, group), options_of))
        holding_.push_back(group.agents);
    }
  }

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<MessageSubmitted, MessageReceived, MessageSettled>(kind);
  }

  void observe(const Event& event) override {
    if (!judges(event.agent)) return;
    if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      book_.submit(event.agent, *submitted);
    } else if (const auto* received = event.record->as<MessageReceived>()) {
      if (Copy* copy = book_.find(received->message, event.agent)) {
        awaited_ -= is_awaited(*copy, event.agent);
        copy->received = std::min(copy->received, event.time);
        forget_if_true(*copy);
      }
    } else if (const auto* settled = event.record->as<MessageSettled>(); settled && judges(settled->to)) {
      judge(event, *settled);
    }
  }

  Time waits_until(Time, Time) const override { return awaited_ > 0 ? kNever : kStartOfRun; }
  Time latest_deadline(Time) const override { return awaited_ > 0 ? awaited_until_ : kStartOfRun; }

  Verdict conclude(const RunEnd& end) override {
    std::uint64_t in_vain = 0;
    undecided_ = 0;
    book_.each([&](const MessageName& message, AgentId to, const Copy& copy) {
      in_vain += copy.given_up && copy.received != kNever;
      if (copy.told == kNever || copy.given_up || copy.received <= copy.told + within_) return;
      if (is_awaited(copy, to) && !is_owed(message.author, to, {kStartOfRun, copy.told + within_})) return;
      if (is_awaited(copy, to) && copy.told + within_ > end.at) return void(undecided_++);
      fail(fmt::format("{} was told at {:.6f} s that {} to {} is delivered, which had not been received by {:.6f} s",
                       roster().name(message.author), seconds(copy.told), text(message), roster().name(to),
                       seconds(std::min(copy.told + within_, end.at))),
           {{message.author, to}, {{"message", message.number}}, {place_of(copy.told, message.author, copy.event)}});
    });
    const std::string arrived = undecided_ == 0 ? "all" : std::to_string(delivered_ - undecided_);
    return with_comparisons(
        verdict(fmt::format("{} confirmed, {} delivered; {} given up, of which {} had been delivered",
                            counted(delivered_, "message"), arrived, given_up_, in_vain),
                delivered_ + given_up_),
        {.held = delivered_ + given_up_ - undecided_, .undecided = undecided_});
  }

  Advisories advisories() const override {
    Advisories found;
    if (undecided_ > 0)
      found.note("unjudged_cases",
                 fmt::format("{} had not been delivered when the run ended, which a layer may delay by {}; remove "
                             "`stop_at` or lower `within`",
                             counted(undecided_, "confirmed message"), rounded(within_)),
                 {{"cases", undecided_}});
    return found;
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
    if (is_awaited(*copy, settled.to)) {
      awaited_++;
      awaited_until_ = event.time + within_;
    }
    forget_if_true(*copy);
  }

  /// True if the copy is confirmed and not delivered, but a layer of its receiver may still hold it.
  bool is_awaited(const Copy& copy, AgentId to) const {
    return copy.told != kNever && !copy.given_up && copy.received == kNever &&
           std::ranges::any_of(holding_, [to](const AgentRange& group) { return group.contains(to); });
  }

  /// Equal marks take no memory.
  void forget_if_true(Copy& copy) const {
    if (copy.told != kNever && !copy.given_up && copy.received <= copy.told + within_)
      copy = {.received = kStartOfRun, .told = kStartOfRun};
  }

  const Duration within_;
  std::vector<AgentRange> holding_;  ///< the groups that may deliver a message after they have confirmed it
  CopyBook<Copy> book_;
  std::uint64_t awaited_ = 0;
  Time awaited_until_ = kStartOfRun;
  std::uint64_t undecided_ = 0;
  std::uint64_t delivered_ = 0;
  std::uint64_t given_up_ = 0;
  Subscription demand_;
};

const bool registered = CheckerCatalog::add<SenderBelief>(
    {.name = "sender_belief",
     .family = "delivery",
     .summary = "confirmed messages were delivered, and each outcome is reported once",
     .about = "A case is a message whose sender is told that it was delivered or given up.",
     .traits = {.checker = {.property = PropertyKind::safety, .promised_by_senders = true}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
