// What happens at one agent, whichever executor runs it: inputs wait until the agent is free, a step handles one, its
// effects take place when the step is done.
//
// An executor derives from Mechanics<itself> and provides
//   schedule(entry)                  an occurrence at one agent, to be handed to handle() when its time has come
//   launch(agent, departure)         a message is to leave
//   post(entry, burst)               an event of TCP, at any agent or at a core link
//   post(parcel)                     a parcel arrives at any agent
//   post_to_links(parcel or stop)    the shared links get an input
//   note_size(bytes)                 a message of this size is sent
//   ends_transfer(id, lost)          whether what has arrived is a transfer, which the executor then delivers itself
//   begin_errand(at, errand)         SimGrid is wanted
//   control_work(agent, at, record)  a WorkControl takes effect
//   computes(agent)                  whether it has a computation in progress
// It also includes mechanics_stops.hpp, mechanics_disk.hpp and mechanics_links.hpp, which define how a stop applies,
// how a sync ends and how a copy passes a limited link.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <utility>

#include "core/assert.hpp"
#include "core/estimate.hpp"
#include "core/faults/raw_bytes.hpp"
#include "core/hosting/work_control.hpp"
#include "core/work/run_end.hpp"
#include "core/work/unpaced_workload.hpp"
#include "simulator/engine/agents/agent_process.hpp"
#include "simulator/engine/agents/message_sizes.hpp"
#include "simulator/engine/departure.hpp"
#include "simulator/engine/event_queue.hpp"
#include "simulator/engine/handover.hpp"
#include "simulator/engine/network/multicast_log.hpp"
#include "simulator/engine/network/trunk_crossings.hpp"
#include "simulator/engine/network/wire.hpp"
#include "simulator/engine/pool.hpp"
#include "simulator/engine/queues/queued_transport.hpp"
#include "simulator/engine/simulation.hpp"
#include "simulator/engine/steps/step_recorder.hpp"
#include "simulator/engine/system/step_beacon.hpp"
#include "simulator/engine/tcp/transport.hpp"

namespace conclave {

template <class Derived>
class Mechanics {
 public:
  Mechanics(Simulation& simulation, EventStream& stream, Metrics& metrics)
      : simulation_(simulation), stream_(stream), metrics_(metrics) {
    if (simulation.network.tcp) tcp_ = std::make_unique<TcpTransport>(simulation, tcp_driver_, metrics);
    if (simulation.network.shared_links)
      queues_ = std::make_unique<QueuedTransport>(simulation, queue_driver_, metrics, crossings_);
  }

  Time now() const { return now_; }
  Time last_event() const { return last_event_; }
  TrunkCrossings& crossings() { return crossings_; }

 protected:
  Agent& agent(AgentId id) { return simulation_.agents[id]; }
  Derived& derived() { return static_cast<Derived&>(*this); }

  /// Schedules what the scenario has in store for an agent: its start, its host's first outage, its workload.
  void prepare(Agent& agent);
  /// An occurrence at an agent whose time has come. Requires that it is not in flight, and neither power nor activity.
  void handle(const QueueEntry& entry);

  /// The last bit of a message reaches its receiver now. One that is `local`, of the same host, needs no link.
  /// feed() returns its Feed, and is called only if messages can trickle.
  template <class FeedOf>
  void receive(Agent& to, const Carried& message, std::uint64_t bytes, const FeedOf& feed, bool local,
               std::optional<DropReason> lost);
  template <class FeedOf>
  Time pass_downlink(Agent& to, const Carried& message, std::uint64_t bytes, const FeedOf& feed);
  void arrive_at(Time through, Agent& to, const Carried& message);
  Time queue_at_downlink(Agent& to, const Carried& message, std::uint64_t bytes, Duration takes);
  void schedule_link(const Agent& agent);
  void on_ready(const QueueEntry& entry);
  [[gnu::always_inline]] void arrive(Agent& to, const Carried& message) {  // most of all that happens comes this way
    free_now(to) ? take_up_message(to, message) : wait(to, waiting(message));
  }
  void on_flow(const QueueEntry& entry);
  void on_timer(const QueueEntry& entry);
  void on_request(const QueueEntry& entry);
  void schedule_requests(Agent& agent, Time asked, std::uint32_t count);
  void on_wake(Agent& agent);
  void on_outage_begins(Agent& agent);
  void on_outage_ends(Agent& agent);
  void on_worked(const QueueEntry& entry);

  void offer(Agent& to, WaitingInput&& input);
  bool free_now(Agent& agent) const {
    return agent.busy_until <= now_ && agent.inbox.empty() && (!agent.has_devices() || !next_sync_end(agent));
  }
  void wait(Agent& agent, WaitingInput&& input);
  void take_up(Agent& agent, const WaitingInput& input);
  void take_up_message(Agent& agent, const Carried& message);
  void read_and_hand_over(Agent& agent, const Carried& message);
  void hand_over(Agent& agent, const Carried& message, const RecordPtr& body);
  void note_delivered(Agent& agent, const Carried& message, const RecordPtr& body);
  void drop(Agent& at, const Carried& message, DropReason reason);
  void note_passive_event() { metrics_.last_passive_event = std::max(metrics_.last_passive_event, now_); }
  Injected injected(const Agent& to, const Carried& message, std::optional<DropReason> lost = {}) const;
  static WaitingInput waiting(const Carried& message) {
    return {.kind = WaitingInput::Kind::message, .of = message.id, .body = message.body};
  }
  /// Requires a message.
  static Carried carried(const WaitingInput& input) { return {input.of.id, input.body}; }
  void start(Agent& agent);
  /// `message` is null unless the input is a message.
  void step(Agent& agent, const Input& input, const Carried* message = nullptr);
  /// Calls take_up() for an input that has waited in the inbox.
  void take_up_waiting(Agent& agent, const WaitingInput& input) {
    waiting_since_ = input.since;
    take_up(agent, input);
    waiting_since_ = kNever;
  }
  StepRecorder::Cause cause_of_step(const Input& input, const Carried* message) const {
    const bool boots = std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input);
    return {input, message, boots ? now_ : std::min(waiting_since_, now_)};
  }
  View view_of(Agent& agent);
  /// Leaves the effects in `out_`, and returns how long the step takes at the reference speed.
  Duration run_protocol(Agent& agent, const Input& input, const Carried* message);
  /// The time that `handling_per_mb` adds to the step for this input.
  Duration take_time_for_bytes(const Agent& agent, const Input& input, const Carried* message);

