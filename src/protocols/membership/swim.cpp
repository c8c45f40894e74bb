// SWIM (Das, Gupta and Motivala, DSN 2002) with the extensions of HashiCorp's memberlist, including Lifeguard.
//
// Failure detection. In each period a member pings the next member of a shuffled list. Without a timely ack it asks k
// others to ping the target. Without any ack by the end of the period the target is suspect, and after a further
// timeout it is dead.
//
// Refutation. Every claim names an incarnation number, which only its subject raises. A member that hears itself
// accused announces that it is alive with a higher number. At equal numbers dead beats suspect, and suspect beats
// alive.
//
// Dissemination. Each change of the list is sent a limited number of times, piggybacked on probe messages and in gossip
// rounds. Periodic full exchanges repair what gossip has missed.
//
// Lifeguard. A member that misses nacks or has to refute claims may be the slow one itself, so it waits longer for
// acks. A suspicion begins with a long timeout, which falls as other members confirm it.
//
// Recovery. A restarted member fetches the list of a random member. Members also try full exchanges with the dead, as
// Serf does: otherwise the sides of a long partition would never contact each other again.
//
// docs/reference/membership-rules.md lists the differences from memberlist.
//
// No suspicion replaces a death, and a death in an exchanged list counts as a suspicion. Probes and gossip messages
// have a header of 20 bytes. Missed nacks and refutations raise a member's health score s, successful probes lower it,
// and a probe may last s + 1 periods. With the LAN and WAN timers, a nack arrives after the end of a one-period probe.
// So, as in memberlist, the score of a healthy member rises when it probes a crashed one.

#include "protocols/membership/swim.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "core/clock.hpp"
#include "core/timer_names.hpp"
#include "words/membership/events.hpp"

