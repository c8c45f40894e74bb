// The one ordered stream of events: fingerprints every event and hands those that somebody wants to its observers.
//
// The fingerprint does not need the stream: each agent has its own hash chain, and the run's fingerprint combines the
// chains. So it is the same with and without a trace, and however the engine interleaves agents.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "core/event.hpp"
#include "core/hash.hpp"
#include "core/options/time_window.hpp"
#include "core/outbox.hpp"
#include "core/statistics/duration_histogram.hpp"
#include "simulator/trace/teller.hpp"
#include "simulator/trace/vote_sample.hpp"

namespace conclave {

/// An agent's part of the fingerprints. Owned by the agent: nothing else writes to it.
struct EventLog {
  Hash128 chain;
  std::uint64_t events = 0;
  Hash128 decisions;  ///< the sum of the hashes of its decisions: which they are and how often, not when
};

/// What link rules did to a message that has ended its way.
struct Injected {
  Duration held_back{};
  std::uint32_t copy = 0;
  FaultSources faults{};
};

class EventStream {
 public:
  /// Requires that `observer` outlives the stream. All subscriptions come before the first event.
  void subscribe(Observer& observer);
  /// From now on, the deliveries and timers of the first `agents` agents are built only if an observer follows the
  /// agent. Requires all subscriptions.
  void route_steps(std::size_t agents);
  /// From now on, the delivery of a counted vote is built only if it is in the sample, or if another observer than
  /// `reader` wants it. So is one that a fault has affected, unless `reader` is an OmittedVoteCounter.
  /// Requires all subscriptions.
  void sample_votes(const VoteSample& sample, const Observer& reader);
  /// Says whether the deliveries that follow are those of counted votes.
  void set_counts_votes(bool counts) { samples_deliveries_ = counts; }

  /// From now on observers are told on that thread, which must outlive the last call of settle().
  void tell_on(TellerThread& thread) { thread_ = &thread; }
  Teller& teller() { return teller_; }