  /// When the agent's process or host next changes its state.
  Time next_stop(const Agent& agent) const;

  // In mechanics_links.hpp.
  Time pass_or_postpone(Agent& to, const Carried& message, std::uint64_t bytes, const Feed& feed);
  void on_postponed(const QueueEntry& entry);
  Time pass_inflow(Agent& to, const Carried& message, const Inflow& inflow);
  Time pass_or_lose(const Agent& to, const Carried& message, Duration takes, Time through);
  void postpone(const Agent& to, Time until, PostponedCopy copy);

  // In mechanics_disk.hpp. All require an agent that has_devices().
  static std::optional<WaitingInput::DueTimer> next_sync_end(Agent& agent);
  void take_up_beside_disk(Agent& agent);
  static bool is_void(Agent& agent, const WaitingInput& input);
  Duration handling_of(const Agent& agent, const WaitingInput& input);
  bool handle_ahead(Agent& agent, Time sync_end);
  Time await_executor(Agent& agent, Processors::Turn turn);

  // In mechanics_stops.hpp. All require an agent with a process.
  void prepare_resets(const Agent& agent);
  void start_process(Agent& agent);
  void step_of_process(Agent& agent, const Input& input, const Carried* carried_message);
  void continue_step(Agent& agent, Time begun, Duration left);
  void prepare_stops(Agent& agent, Time done);
  void abandon_step(Agent& agent);
  void on_alarm(Agent& agent);
  void ring_alarms(Agent& agent);
  void apply_state(Agent& agent);
  void schedule_alarm(Agent& agent);
  void hold(Agent& agent, const WaitingInput* input);
  void lose_host(Agent& agent);
  void regain_host(Agent& agent);
  void on_reset(const QueueEntry& entry);
  /// Executes at once what act(view, outbox) asks for. It is no step, so it takes no time.
  template <class Act>
  void act_as_host(Agent& agent, const Act& act);

  void execute(Agent& agent, Time done);
  void execute_timers(Agent& agent, Time done, std::span<const Effect> effects);
  static Duration bounded(Duration wait) { return std::clamp(wait, Duration::zero(), kLongestDuration); }
  void control(Agent& agent, Time at, const RecordPtr& record);
  void leave_behind(Agent& agent, Time died);
  void fetch_destinations(const Agent& agent) const;
  void send(Agent& from, Time done, const Send& send);
  void send_through_queues(Agent& from, const Departure& departure, std::uint64_t payload);
  void launch_and_record(Agent& from, const Departure& departure, std::uint64_t payload);
  void lose_unsent(Agent& from, Time at, const FaultSources& crash);
  void encode(const Record& body);
  void transfer(Agent& from, Time done, const Transfer& wanted);
  Fate fate_of_transfer(const CopyId& id, AgentId to, const RecordPtr& body) const;
  void set_timer(Agent& agent, Time deadline, TimerKey key);
  static TimerKey timer_of(const QueueEntry& entry) {
    return {.name = entry.source, .layer = entry.copy, .id = entry.number};
  }
  void cancel_timer(Agent& agent, TimerKey key);

  /// For a message of which so many copies have been put on the sender's link, from this time on. `waited` is the sum
  /// of their waits.
  [[gnu::always_inline]] void note_sending(Agent& from, const Departure& departure, Time begins, std::int64_t copies,
                                           Duration waited) {
    const Time ends = std::max(begins, from.uplink_free);
    const Duration takes = ends - begins;
    from.sending.busy += takes;
    if (copies > 0) from.sending.waited += begins - departure.id.departed;
    if (copies > 1) from.sending.waited += (takes - takes / copies) / 2;  // the mean of them
    from.copies_waited.add(waited);
    if (ends - departure.id.departed > LongQueues::kThreshold && copies > 0) [[unlikely]]
      simulation_.meters.note_uplink_wait(
          from, ends - takes / copies - departure.id.departed);  // the last copy waits longest
    if (!simulation_.topology.routes.trunks_between.empty() && !tcp_ && copies > 0)
      crossings_.add(simulation_, from, departure, begins, ends);
  }
  /// Of a broadcast, only the first and the last receiver are looked at.
  [[gnu::noinline]] void note_large(const Agent& from, const Departure& departure) {
    const auto offer = [&](AgentId to) {
      const std::uint32_t host = simulation_.topology.destinations[index(to)].host;
      if (host == from.host) return;
      const SerialisationRate rate = path_rate(simulation_, from, to, departure.id.departed);
      simulation_.meters.slow_start.offer(rate, simulation_.topology.routes.latency(from.host, host), departure.bytes);
    };
    const auto& list = departure.to.as_list();
    const AgentRange range = departure.to.as_range();
    offer(list ? list->front() : range.first);
    if (!departure.to.is_one()) offer(list ? list->back() : range[range.count - 1]);
  }

  class LinkQueueOfStep final : public LinkQueueView {
   public:
    explicit LinkQueueOfStep(Mechanics& owner) : owner_(owner) {}
    const LinkQueueView* of(Agent& agent) {
      agent_ = &agent;
      return this;
    }
    std::uint64_t queued_bytes(AgentId peer) const override {
      const Time now = owner_.now_, until = agent_->sent_until();
      const QueuedTransport* queues = owner_.queues_.get();
      if (!agent_->queued) {
        const LinkRate rate = owner_.simulation_.network.fastest_sending_rate(owner_.simulation_.topology, *agent_);
        const std::uint64_t all = rate.parts_between(now, until) / SerialisationRate::kPartsOfByte;
        const std::uint64_t known = queues ? queues->unsent_bytes(now, *agent_, std::nullopt) : 0;
        agent_->queued = std::make_unique<PeerQueues>(all - std::min(all, known), until);
      }
      return agent_->queued->bytes(now, peer) + (queues ? queues->unsent_bytes(now, *agent_, peer) : 0);
    }
    std::uint64_t reduced_rate() const override {
      const Simulation& simulation = owner_.simulation_;
      return simulation.network.link_faults.reduced_rate(agent_->id, owner_.now_,
                                                         simulation.topology.routes.fastest_up(agent_->host));
    }

