#include "observers/ledgers/delivery/message_work.hpp"

#include <algorithm>
#include <functional>
#include <string>

#include "observers/ledgers/delivery/single_transmission.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/served_work.hpp"

namespace conclave {

MessageWork::MessageWork(const RunFacts& facts)
    : roster_(facts.roster),
      cuts_(connectivity_of(facts)),
      ledger_(facts),
      timeline_(facts),
      offers_(facts, timeline_),
      account_({.name = std::string(kMessagesWork),
                .definition = "a copy of a message between honest agents, started when it is submitted and completed "
                              "at its first receipt; it has failed if it was given up and never received",
                .declared = declared_period(facts, kMessagesWork),
                .parties = WorkParties::owner_and_peer,
                .lost_in_downtime = [this](Time end, const WorkAccount::Visit& visit) { list_lost(end, visit); },
                .is_lost_to_past_fault = std::bind_front(&MessageWork::has_missed_receiver, this)},
               timeline_, [this](Time end, const WorkAccount::Visit& visit) { list_units(end, visit); }) {
  for (const Group& group : roster_.whole().groups()) {
    carries_.insert(carries_.end(), group.agents.count, has_layer_serving(facts.estimate, group, kMessagesWork));
    transmits_once_.insert(transmits_once_.end(), group.agents.count, transmits_once(facts.estimate, group));
  }
}

bool MessageWork::reads_record(const RecordType& kind) const {
  return ledger_.reads_record(kind) || FaultTimeline::reads_record(kind) || is_kind_among<MessageSubmitted>(kind);
}

void MessageWork::observe(const Event& event) {
  all_submitted_at_.reset();
  if (listings_.count > 0) listings_ = {};
  ledger_.observe(event);
  timeline_.observe(event);
  offers_.observe(event);
}

WorkUnit MessageWork::unit_of(const MessageName& message, AgentId to, const Copy& copy) const {
  WorkUnit unit{.owner = message.author,
                .number = message.number,
                .part = message.life,
                .peer = to,
                .offered = copy.submitted - offers_.wait(message),
                .started = copy.submitted};
  if (!copy.received) unit.started_in(copy.event);
  if (!copy.is_open()) unit.end(copy.submitted + copy.took, copy.received);
  return unit;
}

WorkUnit MessageWork::resumed_unit_of(const MessageName& message, AgentId to, const Copy& copy) const {
  WorkUnit unit = unit_of(message, to, copy);
  if (!copy.accepted || copy.received) return unit;
  if (!timeline_.log_of(message.author).has_lost_work_since(unit.started)) return unit;
  for (const Downtime& downtime : timeline_.downtimes(message.author, {unit.started, kNever})) {
    if (downtime.window.until <= unit.started || downtime.work_kept == Downtime::WorkKept::all) continue;
    if (downtime.state_lost || downtime.window.until > unit.ended) break;
    unit.started = downtime.window.until;
    unit.event = {};
  }
  return unit;
}

bool MessageWork::is_lost_in_downtime(const MessageName& message, AgentId to, const Copy& copy, Time end) const {
  const TimeWindow since{copy.submitted, end + Duration(1)};
  return !copy.received && carries_[index(message.author)] &&
         (timeline_.was_down(to, since) || timeline_.was_down(message.author, since));
}

/// True if the copy was given up or sent only once, and a downtime of its receiver or a cut overlaps its attempts. A
/// fault that lasts until the end is no such reason, because the service has then really stopped.
bool MessageWork::has_missed_receiver(const WorkUnit& copy, Time end) const {
  if (copy.served() || copy.started == kNever || copy.peer == kNobody) return false;
  const bool is_open = copy.state == WorkState::open;
  if (is_open && !transmits_once_[index(copy.owner)]) return false;

  const Time last_arrival = is_open ? copy.started + 2 * ledger_->longest_latency() : copy.ended;
  const TimeWindow attempts{copy.started, std::min(last_arrival + Duration(1), end)};
  if (cuts_ && cuts_->separates(copy.owner, copy.peer, instant_before(end))) return false;
  if (timeline_.lost_inputs(copy.peer, attempts))
    return std::ranges::none_of(timeline_.downtimes(copy.peer, attempts), [&](const Downtime& downtime) {
      return downtime.window.overlaps(attempts) && downtime.window.until > end;
    });
  return cuts_ && cuts_->separates(copy.owner, copy.peer, attempts);
}

void MessageWork::list_lost(Time end, const WorkAccount::Visit& visit) const {
  if (std::find(carries_.begin(), carries_.end(), true) == carries_.end()) return;
  book().each([&](const MessageName& message, AgentId to, const Copy& copy) {
    if (!copy.is_best_effort && is_lost_in_downtime(message, to, copy, end)) visit(unit_of(message, to, copy));
  });
}

/// The rules that end a run list the units once or twice between two events. Only further listings are worth a copy.
void MessageWork::list_units(Time end, const WorkAccount::Visit& visit) const {
  constexpr std::uint32_t kListingsBeforeCopy = 2;
  // A visitor can begin a listing for another end, while the copy is being read.
  if (listings_.end != end && listings_.kept) {
    list_from_book(end, visit);
    return;
  }
  if (listings_.end != end) listings_ = {.end = end};

  const auto [units, unfinished] = listings_.size;
  if (!listings_.kept && listings_.count >= kListingsBeforeCopy &&
      MessageListing::is_worth_its_memory(units, unfinished)) {
    MessageListing& kept = listings_.kept.emplace(units);
    list_from_book(end, [&](const WorkUnit& unit) { kept.add(unit); });
  }
  if (listings_.kept) return listings_.kept->each(visit);

  listings_.size = list_from_book(end, visit);
  listings_.count++;
}

/// Another family reports its own work, and sends heartbeats until the run ends. So its missing messages count only if
/// they are overdue and neither end was down.
MessageWork::ListingSize MessageWork::list_from_book(Time end, const WorkAccount::Visit& visit) const {
  const Duration in_flight_for = std::max<Duration>(std::chrono::seconds(1), 2 * ledger_->longest_latency());

  ListingSize size;
  const auto list_missing = [&](const MessageName& message, AgentId to, const Copy& copy) __attribute__((noinline)) {
    size.unfinished++;
    if (is_lost_in_downtime(message, to, copy, end)) return;
    WorkUnit missing = resumed_unit_of(message, to, copy);
    missing.in_flight = carries_[index(message.author)] && !copy.given_up && copy.submitted + in_flight_for > end;
    visit(missing);
  };

  // Nearly all copies are received, and constructing a unit for each would take most of the time.
  WorkUnit received{.state = WorkState::completed};
  MessageOffers::Waits waits(offers_);
  book().each([&](const MessageName& message, AgentId to, const Copy& copy) __attribute__((always_inline)) {
    if (copy.is_best_effort) return;
    size.units++;
    if (!copy.received) return list_missing(message, to, copy);

    received.owner = message.author;
    received.number = message.number;
    received.part = message.life;
    received.peer = to;
    received.offered = copy.submitted - waits.of(message);
    received.started = copy.submitted;
    received.ended = copy.submitted + copy.took;
    visit(received);
  });

  if (all_submitted_at_ == end) return size;
  const std::size_t submitted = size.units;
  each_unsubmitted(end, [&](const WorkUnit& unit) {
    size.units++;
    size.unfinished++;
    visit(unit);
  });
  if (size.units == submitted) all_submitted_at_ = end;
  return size;
}

}  // namespace conclave