  // One function per kind of event. An agent's events are numbered in the order in which they come. Their times may lie
  // ahead of the engine's clock; a message that is lost while its receiver is busy comes after events of later times.
  void started(EventLog& log, AgentId self, Time time) {
    note(log, {.time = time, .agent = self, .kind = EventKind::started});
  }
  void stopped(EventLog& log, AgentId self, Time time) {
    note(log, {.time = time, .agent = self, .kind = EventKind::stopped});
  }
  void restarted(EventLog& log, AgentId self, Time time) {
    note(log, {.time = time, .agent = self, .kind = EventKind::restarted});
  }
  void requested(EventLog& log, AgentId self, Time time, std::uint64_t number) {
    note(log, {.time = time, .agent = self, .kind = EventKind::requested, .message = number});
  }
  /// `content` is a hash of the body.
  void sent(EventLog& log, AgentId self, Time time, std::uint64_t message, const Recipients& to, std::uint64_t bytes,
            std::uint64_t content, const RecordPtr& body) {
    const AgentId peer = to.is_one() ? to.only() : kNobody;
    extend(log, EventKind::sent, time, peer, message, content ^ to.hash());
    if (wanted_.contains(EventKind::sent)) [[unlikely]]
      keep_sent(log, self, time, message, to, bytes, body);
    log.events++;
  }
  /// `injected` is asked only if somebody wants the event.
  template <class Ask>
  void delivered(EventLog& log, AgentId self, Time time, AgentId from, std::uint64_t message, Duration latency,
                 const RecordPtr& body, const Ask& injected) {
    extend(log, EventKind::delivered, time, from, message, static_cast<std::uint64_t>(latency.count()));
    if (wanted_.contains(EventKind::delivered) && is_followed(self)) [[unlikely]]
      keep_delivered(log, self, time, from, message, latency, *body, injected);
    log.events++;
  }
  /// The same for a run of so many messages, which `nth` gives by position. Requires that who wants to see them is
  /// served by keep_run(). A processor has time to count their latencies while it waits for one link of the hash chain
  /// after the other.
  template <class Nth>
  static void delivered(EventLog& log, std::size_t count, const Nth& nth, DurationHistogram& latencies) {
    Hash128 chain = log.chain;
    latencies.add(count, [&](std::size_t i) {
      const Delivery each = nth(i);
      chain = extended(chain, EventKind::delivered, each.time, each.from, each.message,
                       static_cast<std::uint64_t>(each.latency.count()));
      return each.latency;
    });
    log.chain = chain;
    log.events += count;
  }
  /// Keeps a run of counted votes, to which link rules did nothing, for those who want to see them: before they
  /// are `delivered`. `nth` gives each by position, `type` its kind.
  template <class Nth, class Type>
  [[gnu::noinline]] void keep_run(const EventLog& log, AgentId self, std::size_t count, const Nth& nth,
                                  const Type& type) {
    if (!samples_votes_at(self)) return waiting_.add(self, log.events, count, nth, type);

    for (std::size_t i = 0; i < count; i++)
      if (const Delivery each = nth(i); votes_.contains(each.from, each.message))
        waiting_.add(
            self, log.events + i, 1, [&](std::size_t) { return each; }, [&](std::size_t) { return type(i); });
  }
  bool wants(EventKind kind) const { return wanted_.contains(kind); }
  template <class Ask>
  void dropped(EventLog& log, AgentId self, Time time, AgentId from, std::uint64_t message, DropReason reason,
               const RecordType* type, const Ask& injected) {
    const Injected by_rules = wanted_.contains(EventKind::dropped) ? injected() : Injected{};
    note(log, {.time = time,
               .agent = self,
               .kind = EventKind::dropped,
               .peer = from,
               .message = message,
               .amount = static_cast<std::uint64_t>(reason),
               .held_back = by_rules.held_back,
               .copy = by_rules.copy,
               .type = type,
               .faults = by_rules.faults});
  }
  void timer(EventLog& log, AgentId self, Time time, TimerKey key) {
    extend(log, EventKind::timer, time, kNobody, key.id, key.name);
    if (wanted_.contains(EventKind::timer) && is_followed(self)) keep_timer(log, self, time, key);
    log.events++;
  }
  void worked(EventLog& log, AgentId self, TimeWindow period, WorkKey key, bool completed, bool is_transfer) {
    note(log, {.time = period.until,
               .agent = self,
               .kind = EventKind::worked,
               .message = key.id,
               .amount = completed,
               .held_back = period.until - period.from,
               .copy = is_transfer});
  }
  void emitted(EventLog& log, AgentId self, Time time, const RecordPtr& record);

  /// A stream for the agents of another thread: its events join this one's in collect(). Owned by this stream, which
  /// must have all its subscriptions.
  EventStream* another();
  /// Takes over the events of the other streams.
  void collect();
  /// From now on, no other kinds are built for observers. Requires that no agent is running.
  void build_only(EventKinds kinds);

  /// True when enough events wait that settle() is worth a call.
  bool crowded() const {
    return waiting_.size() >= least_batch_ && (waiting_.size() >= kWaitingMax || waiting_bytes_ > kWaitingBytesMax);
  }
  /// Hands all events before `time` to the observers, in canonical order. Requires that no event before `time` will
  /// follow.
  void settle(Time time);

  /// Combines the chains of all agents, in the order of their numbers.
  static Hash128 fingerprint(const std::vector<const EventLog*>& logs);
  /// The same of decisions only: equal for runs in which every agent takes the same decisions, at whatever time and in
  /// whatever order. So it outlives changes of timing.
  static Hash128 decisions_fingerprint(const std::vector<const EventLog*>& logs);

 private:
  /// New events before settle() is asked for. They amortise the handover to another thread. On one thread, the code of
  /// the agents and that of the observers displace each other from the instruction cache once in each batch.
  static constexpr std::size_t kWaitingMax = 4096;
  /// A waiting event keeps its record alive. So if the records exceed these bytes, this many events fill a batch.
  static constexpr std::size_t kWaitingBytesMax = std::size_t{1} << 20, kLargeWaitingMax = 128;