   private:
    Mechanics& owner_;
    Agent* agent_ = nullptr;
  };

  class ExecutorForTcp final : public TcpDriver {
   public:
    explicit ExecutorForTcp(Mechanics& owner) : owner_(owner) {}
    void post(const QueueEntry& entry, Burst&& burst) override { owner_.derived().post(entry, std::move(burst)); }
    void remind(const QueueEntry& entry) override { owner_.derived().schedule(entry); }
    void launch(Agent& from, const Departure& departure) override { owner_.derived().launch(from, departure); }
    void deliver(Agent& to, const Carried& message, std::optional<DropReason> lost) override {
      owner_.deliver_or_drop(to, message, lost);
    }
    void deliver_awaited(Agent& to, const Carried& message) override {
      WaitingInput input = waiting(message);
      input.awaited = true;
      owner_.offer(to, std::move(input));
    }

   private:
    Mechanics& owner_;
  };
  class ExecutorForQueues final : public QueueDriver {
   public:
    explicit ExecutorForQueues(Mechanics& owner) : owner_(owner) {}
    void post(LinkParcel&& parcel) override { owner_.derived().post(std::move(parcel)); }
    void post_to_links(LinkParcel&& parcel) override { owner_.derived().post_to_links(std::move(parcel)); }
    void post_to_links(const SenderStop& stop) override { owner_.derived().post_to_links(stop); }
    void remind(const QueueEntry& entry) override { owner_.derived().schedule(entry); }
    void launch(Agent& from, const Departure& departure) override { owner_.derived().launch(from, departure); }
    void receive(Agent& to, const Carried& message, std::uint64_t bytes, Feed feed,
                 std::optional<DropReason> lost) override {
      owner_.receive(to, message, bytes, [feed] { return feed; }, false, lost);
    }
    void arrive_at(Time through, Agent& to, const Carried& message) override { owner_.arrive_at(through, to, message); }
    Time behind_postponed(AgentId from, const Agent& to) const override {
      return owner_.postponed_pairs_.behind_earlier(from, to.id, owner_.now_);
    }
    void hand_over(Agent& to, const Carried& message, std::optional<DropReason> lost) override {
      owner_.deliver_or_drop(to, message, lost);
    }

   private:
    Mechanics& owner_;
  };
  void deliver_or_drop(Agent& to, const Carried& message, std::optional<DropReason> lost) {
    if (derived().ends_transfer(message.id, lost)) return;
    if (lost) return drop(to, message, *lost);
    arrive(to, message);
  }
  [[gnu::noinline]] void on_transport(const QueueEntry& entry) {
    if (entry.is_of_queues()) return queues_->handle(entry);
    if (entry.agent == kNobody) return simulation_.network.tcp->core().handle(entry, bursts_.take(entry), tcp_driver_);
    tcp_->handle(entry, bursts_.take(entry));
  }

  Simulation& simulation_;
  EventStream& stream_;
  Metrics& metrics_;
  Time now_;
  Time last_event_;
  Duration waived_handling_{};  ///< of the step that is about to run
  Time waiting_since_ = kNever;  ///< When the input of that step arrived, if it has waited.
  Outbox out_;
  Encoding scratch_;
  // The body that was sent last in this step: some send one and the same to many, each for itself.
  const Record* encoded_ = nullptr;
  std::uint64_t encoded_bytes_ = 0;    ///< on the wire, with the network's header
  std::uint64_t encoded_content_ = 0;  ///< a hash of it
  Pool<Incoming> incoming_;
  Pool<PostponedCopy> postponed_;
  PostponedPairs postponed_pairs_;
  TrunkCrossings crossings_;
  std::unique_ptr<TcpTransport> tcp_;  ///< null without TCP
  ExecutorForTcp tcp_driver_{*this};
  ExecutorForQueues queue_driver_{*this};
  std::unique_ptr<QueuedTransport> queues_;  ///< null under TCP and in the flow model
  LinkQueueOfStep link_queue_{*this};
  BurstStore bursts_;
  MessageSizes sizes_;
};

template <class Derived>
void Mechanics<Derived>::prepare(Agent& agent) {
  const OutageList& outages = simulation_.topology.outages.of_host(agent.host);
  if (outages.empty() || outages.front().from > kStartOfRun) {
    derived().schedule({.time = kStartOfRun, .agent = agent.id, .what = Occurrence::begin});
  }  // else it begins when its host does
  if (!outages.empty()) {
    derived().schedule({.time = outages.front().from, .agent = agent.id, .what = Occurrence::outage_begins});
  }
  if (agent.process) prepare_resets(agent);
  const OfferSchedule offers = simulation_.plan.workloads->schedule(agent.group, agent.id);
  if (offers.requests > 0 && !is_unpaced(offers))
    derived().schedule({.time = offers.at(1), .agent = agent.id, .what = Occurrence::request, .number = 1});
}

template <class Derived>
void Mechanics<Derived>::handle(const QueueEntry& entry) {
  if (entry.is_of_tcp() || entry.is_of_queues()) return on_transport(entry);
  switch (entry.what) {
    case Occurrence::begin: return start(agent(entry.agent));
    case Occurrence::arrival: return on_postponed(entry);
    case Occurrence::ready: return on_ready(entry);
    case Occurrence::flow: return on_flow(entry);
    case Occurrence::timer: return on_timer(entry);
    case Occurrence::wake: return on_wake(agent(entry.agent));
    case Occurrence::request: return on_request(entry);
    case Occurrence::worked: return on_worked(entry);
    case Occurrence::outage_begins: return on_outage_begins(agent(entry.agent));
    case Occurrence::outage_ends: return on_outage_ends(agent(entry.agent));
    case Occurrence::alarm: return on_alarm(agent(entry.agent));
    case Occurrence::reset: return on_reset(entry);
    case Occurrence::acknowledged:
    case Occurrence::transport:
    case Occurrence::power:
    case Occurrence::activity: return;
  }
}

