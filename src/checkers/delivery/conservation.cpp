// Conservation: no message between truthful agents goes missing without anybody knowing. Of each copy that was
// submitted
//
//   submitted = received + given up, and its sender was told + in flight
//
// Each copy must be received or given up by its deadline: `within` after it was offered, the network healed, or its
// sender or receiver was last down. A copy has no deadline if one of them stays down or its sender loses its state.
// With `complete: true` nothing that is submitted from heal_at on may be given up either, except for such downtime.

#include "checkers/delivery_checker.hpp"
#include "core/units.hpp"
#include "observe/delivery/copy_book.hpp"
#include "observe/delivery/traffic_offers.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {
namespace {

class Conservation final : public DeliveryChecker {
 public:
  struct Options : DeliveryCheckerOptions {
    Duration within = std::chrono::seconds(10);
    bool complete = false;
    static const ParamTable& params() {
      static const auto table = delivery_checker_params<Options>()
                                    .add("within", &Options::within,
                                         "time in which a message must be received or given up; it restarts at "
                                         "`heal_at` and after downtime of the sender or receiver",
                                         {.least = Duration(1)})
                                    .add("complete", &Options::complete,
                                         "also require that no message submitted from `heal_at` on is given up");
      return table;
    }
  };
  Conservation(const Options& options, const RunFacts& facts)
      : DeliveryChecker(options, facts),
        within_(options.within),
        complete_(options.complete),
        excuses_(!options.faulty),
        heal_at_(facts.heal_at),
        timeline_(facts),
        offers_(facts) {}

  EventKinds interests() const override { return TrafficOffers::kInterests; }

  void observe(const Event& event) override {
    const Time offered = offers_.observe(event, timeline_);
    if (timeline_.observe(event) || event.kind != EventKind::emitted || !judges(event.agent)) return;
    if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      book_.submit(event.agent, *submitted, {event.time, offered, static_cast<std::uint32_t>(event.number)});
    } else if (const auto* received = event.record->as<MessageReceived>()) {
      Copy* copy = book_.find(received->message, event.agent);
      if (!copy) return;
      check_time(event, received->message, event.agent, *copy, "received");
      *copy = {.received = true};  // nothing else matters any more, and equal marks take no memory
    } else if (const auto* settled = event.record->as<MessageSettled>(); settled && settled->state != "delivered") {
      const MessageName message{event.agent, settled->life, settled->number};
      Copy* copy = book_.find(message, settled->to);
      if (!copy || !judges(settled->to)) return;
      check_time(event, message, settled->to, *copy, "given up");
      copy->given_up = true;
      const TimeWindow open{copy->at, event.time + Duration(1)};
      copy->excused = excuses_ && event.time <= deadline(event.agent, settled->to, copy->offered) &&
                      (timeline_.was_down(event.agent, open) || timeline_.was_down(settled->to, open));
    }
  }

  Verdict conclude(const RunEnd& end) override {
    Totals totals;
    book_.each([&](const MessageName& message, AgentId to, const Copy& copy) {
      if (judges(to)) count(message, to, copy, end.at, totals);
    });
    check_backlog(end.at);
    if (totals.submitted == 0 && !failed()) return {false, "no message was submitted", 0};
    if (late_ > 0) {
      Verdict first = first_late_.verdict({});
      fail(late_ == 1 ? first.detail : fmt::format("{} ({} were late)", first.detail, late_), std::move(first.subject));
    }
    std::string detail = fmt::format("{} submitted = {} received + {} given up + {} in flight", totals.submitted,
                                     totals.received, totals.given_up, totals.in_flight);
    if (totals.excused > 0) detail += fmt::format(" + {} whose sender or receiver failed", totals.excused);
    if (totals.in_flight > 0 && end.at < heal_at_ + within_)
      detail += fmt::format("; the run ended before `within` ({}) had passed, so no missing message was checked",
                            conclave::text(within_));
    return verdict(std::move(detail), totals.submitted - totals.in_flight - totals.excused);
  }