  static Hash128 extended(Hash128 state, EventKind kind, Time time, AgentId peer, std::uint64_t message,
                          std::uint64_t amount) {
    return chain(state, static_cast<std::uint64_t>(nanoseconds(time)),
                 static_cast<std::uint64_t>(index(peer)) << 8 | static_cast<std::uint64_t>(kind), message, amount);
  }
  static void extend(EventLog& log, EventKind kind, Time time, AgentId peer, std::uint64_t message,
                     std::uint64_t amount) {
    log.chain = extended(log.chain, kind, time, peer, message, amount);
  }
  /// Apart from delivered(), so that this is small enough to become part of its caller.
  template <class Ask>
  [[gnu::noinline]] void keep_delivered(const EventLog& log, AgentId self, Time time, AgentId from,
                                        std::uint64_t message, Duration latency, const Record& body,
                                        const Ask& injected) {
    const Injected by_rules = injected();
    if (samples_deliveries_ && samples_votes_at(self) && !votes_.contains(from, message) && omit_vote(by_rules)) return;
    keep(log, {.time = time,
               .agent = self,
               .kind = EventKind::delivered,
               .peer = from,
               .message = message,
               .amount = static_cast<std::uint64_t>(latency.count()),
               .held_back = by_rules.held_back,
               .copy = by_rules.copy,
               .type = body.type,
               .faults = by_rules.faults});
  }
  /// The event's `copy` is the number of receivers beyond the first.
  void keep_sent(const EventLog& log, AgentId self, Time time, std::uint64_t message, const Recipients& to,
                 std::uint64_t bytes, const RecordPtr& body);
  void keep_timer(const EventLog& log, AgentId self, Time time, TimerKey key);
  void note(EventLog& log, Event&& event);
  bool samples_votes_at(AgentId id) const {
    return is_sampling_ && (index(id) >= needs_all_votes_.size() || !needs_all_votes_[index(id)]);
  }
  /// Finds the votes that the observers need now, because their interests can shrink.
  void update_vote_sampling();
  void copy_vote_sampling_to(EventStream& other) const;
  /// Counts a vote outside the sample for its faults. Returns false if the reader needs its event.
  bool omit_vote(const Injected& by_rules);
  void report_omitted_votes();
  bool is_followed(AgentId id) const { return index(id) >= followed_.size() || followed_[index(id)]; }
  [[gnu::always_inline]] void keep(const EventLog& log, Event&& event) {
    event.number = log.events;
    waiting_.add(std::move(event));
  }

  /// What the fingerprints need of a record that has been emitted.
  struct Said {
    RecordPtr record;
    std::uint64_t content = 0;
    Hash128 decision;
  };
  const Said& said(const RecordPtr& record);

  EventKinds wanted_;
  std::vector<bool> followed_;     ///< by agent; those beyond its end are followed
  std::uint64_t small_bytes_ = 0;  ///< of smaller messages, only a sample is wanted
  Encoding encoding_;              ///< of the record that was emitted last
  std::array<Said, 8> said_;       ///< the last ones, by kind: who hears one thing often says one thing, in one record
  VoteSample votes_;
  const Observer* vote_reader_ = nullptr;
  OmittedVoteCounter* vote_counter_ = nullptr;
  bool is_sampling_ = false;
  std::vector<bool> needs_all_votes_;         ///< By agent, whether another observer follows it.
  std::vector<std::uint64_t> omitted_votes_;  ///< They are counted by the position of each fault that affected them.
  bool samples_deliveries_ = false;
  PackedEvents waiting_;
  std::uint64_t waiting_bytes_ = 0;  ///< It is the size of their records, including any modelled payload.
  std::size_t least_batch_ = kLargeWaitingMax;
  Teller teller_;
  std::vector<Observer*> observers_;
  TellerThread* thread_ = nullptr;
  std::vector<std::unique_ptr<EventStream>> others_;
};

}  // namespace conclave