template <class Derived>
template <class FeedOf>
[[gnu::always_inline]] inline void Mechanics<Derived>::receive(Agent& to, const Carried& message, std::uint64_t bytes,
                                                               const FeedOf& feed, bool local,
                                                               std::optional<DropReason> lost) {
  if (MessagePart::may_have(bytes)) [[unlikely]]
    if (const MessagePart* part = MessagePart::of(*message.body))
      return queues_->receive_part(now_, to, message, simulation_.network.trickles ? feed().lasts : part->lasts);
  if (!to.running) return drop(to, message, DropReason::host_off);
  if (lost) return drop(to, message, *lost);
  arrive_at(local ? now_ : pass_downlink(to, message, bytes, feed), to, message);
}

/// `through` is the result of pass_downlink().
template <class Derived>
[[gnu::always_inline]] inline void Mechanics<Derived>::arrive_at(Time through, Agent& to, const Carried& message) {
  if (through == now_) return arrive(to, message);
  if (through == kNever) return;
  const bool first = to.link.empty();
  to.link.push({through, message.id, message.body});
  if (first) schedule_link(to);
}

/// When the receiver's access link has carried all of a message whose last bit would be there now. Returns kNever if
/// the copy is postponed, or lost in the queue.
template <class Derived>
template <class FeedOf>
[[gnu::always_inline]] inline Time Mechanics<Derived>::pass_downlink(Agent& to, const Carried& message,
                                                                     std::uint64_t bytes, const FeedOf& feed) {
  const Duration takes = simulation_.topology.routes.access[to.host].down.of(bytes);
  if (tcp_) [[unlikely]]
    return queue_at_downlink(to, message, bytes, takes);
  if (simulation_.network.link_faults.cuts()) [[unlikely]]
    if (simulation_.network.link_faults.cuts(to.id) || !feed().is_even() || now_ < to.postponed_until)
      return pass_or_postpone(to, message, bytes, feed());
  if (to.receives_bodies) [[unlikely]] {
    const Duration arriving = simulation_.network.trickles ? std::max(takes, feed().lasts) : takes;
    return queues_->pass_beside_bodies(now_, to, message, bytes, now_ - arriving);
  }

  to.copies_accepted++;
  const Duration reach = presence_max(simulation_.network, to);
  if (to.downlink.idle_for(takes, now_)) {
    to.receiving.busy += takes;
    to.downlink.pass_idle(takes, now_, reach);
    return now_;
  }

  const Time first_bit = now_ - (simulation_.network.trickles ? std::max(takes, feed().lasts) : takes);
  to.receiving.busy += takes;
  const Time through = to.downlink.pass(takes, {first_bit, now_}, reach);
  to.receiving.waited += std::min(through, simulation_.ending.stop_at()) - now_;
  simulation_.meters.note_downlink_wait(to, through - now_);
  if (!simulation_.topology.outages.downlinks.empty()) [[unlikely]]
    return pass_or_lose(to, message, takes, through);
  return through;
}

/// Under TCP a message arrives with its first segment, and the link serves it as it serves a burst.
template <class Derived>
Time Mechanics<Derived>::queue_at_downlink(Agent& to, const Carried& message, std::uint64_t bytes, Duration takes) {
  const Time start = std::max(now_, to.downlink.free_at());
  if (start + takes >= simulation_.network.tcp->horizon(to.id)) [[unlikely]] {
    tcp_->receive_as_burst(now_, to, message, bytes);
    return kNever;
  }
  to.receiving.busy += takes;
  to.copies_accepted++;
  to.receiving.waited += std::min(start, simulation_.ending.stop_at()) - now_;
  simulation_.meters.note_downlink_wait(to, start - now_);
  to.downlink.occupy(start, takes, now_);
  return to.downlink.free_at();
}

/// Only the first message on a link has an entry in the queue: the others follow it.
template <class Derived>
void Mechanics<Derived>::schedule_link(const Agent& agent) {
  const OnLink& next = agent.link.front();
  derived().schedule(next.id.entry(Occurrence::ready, next.finished, agent.id));
}

template <class Derived>
void Mechanics<Derived>::on_ready(const QueueEntry& entry) {
  Agent& to = agent(entry.agent);
  // The link may have been emptied by an outage, and filled again.
  if (to.link.empty() || to.link.front().finished != entry.time) return;
  const OnLink message = to.link.pop();
  if (!to.link.empty()) schedule_link(to);
  arrive(to, {message.id, message.body});
}

/// A message that SimGrid has carried.
template <class Derived>
void Mechanics<Derived>::on_flow(const QueueEntry& entry) {
  Incoming incoming = std::move(incoming_[entry.slot]);
  incoming_.give_back(entry.slot);
  Agent& to = agent(entry.agent);
  if (!to.running || to.outage != incoming.outage) incoming.lost = DropReason::host_off;
  if (!incoming.lost) return offer(to, std::move(incoming.input));
  drop(to, carried(incoming.input), *incoming.lost);
}

template <class Derived>
void Mechanics<Derived>::on_timer(const QueueEntry& entry) {
  Agent& owner = agent(entry.agent);
  const TimerKey key = timer_of(entry);
  PendingTimer* timer = owner.timers.find(key);
  if (!timer || timer->queued != entry.time) return;
  if (timer->deadline == kNever) return owner.timers.erase(timer);
  if (timer->deadline > entry.time) {  // it was set again meanwhile: this entry moves on with it
    timer->queued = timer->deadline;
    QueueEntry later = entry;
    later.time = timer->deadline;
    return derived().schedule(later);
  }
  timer->queued = kNever;
  offer(owner, {.kind = WaitingInput::Kind::timer, .of = WaitingInput::DueTimer{entry.time, key}});
}

template <class Derived>
void Mechanics<Derived>::on_request(const QueueEntry& entry) {
  Agent& asked = agent(entry.agent);
  const OfferSchedule offers = simulation_.plan.workloads->schedule(asked.group, asked.id);
  if (entry.number < offers.requests && !is_unpaced(offers)) {
    QueueEntry next = entry;
    next.time = offers.at(++next.number);
    derived().schedule(next);
  }
  if (!asked.running) return;  // nobody is there to be asked
  const std::uint32_t payload =
      is_unpaced(offers) ? simulation_.plan.workloads->sample_payload_bytes(asked.group, asked.id, entry.number)
                         : offers.payload_bytes(entry.number);
  offer(asked, {.kind = WaitingInput::Kind::request, .payload = payload, .of = entry.number});
}