 private:
  struct Copy {
    Time at{};
    Time offered{};           ///< by the workload; earlier than `at` if its author was busy
    std::uint32_t event = 0;  ///< the author's, in which it was submitted
    bool received = false;
    bool given_up = false;
    bool excused = false;  ///< it was given up because its sender or receiver was down
    bool padding = false;
  };
  struct Totals {
    std::uint64_t submitted = 0, received = 0, given_up = 0, in_flight = 0, excused = 0;
  };

  static Subject subject(const MessageName& message, AgentId to, const Copy& copy) {
    return {{message.author, to}, {{"message", message.number}}, {place_of(copy.at, message.author, copy.event)}};
  }

  static std::string history(const Copy& copy) {
    const std::string submitted = fmt::format("submitted at {:.6f} s", seconds(copy.at));
    if (copy.at - copy.offered < std::chrono::milliseconds(1)) return submitted;
    return fmt::format("offered at {:.6f} s, {}", seconds(copy.offered), submitted);
  }

  void check_backlog(Time end) {
    for (const AgentId id : AgentRange{agent(0), roster().size()}) {
      const auto offer = judges(id) ? offers_.oldest_waiting(id, timeline_, end) : std::nullopt;
      if (offer && std::max(offer->at, heal_at_) + within_ < end)
        fail(fmt::format("request {} of {}, offered at {:.6f} s, was never submitted", offer->number, roster().name(id),
                         seconds(offer->at)),
             {{id}, {{"request", offer->number}}, {}});
    }
  }

  /// kNever if the copy need not arrive. Downtime that begins after the deadline does not extend it.
  Time deadline(AgentId author, AgentId to, Time submitted) const {
    Time due = std::max(submitted, heal_at_) + within_;
    for (Time before = kNever; excuses_ && due != before;) {
      before = due;
      for (const AgentId end : {author, to})
        for (const Downtime& downtime : timeline_.downtimes(end)) {
          if (downtime.window.from > due || downtime.window.until <= submitted) continue;
          if (downtime.window.until == kNever || (end == author && downtime.state_lost)) return kNever;
          due = std::max(due, downtime.window.until + within_);
        }
    }
    return due;
  }

  /// The copy is received or given up in this event. Only the first of the two must meet the deadline.
  void check_time(const Event& event, const MessageName& message, AgentId to, const Copy& copy, std::string_view how) {
    if (copy.received || copy.given_up || event.time <= copy.offered + within_) return;
    const Time due = deadline(message.author, to, copy.offered);
    if (event.time <= due || late_++ > 0) return;
    Subject about = subject(message, to, copy);
    about.events.emplace_back(event);
    first_late_.note(fmt::format("{} to {}, {}, was {} at {:.6f} s, but `within` allows {:.6f} s", text(message),
                                 roster().name(to), history(copy), how, seconds(event.time), seconds(due)),
                     std::move(about));
  }

  void count(const MessageName& message, AgentId to, const Copy& copy, Time end, Totals& totals) {
    totals.submitted++;
    if (copy.received) return void(totals.received++);
    if (copy.given_up) {
      totals.given_up++;
      if (complete_ && copy.at >= heal_at_ && !copy.excused)
        fail(fmt::format("{} to {} was given up", text(message), roster().name(to)), subject(message, to, copy));
      return;
    }
    const Time due = deadline(message.author, to, copy.offered);
    if (due > end) return void((due == kNever ? totals.excused : totals.in_flight)++);
    fail(fmt::format("{} to {}, {}, was neither received nor given up by {:.6f} s", text(message), roster().name(to),
                     history(copy), seconds(due)),
         subject(message, to, copy));
  }

  const Duration within_;
  const bool complete_;
  const bool excuses_;  ///< downtime and lost state
  const Time heal_at_;
  FaultTimeline timeline_;
  TrafficOffers offers_;
  CopyBook<Copy> book_;
  std::uint64_t late_ = 0;
  Violation first_late_;
};

const bool registered = CheckerCatalog::add<Conservation>(
    {.name = "conservation",
     .family = "delivery",
     .summary = "every message is delivered, reported to its sender as given up, or still in flight",
     .traits = {.links = LinkAssumption::reliable, .checker = {.property = PropertyKind::liveness}}});

}  // namespace
}  // namespace conclave