namespace conclave {

namespace {

constexpr std::uint32_t kJoinWaitPeriodsMax = 32;
/// At most one update per member is current, so a longer queue is mostly superseded updates.
constexpr std::size_t kQueuedPerMemberMax = 2;

Duration random_phase(const View& view, Duration interval) {
  return Duration(static_cast<std::int64_t>(view.random.below(static_cast<std::uint64_t>(interval.count()))));
}

bool is_alive(const MemberList::Entry& entry) {
  return entry.state == MemberState::alive;
}

}  // namespace

Swim::Swim(const Options& options, const Deployment& deployment)
    : options_(options),
      group_(deployment.group.agents),
      self_(deployment.self),
      replaces_crashed_instance_(deployment.instance != 0),
      list_(group_.count),
      probe_order_(group_.count, 0),
      probe_position_(group_.count) {}

void Swim::step(const View& view, const Input& input, Outbox& out) {
  list_.expire(view.now);
  match(
      input,
      [&](const Start&) {
        out.emit(MembershipStarted{.members = group_.count});
        // Acks for an earlier instance must not match.
        sequence_ = static_cast<std::uint32_t>(view.random.next());
        begin(view, replaces_crashed_instance_ || true_time(view) > kStartOfRun, out);
      },
      [&](const Restarted&) { begin(view, true, out); },
      [&](const Message& message) { on_message(view, message.from, *message.body, out); },
      [&](const TimerFired& fired) { on_timer(view, fired.key, out); });
  schedule_gossip(view, out);
}

/// No timer is pending, because a restart cancels them all.
void Swim::begin(const View& view, bool rejoining, Outbox& out) {
  probe_.reset();
  relays_.clear();
  gossip_scheduled_ = false;

  gossip_origin_ = view.now - random_phase(view, options_.gossip_interval);
  out.set_timer({.name = kPeriod}, options_.stagger ? random_phase(view, options_.probe_interval) : Duration::zero());
  if (options_.exchange_interval > Duration::zero())
    out.set_timer({.name = kExchange},
                  random_phase(view, options_.exchange_interval) + options_.scaled_exchange_interval(list_.known()));
  if (options_.reconnect_interval > Duration::zero())
    out.set_timer({.name = kReconnect}, random_phase(view, options_.reconnect_interval));

  // A refutation may have been missed during the downtime, so each suspicion gets its whole timeout again.
  for (const MemberList::Entry& entry : list_.differences()) {
    if (entry.state != MemberState::suspect) continue;
    Suspicion& suspicion = suspicions_[entry.suspicion];
    suspicion.since = view.now;
    const auto confirmations = static_cast<std::uint32_t>(suspicion.accusers.size() - 1);
    out.set_timer({.name = kSuspicion, .id = index(entry.member)},
                  options_.suspicion_lasts(suspicion.known, confirmations));
  }

  join_wait_periods_ = 0;
  if (rejoining) join(view, out);
}

void Swim::on_message(const View& view, AgentId from, const Record& message, Outbox& out) {
  const MemberUpdates* updates = swim_updates(message);
  if (!updates || !group_.contains(from)) return;
  list_.prefetch_for(updates->entries.size());
  if (const auto* list = message.as<SwimExchange>()) return on_exchange(view, from, *list, out);

  for (const MemberUpdate& update : updates->entries) apply(view, update, Spread::yes, out);
  if (const auto* received = message.as<SwimPing>()) {
    out.send(from, share(SwimAck{.sequence = received->sequence, .updates = piggyback()}));
  } else if (const auto* ack = message.as<SwimAck>()) {
    on_ack(from, ack->sequence, out);
  } else if (const auto* fallback = message.as<SwimFallbackPing>()) {
    out.send(from, share(SwimFallbackAck{.sequence = fallback->sequence, .updates = piggyback()}));
  } else if (const auto* answer = message.as<SwimFallbackAck>()) {
    on_ack(from, answer->sequence, out);
  } else if (const auto* request = message.as<SwimPingRequest>()) {
    on_ping_request(from, *request, out);
  } else if (const auto* nack = message.as<SwimNack>(); nack && probe_ && probe_->sequence == nack->sequence) {
    std::erase(probe_->helpers, from);
  }
}

void Swim::on_timer(const View& view, TimerKey key, Outbox& out) {
  switch (static_cast<Timer>(key.name)) {
    case kPeriod: return on_period(view, out);
    case kDirectAck: return probe_indirectly(view, out);
    case kRelay: return on_relay_timeout(static_cast<std::uint32_t>(key.id), out);
    case kSuspicion: return on_suspicion_timeout(view, agent(key.id), out);
    case kGossip: return gossip(view, out);
    case kExchange: return exchange(view, out);
    case kReconnect: return reconnect(view, out);
    case kJoin:
      if (join_wait_periods_ > 0) join(view, out);
      return;
  }
}

template <class Eligible>
std::vector<AgentId> Swim::sample(const View& view, std::uint32_t count, const Eligible& eligible) const {
  std::vector<AgentId> chosen;
  const KeyedPermutation order(group_.count, view.random.next());
  for (std::uint32_t position = 0; position < group_.count && chosen.size() < count; position++)
    if (const AgentId member = group_[order[position]]; member != self_ && eligible(list_[member]))
      chosen.push_back(member);
  return chosen;
}

// Failure detection

void Swim::on_period(const View& view, Outbox& out) {
  out.set_timer({.name = kPeriod}, options_.probe_interval);
  if (probe_ && --probe_->periods_left > 0) return;
  if (probe_) fail_probe(view, out);

  if (list_.living() == 1) return;
  const AgentId target = next_target(view);
  probe_ = Probe{target, list_[target].incarnation, ++sequence_, health_ + 1};
  ping(target, sequence_, true, out);
  out.set_timer({.name = kDirectAck}, options_.probe_timeout);
}

/// Requires that another member is living.
AgentId Swim::next_target(const View& view) {
  while (true) {
    if (probe_position_ == group_.count) {
      probe_order_ = KeyedPermutation(group_.count, view.random.next());
      probe_position_ = 0;
    }
    const AgentId member = group_[probe_order_[probe_position_++]];
    if (member != self_ && list_[member].state != MemberState::dead) return member;
  }
}

void Swim::ping(AgentId target, std::uint32_t sequence, bool begins_probe, Outbox& out) {
  // A suspect hears of the suspicion from each member that probes it, so that it can refute early.
  std::optional<MemberUpdate> accusation;
  if (const MemberList::Entry entry = list_[target]; begins_probe && entry.state == MemberState::suspect)
    accusation = MemberUpdate{target, entry.incarnation, MemberState::suspect, self_};
  out.send(target,
           share(SwimPing{.sequence = sequence, .begins_probe = begins_probe, .updates = piggyback(accusation)}));
}

void Swim::probe_indirectly(const View& view, Outbox& out) {
  if (!probe_) return;
  const AgentId target = probe_->target;
  probe_->helpers = sample(view, options_.indirect_probes,
                           [&](const MemberList::Entry& entry) { return is_alive(entry) && entry.member != target; });
  probe_->has_helpers = !probe_->helpers.empty();
  for (const AgentId helper : probe_->helpers)
    out.send(helper, share(SwimPingRequest{.sequence = probe_->sequence, .target = target, .updates = piggyback()}));
  if (options_.fallback_ping)
    out.send(target, share(SwimFallbackPing{.sequence = probe_->sequence, .updates = piggyback()}));
}

void Swim::fail_probe(const View& view, Outbox& out) {
  const Probe failed = *std::exchange(probe_, std::nullopt);
  worsen_health(failed.has_helpers ? static_cast<std::uint32_t>(failed.helpers.size()) : 1);
  out.emit(ProbeFailed{.member = failed.target});
  apply(view, {failed.target, failed.incarnation, MemberState::suspect, self_}, Spread::yes, out);
}

void Swim::on_ping_request(AgentId from, const SwimPingRequest& request, Outbox& out) {
  if (!group_.contains(request.target) || request.target == self_) return;
  relays_[++sequence_] = {from, request.sequence, request.target};
  ping(request.target, sequence_, false, out);
  out.set_timer({.name = kRelay, .id = sequence_}, options_.probe_timeout);
}

void Swim::on_ack(AgentId from, std::uint32_t sequence, Outbox& out) {
  if (probe_ && probe_->sequence == sequence) {
    if (from != probe_->target && std::ranges::find(probe_->helpers, from) == probe_->helpers.end()) return;
    probe_.reset();
    out.cancel_timer({.name = kDirectAck});
    if (health_ > 0) health_--;
  } else if (const auto relay = relays_.find(sequence); relay != relays_.end() && relay->second.target == from) {
    out.send(relay->second.requester, share(SwimAck{.sequence = relay->second.sequence, .updates = piggyback()}));
    out.cancel_timer({.name = kRelay, .id = sequence});
    relays_.erase(relay);
  }
}

void Swim::on_relay_timeout(std::uint32_t sequence, Outbox& out) {
  const auto relay = relays_.extract(sequence);
  if (relay && options_.health_max_multiplier > 1)
    out.send(relay.mapped().requester, share(SwimNack{.sequence = relay.mapped().sequence, .updates = piggyback()}));
}

void Swim::worsen_health(std::uint32_t by) {
  health_ = std::min(health_ + by, options_.health_max_multiplier - 1);
}

// The list

void Swim::apply(const View& view, const MemberUpdate& update, Spread spread, Outbox& out) {
  if (!group_.contains(update.member) || update.incarnation < list_[update.member].incarnation) return;
  if (update.member == self_) return refute(view, update, out);
  switch (update.state) {
    case MemberState::alive: return on_alive(view, update, spread, out);
    case MemberState::suspect: return on_suspect(view, update, spread, out);
    case MemberState::dead: return on_dead(view, update, spread, out);
  }
}

/// A claim of being alive needs an answer too, if its number is from before a restart without state.
void Swim::refute(const View& view, const MemberUpdate& claim, Outbox& out) {
  if (claim.state == MemberState::alive && claim.incarnation == list_[self_].incarnation) return;
  if (claim.incarnation == std::numeric_limits<std::uint32_t>::max()) return;
  worsen_health(1);
  out.emit(ClaimRefuted{.incarnation = claim.incarnation + 1});
  record(view, {self_, claim.incarnation + 1, MemberState::alive, kNobody}, Spread::yes, out);
}

void Swim::on_alive(const View& view, const MemberUpdate& update, Spread spread, Outbox& out) {
  const MemberList::Entry known = list_[update.member];
  if (update.incarnation == known.incarnation) return;
  if (!is_alive(known)) out.emit(MemberAlive{.member = update.member, .incarnation = update.incarnation});
  record(view, update, spread, out);
}

void Swim::on_suspect(const View& view, const MemberUpdate& update, Spread spread, Outbox& out) {
  const MemberList::Entry known = list_[update.member];
  if (known.state == MemberState::dead) return;
  if (known.state == MemberState::suspect && update.incarnation == known.incarnation) {
    // Nearly all of these updates are copies, which the entry shows without a look at the suspicion.
    if (!known.is_confirmed && update.accuser != known.accuser) confirm(view, update, spread, out);
    return;
  }

  const Duration timeout = options_.suspicion_lasts(list_.known(), 0);
  const bool is_new = known.state != MemberState::suspect;
  const auto place = is_new ? static_cast<std::uint32_t>(suspicions_.size()) : known.suspicion;
  if (is_new) suspicions_.emplace_back();
  suspicions_[place] = {update.member, view.now, list_.known(), {update.accuser}};

  out.set_timer({.name = kSuspicion, .id = index(update.member)}, timeout);
  out.emit(MemberSuspected{
      .member = update.member, .incarnation = update.incarnation, .accuser = update.accuser, .timeout = timeout});
  record(view, update, spread, out);
  list_.set_suspicion(update.member, place);
}

void Swim::confirm(const View& view, const MemberUpdate& update, Spread spread, Outbox& out) {
  Suspicion& suspicion = suspicions_[list_[update.member].suspicion];
  const auto confirmations = static_cast<std::uint32_t>(suspicion.accusers.size());
  if (confirmations > options_.confirmations_expected(suspicion.known)) return list_.mark_confirmed(update.member);
  if (std::ranges::find(suspicion.accusers, update.accuser) != suspicion.accusers.end()) return;

  suspicion.accusers.push_back(update.accuser);
  const Duration timeout = options_.suspicion_lasts(suspicion.known, confirmations);
  out.set_timer({.name = kSuspicion, .id = index(update.member)},
                std::max(suspicion.since + timeout - view.now, Duration::zero()));
  out.emit(SuspicionConfirmed{
      .member = update.member, .accuser = update.accuser, .confirmations = confirmations, .timeout = timeout});
  record(view, update, spread, out);
}

void Swim::on_dead(const View& view, const MemberUpdate& update, Spread spread, Outbox& out) {
  if (list_[update.member].state == MemberState::dead) return record(view, update, Spread::no, out);
  out.emit(MemberDead{.member = update.member, .incarnation = update.incarnation, .accuser = update.accuser});
  record(view, update, spread, out);
}

void Swim::on_suspicion_timeout(const View& view, AgentId member, Outbox& out) {
  if (const MemberList::Entry entry = list_[member]; entry.state == MemberState::suspect)
    on_dead(view, {member, entry.incarnation, MemberState::dead, self_}, Spread::yes, out);
}

void Swim::end_suspicion(const MemberList::Entry& suspect, Outbox& out) {
  out.cancel_timer({.name = kSuspicion, .id = index(suspect.member)});
  list_.set_suspicion(suspicions_.back().member, suspect.suspicion);
  std::swap(suspicions_[suspect.suspicion], suspicions_.back());
  suspicions_.pop_back();
}

void Swim::record(const View& view, const MemberUpdate& update, Spread spread, Outbox& out) {
  const MemberList::Entry known = list_[update.member];
  if (known.state == MemberState::suspect && update.state != MemberState::suspect) end_suspicion(known, out);
  list_.set(update, view.now + options_.gossip_to_dead);

  if (spread == Spread::no) return;
  queue_.add(update);
  if (queue_.size() > kQueuedPerMemberMax * list_.differences().size())
    queue_.drop_superseded([this](const MemberUpdate& queued) { return is_current(queued); });
}

// Dissemination

bool Swim::is_current(const MemberUpdate& update) const {
  const MemberList::Entry entry = list_[update.member];
  if (entry.incarnation != update.incarnation || entry.state != update.state) return false;
  return update.state != MemberState::suspect || entry.accuser == update.accuser;
}

MemberUpdates Swim::piggyback(std::optional<MemberUpdate> first) {
  if (queue_.size() == 0 && !first) return {};
  std::vector<MemberUpdate> updates =
      queue_.take(options_.updates_per_packet() - (first ? 1 : 0), options_.transmission_limit(list_.known()),
                  [this](const MemberUpdate& queued) { return is_current(queued); });
  if (first) updates.insert(updates.begin(), *first);
  const std::size_t count = updates.size();
  return MemberUpdates::padded(std::move(updates), count, options_.entry_size.bytes);
}

/// A round without updates or receivers would send nothing, so it gets no timer.
void Swim::schedule_gossip(const View& view, Outbox& out) {
  if (gossip_scheduled_ || queue_.size() == 0 || options_.gossip_fanout == 0 || list_.known() == 1) return;
  gossip_scheduled_ = true;
  out.set_timer({.name = kGossip}, options_.gossip_interval - (view.now - gossip_origin_) % options_.gossip_interval);
}

void Swim::gossip(const View& view, Outbox& out) {
  gossip_scheduled_ = false;
  list_.prefetch_for(queue_.size());

  // The recently dead are included, so that a member that was declared dead by mistake can refute.
  const auto listens = [](const MemberList::Entry& entry) {
    return entry.state != MemberState::dead || entry.recently_dead;
  };
  for (const AgentId receiver : sample(view, options_.gossip_fanout, listens)) {
    MemberUpdates updates = piggyback();
    if (updates.entries.empty()) return;
    out.send(receiver, share(SwimGossip{.updates = std::move(updates)}));
  }
}

void Swim::join(const View& view, Outbox& out) {
  std::vector<AgentId> contact = sample(view, 1, is_alive);
  // The list may be out of date, so after a failed attempt any member is tried.
  if (contact.empty() || join_wait_periods_ > 0)
    contact = sample(view, 1, [](const MemberList::Entry&) { return true; });
  if (contact.empty()) return;

  const MemberUpdate own{self_, list_[self_].incarnation, MemberState::alive, kNobody};
  out.send(contact.front(),
           share(SwimExchange{.join = true, .updates = MemberUpdates::padded({own}, 1, options_.entry_size.bytes)}));
  join_wait_periods_ = std::clamp(2 * join_wait_periods_, 1u, kJoinWaitPeriodsMax);
  out.set_timer({.name = kJoin}, repeated(options_.probe_interval, join_wait_periods_));
}

void Swim::exchange(const View& view, Outbox& out) {
  out.set_timer({.name = kExchange}, options_.scaled_exchange_interval(list_.known()));
  for (const AgentId partner : sample(view, 1, is_alive)) send_list(partner, false, false, out);
}

/// Tries a dead member with probability dead / living, so that the group tries each about once per interval.
void Swim::reconnect(const View& view, Outbox& out) {
  out.set_timer({.name = kReconnect}, options_.reconnect_interval);
  if (view.random.below(list_.living()) >= list_.dead()) return;
  const auto is_dead = [](const MemberList::Entry& entry) { return entry.state == MemberState::dead; };
  for (const AgentId partner : sample(view, 1, is_dead)) send_list(partner, false, false, out);
}

void Swim::send_list(AgentId to, bool reply, bool joining, Outbox& out) const {
  std::vector<MemberUpdate> entries;
  entries.reserve(list_.differences().size());
  for (const MemberList::Entry& entry : list_.differences())
    entries.push_back({entry.member, entry.incarnation, entry.state, is_alive(entry) ? kNobody : self_});
  MemberUpdates updates = MemberUpdates::padded(std::move(entries), group_.count, options_.entry_size.bytes);
  out.send(to, share(SwimExchange{.reply = reply, .join = joining, .updates = std::move(updates)}));
}

void Swim::on_exchange(const View& view, AgentId from, const SwimExchange& message, Outbox& out) {
  // A member that joins adopts its contact's list. The group knows that list already, so it is not spread.
  const bool adopts = message.reply && message.join && join_wait_periods_ > 0;
  if (adopts) {
    join_wait_periods_ = 0;
    out.cancel_timer({.name = kJoin});
  }

  for (MemberUpdate update : message.updates.entries) {
    // Otherwise a reported death is only a suspicion, because the sender may have been cut off.
    if (!adopts && update.state != MemberState::alive) {
      update.state = MemberState::suspect;
      update.accuser = self_;
    }
    apply(view, update, adopts ? Spread::no : Spread::yes, out);
  }
  if (!message.reply) send_list(from, true, message.join, out);
}

namespace {

constexpr Assumption kSwimAssumptions[] = {
    {.condition = Assumed::connected_group, .reason = "it cannot tell a partition from a crash"},
    {.condition = Assumed::honest_members}};

const bool registered =
    ProtocolCatalog::add<Swim>(
        {.name = "swim",
         .family = "membership",
         .summary = "SWIM failure detection and group membership, with memberlist's defaults",
         .about =
             "Each member probes one other member per period, directly and then through others. A member that does "
             "not answer is suspected, and is declared dead unless it refutes the suspicion in time. Changes spread "
             "by gossip and by periodic full exchanges. Lifeguard is included. The members are the agents of the "
             "group. `swim_layer` runs the same protocol beside another one.",
         .example = "- { group: member, count: 50, stack: [swim], swim: { profile: wan } }",
         .traits =
             {.reads = "nothing", .idle_when_silent = false, .known_peers = true, .assumptions = kSwimAssumptions}}) &&
    declare_timers("swim", Swim::timer_names());

}  // namespace

}  // namespace conclave