template <class Derived>
void Mechanics<Derived>::schedule_requests(Agent& agent, Time asked, std::uint32_t count) {
  const OfferSchedule offers = simulation_.plan.workloads->schedule(agent.group, agent.id);
  CONCLAVE_ASSERT(is_unpaced(offers));
  const Time at = std::max(asked, offers.start);
  if (const bool has_duration = offers.until > offers.start; has_duration && at >= offers.until) return;
  for (; count > 0 && agent.wanted < offers.requests; count--)
    derived().schedule({.time = at, .agent = agent.id, .what = Occurrence::request, .number = ++agent.wanted});
}

template <class Derived>
void Mechanics<Derived>::on_wake(Agent& agent) {
  if (agent.inbox.empty() || agent.busy_until > now_) return;
  if (agent.has_devices()) [[unlikely]] {
    take_up_beside_disk(agent);
  } else {
    const WaitingInput next = agent.inbox.pop();
    agent.stepping.waited += now_ - next.since;
    take_up_waiting(agent, next);
  }
  if (agent.inbox.empty()) return;
  derived().schedule({.time = std::max(now_, agent.busy_until), .agent = agent.id, .what = Occurrence::wake});
}

template <class Derived>
void Mechanics<Derived>::on_outage_begins(Agent& agent) {
  if (agent.running && agent.process) lose_host(agent);
  if (agent.running) stream_.stopped(agent.log, agent.id, now_);
  if (agent.running) note_passive_event();
  agent.running = false;
  if (simulation_.network.mobility) simulation_.network.mobility->switch_host(agent.id, now_, false);
  agent.timers.clear();
  agent.link.each([&](const OnLink& message) { drop(agent, {message.id, message.body}, DropReason::host_off); });
  agent.empty_downlink(now_, simulation_.ending.stop_at());
  agent.link.clear();
  agent.inbox.each([&](const WaitingInput& input) {
    if (input.kind == WaitingInput::Kind::message) drop(agent, carried(input), DropReason::host_off);
  });
  agent.inbox.clear();
  agent.handled_ahead = {};
  if (agent.queued) agent.queued->clear();
  if (tcp_) tcp_->stop(now_, agent);
  if (queues_) queues_->switch_off(now_, agent);

  // The time that was booked beyond the outage's beginning is never spent.
  agent.empty_uplink(now_);
  agent.stepping.busy = simulation_.agents.handling_time(agent, now_);
  agent.busy_until = std::min(agent.busy_until, now_);
  Processors::Turn& turn = simulation_.agents.last_turns[index(agent.id)];
  turn = {std::min(turn.begins, now_), std::min(turn.done, now_)};

  const Time until = simulation_.topology.outages.of_host(agent.host)[agent.outage++].until;
  if (until != kNever) derived().schedule({.time = until, .agent = agent.id, .what = Occurrence::outage_ends});
}

template <class Derived>
void Mechanics<Derived>::on_outage_ends(Agent& agent) {
  CONCLAVE_ASSERT(!agent.running && agent.inbox.empty());
  agent.busy_until = agent.uplink_free = agent.held_until = now_;
  agent.downlink.restart(now_);
  simulation_.agents.processors.restart(agent.host, now_);
  const OutageList& outages = simulation_.topology.outages.of_host(agent.host);
  if (agent.outage < outages.size()) {
    derived().schedule({.time = outages[agent.outage].from, .agent = agent.id, .what = Occurrence::outage_begins});
  }
  if (simulation_.network.mobility) simulation_.network.mobility->switch_host(agent.id, now_, true);
  if (!agent.started) return start(agent);
  agent.running = true;
  stream_.restarted(agent.log, agent.id, now_);
  note_passive_event();
  agent.process ? regain_host(agent) : step(agent, Restarted{});
}

template <class Derived>
void Mechanics<Derived>::on_worked(const QueueEntry& entry) {
  Incoming incoming = std::move(incoming_[entry.slot]);
  incoming_.give_back(entry.slot);
  Agent& worker = agent(entry.agent);
  if (!worker.running || worker.outage != incoming.outage) return;
  // A process that is down only records the input. No later process may get it.
  if (worker.incarnation == incoming.incarnation || worker.process->state() == Process::State::down)
    offer(worker, std::move(incoming.input));
}

template <class Derived>
void Mechanics<Derived>::offer(Agent& to, WaitingInput&& input) {
  free_now(to) ? take_up(to, input) : wait(to, std::move(input));
}

template <class Derived>
void Mechanics<Derived>::wait(Agent& agent, WaitingInput&& input) {
  if (agent.inbox.empty()) {
    derived().schedule({.time = std::max(now_, agent.busy_until), .agent = agent.id, .what = Occurrence::wake});
  }
  input.since = now_;
  if (agent.process) [[unlikely]]
    hold(agent, &input);
  agent.inbox.push(std::move(input));
}

template <class Derived>
void Mechanics<Derived>::take_up(Agent& agent, const WaitingInput& input) {
  switch (input.kind) {
    case WaitingInput::Kind::message:
      if (input.awaited) tcp_->report_read(now_, agent, carried(input));
      return take_up_message(agent, carried(input));
    case WaitingInput::Kind::timer: {
      PendingTimer* timer = agent.timers.find(input.of.timer.key);
      if (!timer || timer->deadline != input.of.timer.deadline) return;  // cancelled or set again in time
      agent.timers.erase(timer);
      metrics_.timers_fired++;
      if ((input.of.timer.key.layer & kLayersMax) == 0) metrics_.protocol_timers_fired++;
      stream_.timer(agent.log, agent.id, now_, input.of.timer.key);
      return step(agent, TimerFired{input.of.timer.key});
    }
    case WaitingInput::Kind::request:
      metrics_.requests++;
      stream_.requested(agent.log, agent.id, now_, input.of.number);
      return step(agent, Request{input.of.number, input.payload});
    case WaitingInput::Kind::worked:
      if (input.completed) (input.is_transfer ? metrics_.transfers : metrics_.computations)++;
      stream_.worked(agent.log, agent.id, {input.of.work.began, now_}, input.of.work.key, input.completed,
                     input.is_transfer);
      return step(agent, WorkFinished{input.of.work.key, input.completed});
    case WaitingInput::Kind::broadcasts: throw std::logic_error("only the windowed executor knows these broadcasts");
  }
}

template <class Derived>
[[gnu::always_inline]] inline void Mechanics<Derived>::take_up_message(Agent& agent, const Carried& message) {
  message.body->type == &kRecordType<RawBytes> ? read_and_hand_over(agent, message)
                                               : hand_over(agent, message, message.body);
}

/// Bytes that need not be a message any more: the receiver's decoder says.
template <class Derived>
void Mechanics<Derived>::read_and_hand_over(Agent& agent, const Carried& message) {
  const RecordPtr read = read_message(message.body);
  read ? hand_over(agent, message, read) : drop(agent, message, DropReason::undecodable);
}

/// `body` is what the receiver reads: the message's own, or what its bytes have become.
template <class Derived>
void Mechanics<Derived>::hand_over(Agent& agent, const Carried& message, const RecordPtr& body) {
  note_delivered(agent, message, body);
  step(agent, Message{message.id.from, body}, &message);
}

template <class Derived>
[[gnu::always_inline]] inline void Mechanics<Derived>::note_delivered(Agent& agent, const Carried& message,
                                                                      const RecordPtr& body) {
  const Duration latency = now_ - message.id.departed;
  metrics_.messages_delivered++;
  metrics_.latency.add(latency);
  stream_.delivered(agent.log, agent.id, now_, message.id.from, message.id.number, latency, body,
                    [&] { return injected(agent, message); });
}

template <class Derived>
void Mechanics<Derived>::drop(Agent& at, const Carried& message, DropReason reason) {
  metrics_.messages_dropped[static_cast<std::size_t>(reason)]++;
  note_passive_event();
  // The body can be far away in memory, and mostly nobody looks at it any more.
  const RecordType* type = stream_.wants(EventKind::dropped) ? message.body->type : nullptr;
  stream_.dropped(at.log, at.id, now_, message.id.from, message.id.number, reason, type,
                  [&] { return injected(at, message, reason); });
}

/// What link rules did to a message, for the trace. Had again from the rules: nothing remembers it.
template <class Derived>
Injected Mechanics<Derived>::injected(const Agent& to, const Carried& message, std::optional<DropReason> lost) const {
  if (lost == DropReason::host_off)
    if (const auto crash = simulation_.network.crash_losses.find(message.id, to.id))
      return {{}, message.id.copy, *crash};
  if (!simulation_.network.link_faults.any()) return {};
  const LinkFaults& faults = simulation_.network.link_faults;
  Fate fate = tcp_ ? simulation_.network.tcp->take_fate(message.id, to.id)
                   : faults.judge(*message.body, simulation_.network.departures.completed(message.id.envelope(to.id)));
  const bool faded = simulation_.scenario.network.range && !fate.lost;
  if ((lost == DropReason::loss && !faded) || lost == DropReason::partition)
    fate.sources = faults.loss_sources(fate);
  else if (lost || fate.lost)
    fate.sources = {};
  return {fate.delay + fate.gap * message.id.copy, message.id.copy, fate.sources};
}

template <class Derived>
void Mechanics<Derived>::start(Agent& agent) {
  CONCLAVE_ASSERT(!agent.started);
  agent.started = agent.running = true;
  stream_.started(agent.log, agent.id, now_);
  agent.process ? start_process(agent) : step(agent, Start{});
}

template <class Derived>
[[gnu::always_inline]] inline View Mechanics<Derived>::view_of(Agent& agent) {
  return {.self = agent.id,
          .now = now_,
          .peers = agent.peers,
          .roster = simulation_.scenario.roster,
          .random = agent.random,
          .crypto = agent.crypto,
          .sent_until = agent.sent_until(),
          .connections = tcp_ ? tcp_->view(now_, agent) : nullptr,
          .link_queue = link_queue_.of(agent),
          .body = simulation_.network.mobility ? simulation_.network.mobility->body(agent.id, now_) : nullptr};
}

template <class Derived>
[[gnu::always_inline]] inline Duration Mechanics<Derived>::run_protocol(Agent& agent, const Input& input,
                                                                        const Carried* message) {
  if (StepBeacon::current) [[unlikely]]
    StepBeacon::current->note_step(agent.id, now_);
  out_.clear();
  agent.protocol->step(view_of(agent), input, out_);

  Duration handling = agent.handling;
  if (agent.handles_bytes) [[unlikely]]
    handling = std::min(handling + take_time_for_bytes(agent, input, message), kLongestDuration);
  return handling - std::exchange(waived_handling_, {}) + agent.crypto.take_spent() + out_.spent();
}

template <class Derived>
[[gnu::noinline]] Duration Mechanics<Derived>::take_time_for_bytes(const Agent& agent, const Input& input,
                                                                   const Carried* message) {
  std::uint64_t bytes = 0;
  if (message) {
    bytes = sizes_.bytes_of(message->id, *message->body);
    sizes_.remove_transfer(message->id);
  } else if (const auto* request = std::get_if<Request>(&input)) {
    bytes = request->payload_bytes;
  }
  return time_for_bytes(simulation_.scenario.groups[agent.group].handling_per_mb, bytes);
}

template <class Derived>
Time Mechanics<Derived>::next_stop(const Agent& agent) const {
  const Time alarm = agent.process ? agent.process->next_alarm() : kNever;
  return std::min(alarm, simulation_.topology.next_outage(agent));
}

template <class Derived>
void Mechanics<Derived>::step(Agent& agent, const Input& input, const Carried* message) {
  last_event_ = std::max(last_event_, now_);
  if (agent.process) [[unlikely]]
    return step_of_process(agent, input, message);
  if (simulation_.meters.step_recorder) [[unlikely]]
    simulation_.meters.step_recorder->prefetch_next_step(agent.id);
  const Duration work = run_protocol(agent, input, message);
  Processors::Turn turn{now_, now_ + work};
  if (!simulation_.agents.processors.own()) [[unlikely]] {
    turn = simulation_.agents.last_turns[index(agent.id)] = simulation_.agents.processors.take(agent.host, now_, work);
    agent.stepping.waited += std::min(turn.begins, simulation_.ending.stop_at()) - now_;
  }
  Time done = turn.done;
  agent.stepping.busy += done - turn.begins;
  if (agent.executor_layer != 0) [[unlikely]]
    done = await_executor(agent, turn);
  agent.busy_until = done;
  if (out_.empty()) return;

  if (simulation_.meters.step_recorder) [[unlikely]]
    simulation_.meters.step_recorder->note_step(agent, cause_of_step(input, message), done, out_);
  execute(agent, done);
}

template <class Derived>
void Mechanics<Derived>::execute(Agent& agent, Time done) {
  if (simulation_.topology.outages.any()) [[unlikely]] {
    const OutageList& outages = simulation_.topology.outages.of_host(agent.host);
    if (agent.outage < outages.size() && done >= outages[agent.outage].from)
      return leave_behind(agent, outages[agent.outage].from);
  }
  if (done > simulation_.ending.stop_at()) return;  // nobody will see it
  last_event_ = std::max(last_event_, done);
  encoded_ = nullptr;
  fetch_destinations(agent);
  // A timer that waits for the link is set after all sends of the step. Later timer effects keep their order with it.
  const Effect* postponed = nullptr;
  const RecordPtr* note = nullptr;
  for (const Effect& effect : out_.effects()) {
    std::visit(Overload{
                   [&](const Send& wanted) { send(agent, done, wanted); },
                   [&](const SetTimer& wanted) {
                     if (wanted.after_sent && !postponed) postponed = &effect;
                     if (!postponed) set_timer(agent, done + bounded(wanted.after), wanted.key);
                   },
                   [&](const CancelTimer& wanted) {
                     if (!postponed) cancel_timer(agent, wanted.key);
                   },
                   [&](const Compute& wanted) {
                     derived().begin_errand(done, {.kind = Errand::Kind::compute,
                                                   .agent = agent.id,
                                                   .work = wanted.key,
                                                   .body = note ? *note : nullptr,
                                                   .request = StartCompute{0, agent.host, wanted.flops}});
                   },
                   [&](const Transfer& wanted) { transfer(agent, done, wanted); },
                   [&](const Emit& wanted) {
                     if (const auto* request = wanted.event->as<WorkControl>()) [[unlikely]] {
                       if (request->action != WorkControl::Action::move) note = &request->note;
                       return control(agent, done, wanted.event);
                     }
                     if (const auto* requests = wanted.event->as<RequestsWanted>()) [[unlikely]]
                       return schedule_requests(agent, done, requests->count);
                     stream_.emitted(agent.log, agent.id, done, wanted.event);
                     if (tcp_) [[unlikely]]
                       tcp_->observe(now_, agent, *wanted.event);
                     if (wanted.event->as<RunEndRequested>()) [[unlikely]]
                       simulation_.ending.request(agent.id, done, simulation_.topology.routes.smallest_latency);
                   },
               },
               effect);
  }
  if (postponed) execute_timers(agent, done, {postponed, out_.effects().data() + out_.effects().size()});
}

/// A timer can wait for the sender's link, so that no retransmission is queued behind its own original. It is set after
/// all sends of the step, because a layer cannot know what outer layers add to a message.
template <class Derived>
void Mechanics<Derived>::execute_timers(Agent& agent, Time done, std::span<const Effect> effects) {
  for (const Effect& effect : effects) {
    if (const auto* wanted = std::get_if<SetTimer>(&effect)) {
      Time deadline = done + bounded(wanted->after);
      if (wanted->after_sent)
        deadline = std::max(deadline, std::max(done, agent.sent_until()) + bounded(*wanted->after_sent));
      set_timer(agent, deadline, wanted->key);
    } else if (const auto* cancelled = std::get_if<CancelTimer>(&effect)) {
      cancel_timer(agent, cancelled->key);
    }
  }
}

/// The agent dies before it has finished: nothing that it wanted gets done. But its state is kept, and so what its
/// events say of that has happened, just before.
template <class Derived>
void Mechanics<Derived>::leave_behind(Agent& agent, Time died) {
  const Time last = std::max(now_, died - std::chrono::nanoseconds(1));
  for (const Effect& effect : out_.effects())
    if (const auto* said = std::get_if<Emit>(&effect); said && !said->event->as<RequestsWanted>())
      said->event->as<WorkControl>() ? control(agent, last, said->event)
                                     : stream_.emitted(agent.log, agent.id, last, said->event);
}

template <class Derived>
[[gnu::noinline]] void Mechanics<Derived>::control(Agent& agent, Time at, const RecordPtr& record) {
  const WorkControl& wanted = *record->as<WorkControl>();
  if (wanted.action == WorkControl::Action::lose_unsent) lose_unsent(agent, at, wanted.source.value_or(FaultSources()));
  if (tcp_ && wanted.action == WorkControl::Action::end_process && wanted.key.layer == kWholeProcess)
    tcp_->lose_unbuffered(now_, agent, wanted.source.value_or(FaultSources()));
  derived().control_work(agent, at, record);
}

/// The executor itself ends the agent's flows.
template <class Derived>
void Mechanics<Derived>::lose_unsent(Agent& from, Time at, const FaultSources& crash) {
  if (from.queued) from.queued->clear();
  from.held_until = std::min(from.held_until, at);
  if (queues_) return queues_->lose_unsent(now_, from, at, crash);

  if (tcp_) tcp_->lose_unsent(now_, from, at);
  from.empty_uplink(at);
}

/// Who sends to many, each for itself, looks all over the table of destinations. Timers are as scattered.
/// GCC 12 drops the call unless it is inlined.
template <class Derived>
[[gnu::always_inline]] inline void Mechanics<Derived>::fetch_destinations(const Agent& agent) const {
  if (out_.effects().size() == 1) return;
  for (const Effect& effect : out_.effects()) {
    const Send* send = std::get_if<Send>(&effect);
    if (send && send->to.is_one())
      __builtin_prefetch(simulation_.topology.destinations.data() + index(send->to.only()));
    if (const auto* timer = std::get_if<SetTimer>(&effect)) agent.timers.fetch_ahead(timer->key);
  }
}

template <class Derived>
void Mechanics<Derived>::send(Agent& from, Time done, const Send& send) {
  if (send.to.is_one() && index(send.to.only()) >= simulation_.topology.destinations.size()) {
    throw std::out_of_range("a protocol sends to an agent that does not exist");
  }
  const Recipients& to =
      simulation_.network.mobility ? simulation_.network.mobility->transmit(from.id, now_, send.to) : send.to;
  const std::uint32_t receivers = to.count(from.id);
  if (receivers == 0) return;
  if (send.body.get() != encoded_) encode(*send.body);
  const auto payload = [this] { return encoded_bytes_ - simulation_.scenario.network.header.bytes; };
  const std::uint64_t bytes = tcp_ ? tcp_->bytes_on_wire(*send.body, payload()) : encoded_bytes_;
  const CopyId id{.from = from.id, .number = from.messages++, .departed = done};
  if (!to.is_one() && simulation_.meters.multicasts) simulation_.meters.multicasts->add(from.id, id.number, bytes, to);
  stream_.sent(from.log, from.id, done, id.number, to, bytes, encoded_content_, send.body);
  metrics_.messages_sent += receivers;
  if (to.is_one() && to.only() == from.id) metrics_.messages_to_self++;
  metrics_.bytes_sent += receivers * bytes;
  metrics_.count_kinds(*send.body, receivers);
  if (tcp_) [[unlikely]]
    return tcp_->send(now_, from, Departure{id, bytes, to, send.body}, payload());
  if (!simulation_.network.pair_orders.empty()) [[unlikely]]
    simulation_.network.pair_orders.of(from.id).forget_before(now_);
  if (bytes > kPacketBytes || from.sends_through_queues || from.queued) [[unlikely]]
    return send_through_queues(from, Departure{id, bytes, to, send.body}, payload());
  derived().launch(from, Departure{id, bytes, to, send.body});
}

template <class Derived>
[[gnu::noinline]] void Mechanics<Derived>::send_through_queues(Agent& from, const Departure& departure,
                                                               std::uint64_t payload) {
  derived().note_size(departure.bytes);
  if (queues_ && queues_->queue_if_needed(now_, from, departure)) {
    if (departure.bytes > SlowStartNote::kBytesMin) note_large(from, departure);
  } else if (from.queued) {
    launch_and_record(from, departure, payload);
  } else if (queues_) {
    queues_->send_packets(from, departure);
  } else {
    derived().launch(from, departure);
  }
}

/// The copies for other hosts take equal shares of the time that the message adds to the send buffer.
template <class Derived>
void Mechanics<Derived>::launch_and_record(Agent& from, const Departure& departure, std::uint64_t payload) {
  const Time begins = std::max(departure.id.departed, from.sent_until());
  if (queues_) {
    queues_->send_packets(from, departure);
  } else {
    derived().launch(from, departure);
  }

  const Time ends = std::max(begins, from.sent_until());
  const auto is_remote = [&](AgentId to) { return simulation_.topology.destinations[index(to)].host != from.host; };
  std::int64_t behind = 0;
  departure.to.each(from.id, [&](AgentId to, std::uint32_t) { behind += is_remote(to) ? 1 : 0; });
  if (behind == 0) return;
  const Duration each = (ends - begins) / behind;
  departure.to.each(from.id, [&](AgentId to, std::uint32_t) {
    if (is_remote(to)) from.queued->add(now_, to, payload, ends - each * --behind);
  });
}

template <class Derived>
void Mechanics<Derived>::encode(const Record& body) {
  scratch_.bytes.clear();
  scratch_.filler = 0;
  body.type->encode(body, scratch_);
  encoded_ = &body;
  encoded_bytes_ = wire_bytes(body, scratch_) + simulation_.scenario.network.header.bytes;
  encoded_content_ = hash64(scratch_.bytes, body.type->tag);
}

template <class Derived>
void Mechanics<Derived>::transfer(Agent& from, Time done, const Transfer& wanted) {
  const CopyId id{.from = from.id, .number = from.messages++, .departed = done};
  const std::uint64_t bytes =
      tcp_ ? with_segment_headers(wanted.bytes) : wanted.bytes + simulation_.scenario.network.header.bytes;
  stream_.sent(from.log, from.id, done, id.number, Recipients::one(wanted.to), bytes,
               hash64(wanted.body->encode().bytes), wanted.body);
  metrics_.messages_sent++;
  if (wanted.to == from.id) metrics_.messages_to_self++;
  metrics_.transfers_begun++;
  if (simulation_.meters.step_recorder) simulation_.meters.step_recorder->note_transfer(from, id.number);
  metrics_.bytes_sent += bytes;
  metrics_.count_kinds(*wanted.body, 1);
  if (agent(wanted.to).handles_bytes) sizes_.add_transfer(id, wanted.bytes);
  derived().begin_errand(done, {.kind = Errand::Kind::transfer,
                                .agent = from.id,
                                .to = wanted.to,
                                .work = wanted.key,
                                .id = id,
                                .body = wanted.body,
                                .request = StartFlow{0, from.host, agent(wanted.to).host, tcp_ ? wanted.bytes : bytes},
                                .fate = fate_of_transfer(id, wanted.to, wanted.body)});
}

/// Bulk data is a stream that sends again what was lost: of all that links do, only a partition stops it. TCP
/// applies the rules itself.
template <class Derived>
Fate Mechanics<Derived>::fate_of_transfer(const CopyId& id, AgentId to, const RecordPtr& body) const {
  if (!simulation_.network.link_faults.judges_messages()) return {};
  const Fate fate = simulation_.network.link_faults.judge(*body, id.envelope(to));
  return fate.lost == DropReason::partition ? fate : Fate{};
}

template <class Derived>
void Mechanics<Derived>::set_timer(Agent& agent, Time deadline, TimerKey key) {
  PendingTimer& timer = agent.timers.set(key, deadline);
  if (timer.queued <= deadline) return;  // its entry comes up in time and moves on
  timer.queued = deadline;
  derived().schedule({.time = deadline,
                      .agent = agent.id,
                      .what = Occurrence::timer,
                      .copy = static_cast<std::uint8_t>(key.layer),
                      .source = key.name,
                      .number = key.id});
}

template <class Derived>
void Mechanics<Derived>::cancel_timer(Agent& agent, TimerKey key) {
  PendingTimer* timer = agent.timers.find(key);
  if (!timer) return;
  if (timer->queued == kNever) return agent.timers.erase(timer);
  timer->deadline = kNever;  // its entry is in the queue: it goes when that comes up
}

}  // namespace conclave
