// One worker of the windowed executor: a contiguous part of the agents, run one after the other within a window.
#pragma once

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <utility>
#include <vector>

#include "simulator/engine/mechanics_disk.hpp"
#include "simulator/engine/mechanics_links.hpp"
#include "simulator/engine/mechanics_stops.hpp"
#include "simulator/engine/network/wire.hpp"
#include "simulator/engine/step_prefetcher.hpp"
#include "simulator/engine/system/poll_pace.hpp"
#include "simulator/engine/windowed/agenda.hpp"
#include "simulator/engine/windowed/arrivals.hpp"
#include "simulator/engine/windowed/backlog.hpp"
#include "simulator/engine/windowed/core_worker.hpp"
#include "simulator/engine/windowed/pending_arrivals.hpp"
#include "simulator/engine/windowed/shared_hosts.hpp"
#include "simulator/engine/windowed/single_messages.hpp"
#include "simulator/engine/windowed/vote_batch.hpp"
#include "simulator/engine/windowed/waiting_broadcasts.hpp"

namespace conclave {

/// Runs a contiguous part of the agents. All that it writes to is its own or its agents'.
class WindowWorker : public Mechanics<WindowWorker> {
 public:
  /// Messages to single agents of another worker.
  struct Singles {
    std::vector<QueueEntry> arrivals;
    std::vector<SingleMessage> messages;  ///< by slot of the arrivals
    std::vector<Feed> feeds;              ///< the feed of each of the messages
    /// The receivers of the copies that ShortArrivals has not admitted, each with the time in which its copy arrives.
    std::vector<std::pair<AgentId, Duration>> long_arrivals;
  };

  WindowWorker(WindowState& state, AgentRange agents, EventStream& stream, std::size_t workers)
      : Mechanics(state.simulation, stream, metrics),
        state_(state),
        calm_(state.simulation.network.calm(state.simulation.topology)),
        prefetcher_(state.simulation, agents),
        counts_ahead_(!state.simulation.network.link_faults.any() && !state.simulation.topology.outages.any() &&
                      state.simulation.scenario.python.empty() && !state.crashes_lose_messages),
        agents_(agents),
        agenda_(agents),
        left_(agents.count),
        begins_(-state.lookahead),
        arrivals_(state, agents),
        waiting_(agents, words_),
        batch_(state) {
    outgoing.resize(workers);
    if (tcp_) tcp_->collect_batches(segment_batches);
    if (!state.interleaves_agents()) return;
    CONCLAVE_ASSERT(workers == 1);
    std::vector<std::uint32_t> host_of;
    host_of.reserve(agents.count);
    for (const Destination& each : simulation_.topology.destinations) host_of.push_back(each.host);
    shared_hosts_ = std::make_unique<SharedHosts>(host_of, simulation_.topology.routes.loopback);
  }

  void prepare_all() {
    for (const AgentId id : agents_) prepare(agent(id));
    note_due();
  }

  /// How many agents it has.
  std::uint32_t size() const { return agents_.count; }
  /// The next window in which one of its agents has something to do that is in no lane.
  std::optional<std::int64_t> next_due() const { return due_; }

  void run(std::int64_t window, Time begins, Time ends) {
    begins_ = begins;
    ends_ = window_ends_ = ends;
    handed_out_ = 0;
    inputs_before_ = all_inputs();
    agenda_.turn(window);
    arrivals_.open(begins, ends);
    while (const std::optional<AgentRange> some = agenda_.take(page_)) {
      page_of_ = *some;
      order_by_agent(page_, page_of_, order_, scratch_order_);
      is_sparse_ = page_is_sparse();
      run_agents();
      if (PollPace::abandons_window()) return;
    }
    messages_.shrink();
    note_due();
  }

  /// Replaces run() if agents are interleaved. It runs the window up to `until`, and resume() runs the rest.
  void run_interleaved(std::int64_t window, Time begins, Time ends, Time until) {
    shared_hosts_->open(begins);
    interleaved_until_ = ends;
    defers_all_ = until < ends;
    run(window, begins, ends);
    resume(until);
  }
  void resume(Time until) {
    const auto run_slice = [this](const SharedHosts::Slice& slice) {
      if (PollPace::abandons_window()) return false;
      ends_ = slice.ends;
      found_ = {begins_, slice.arrivals};
      std::swap(own_, slice.occurrences);
      run_found(agent(slice.agent));
      std::swap(own_, slice.occurrences);
      return true;
    };
    const auto prefetch = [this](AgentId id, std::size_t hosts_ahead) __attribute__((always_inline)) {
      if (agents_.count <= StepPrefetcher::kCachedBareAgents) return;
      const QueueEntry entry{.time = begins_, .agent = id, .what = Occurrence::wake};
      hosts_ahead > 1 ? prefetcher_.prefetch<0>(entry, nullptr) : prefetcher_.prefetch<1>(entry, nullptr);
    };
    shared_hosts_->run_until(until, run_slice, prefetch);
    note_due();
  }

  /// How many messages, timers and requests its agents have taken in this window.
  std::uint64_t inputs() const { return all_inputs() - inputs_before_; }
  /// How many messages its agents have sent to other workers' in this window.
  std::size_t handed_out() const { return handed_out_; }
  /// Takes what another worker's agents have sent to its own.
  void accept(Singles& singles) {
    if (singles.arrivals.empty()) return;
    for (QueueEntry& arrival : singles.arrivals) {
      const SingleMessage& message = singles.messages[arrival.slot];
      arrival.slot = store(message.body, message.departed, message.bytes, singles.feeds[arrival.slot]);
      schedule(arrival);
    }
    for (const auto& [to, arriving] : singles.long_arrivals) agent(to).downlink.expect(arriving);
    note_due();
    singles.arrivals.clear();
    singles.messages.clear();
    singles.feeds.clear();
    singles.long_arrivals.clear();
    constexpr std::size_t kKeptMost = 256;  // each pair of workers has such a list, and its rush at another time
    if (singles.arrivals.capacity() > kKeptMost) singles = {};
  }

  /// An event of TCP that another worker or a core link has caused. Call accepted() after the last.
  void accept(PostedBurst&& event) { schedule(bursts_.put(event.entry, std::move(event.burst))); }
  /// The same for a parcel, and for an event of the shared links.
  void accept(LinkParcel&& parcel) { schedule(queues_->store(std::move(parcel))); }
  void accept(const QueueEntry& entry) { schedule(entry); }
  void accept(const BatchCursor& batch, std::int64_t window) { arrivals_.add(batch, window); }
  void accept_copy(std::uint32_t slot, AgentId to, Time at) { arrivals_.add_copy(slot, to, at); }
  void accepted() { note_due(); }

  /// As in Arrivals.
  void accept(const SparseBroadcast& sparse, std::int64_t window) {
    arrivals_.add(sparse, window);
    due_ = sooner(due_, arrivals_.next_due());
  }
  Time late_until(std::uint32_t slot) const { return arrivals_.late_until(slot); }
  /// What broadcasts have brought to its agents' links so far is through by then.
  Time links_busy_until() const { return links_busy_until_; }
  /// True if this broadcast still waits for one of its agents.
  bool holds(std::uint32_t slot) const { return waiting_.holds(slot); }
  /// At the end of the run: adds the waiting time of broadcasts that were never delivered to their agents' statistics.
  void count_unfinished_waits(Time until) {
    for (const AgentId id : agents_)
      if (!agent(id).inbox.empty()) agent(id).stepping.waited += waiting_.abandon(id, until);
  }

  Metrics metrics;
  std::uint64_t largest_message = 0;  ///< that its agents have sent
  ShortArrivals short_arrivals;       ///< the bound for the single messages of its agents
  std::vector<Broadcast> launched;    ///< by its agents in this window
  std::vector<Singles> outgoing;      ///< by the worker that has the receiver
  std::vector<PostedBurst> posted;    ///< for other workers and for core links
  std::vector<SegmentBatch> segment_batches;
  std::vector<LinkParcel> parcels_for_others;
  std::vector<LinkParcel> parcels_for_links;
  std::vector<SenderStop> stops;

 private:
  friend class Mechanics<WindowWorker>;

  /// What an agent's link lets through after the window.
  struct Left {
    std::unique_ptr<Backlog> crossing;  ///< null before the first: most agents never have one
    Time due = kNever;                  ///< the agenda says so at this time

    bool empty() const { return !crossing || crossing->empty(); }
  };

  std::uint64_t all_inputs() const { return metrics.messages_delivered + metrics.timers_fired + metrics.requests; }
  void note_due() { due_ = sooner(agenda_.first(), arrivals_.next_due()); }

  /// Of those whose page is open: all that broadcasts may reach and all that have something of their own to do, in
  /// ascending order.
  void run_agents() {
    const std::uint32_t end = index(page_of_.first) + page_of_.count;
    for (std::size_t at = 0;;) {
      const std::uint32_t reach = index(arrivals_.next());
      const std::uint32_t next = at < order_.size() ? std::min(reach, agent_at(at)) : reach;
      if (next >= end || PollPace::abandons_window()) return;
      if (shared_hosts_ && (defers_all_ || shared_hosts_->is_shared(AgentId{next}))) [[unlikely]] {
        at = defer(AgentId{next}, at);
        continue;
      }
      if (next != reach && is_only_arrival(at)) {
        fetch_ahead(at);
        run_only_arrival(entry_at(at++));
        continue;
      }
      for (; at < order_.size() && agent_at(at) == next; at++) {
        fetch_ahead(at);
        own_.push(entry_at(at));
      }
      run_agent(agent(AgentId{next}));
    }
  }

  /// Keeps an agent's inputs for its slices. Its entries begin at `at`, and the position after them is returned.
  [[gnu::noinline]] std::size_t defer(AgentId id, std::size_t at) {
    for (; at < order_.size() && agent_at(at) == index(id); at++)
      if (entry_at(at).time < window_ends_) shared_hosts_->add(entry_at(at));
    if (arrivals_.next() == id) shared_hosts_->set_arrivals(id, arrivals_.find(agent(id)).keys());
    return at;
  }

  std::uint32_t agent_at(std::size_t at) const {
    return index(page_of_.first) + static_cast<std::uint32_t>(order_[at] >> 32);
  }
  const QueueEntry& entry_at(std::size_t at) const { return page_[static_cast<std::uint32_t>(order_[at])]; }

  /// True for the arrival of a message to one agent.
  static bool is_single(const QueueEntry& entry) { return entry.is_in_flight(); }

  /// So many agents stay in the cache from window to window.
  static constexpr std::uint32_t kCachedAgents = 2048;

  /// What the agents after this one will need: they are many, and it lies wherever it was made. First the entry
  /// is fetched, and when it is there what it points to, step by step.
  [[gnu::always_inline]] void fetch_ahead(std::size_t at) const {  // GCC 12 drops a call that only prefetches
    constexpr std::size_t kAhead = 8;
    constexpr std::ptrdiff_t kCacheLine = 64;
    if (tcp_ && at + kAhead < order_.size() && entry_at(at + kAhead).is_of_tcp())
      bursts_.fetch_ahead(entry_at(at + kAhead));
    if (prefetcher_.has_stacks()) return prefetch_steps(at);
    if (is_sparse_) return prefetch_bare_steps(at);
    if (simulation_.topology.destinations.size() <= kCachedAgents || at + 3 * kAhead >= order_.size()) return;
    const QueueEntry &later = entry_at(at + 2 * kAhead), &entry = entry_at(at + kAhead / 2);
    if (is_single(later)) __builtin_prefetch(&messages_[later.slot]);
    if (is_single(entry)) __builtin_prefetch(messages_[entry.slot].body.get());
    __builtin_prefetch(&entry_at(at + 3 * kAhead));
    const auto* whole = reinterpret_cast<const char*>(&simulation_.agents[later.agent]);
#pragma GCC unroll 8
    for (std::size_t line = 0; line < sizeof(Agent); line += kCacheLine) __builtin_prefetch(whole + line);
    const Agent& soon = simulation_.agents[entry.agent];
    __builtin_prefetch(soon.protocol.get());
    if (entry.what == Occurrence::timer) soon.timers.fetch_ahead(timer_of(entry));
  }

  /// Passes the entry that comes `distance` after this one through a stage of the prefetcher.
  template <int kStage>
  [[gnu::always_inline]] void prefetch_step(std::size_t at, std::size_t distance) const {
    if (at + distance >= order_.size()) return;
    const QueueEntry& entry = entry_at(at + distance);
    const SingleMessage* const message = is_single(entry) ? &messages_[entry.slot] : nullptr;
    if (kStage == 0) prefetch_bytes(&left_[agents_.rank(entry.agent)]);
    if (kStage == 0 && message) prefetch_bytes(message);
    if (kStage > 0 && (message ? MessagePart::may_have(message->bytes) : entry.is_of_queues())) [[unlikely]]
      return prefetch_for_queues<kStage>(entry, message);
    prefetcher_.prefetch<kStage>(entry, kStage > 0 && message ? message->body.get() : nullptr);
  }
  /// The same for a part, and for an event of the agent's own link. Most of them need that link, but no step.
  template <int kStage>
  [[gnu::noinline]] void prefetch_for_queues(const QueueEntry& entry, const SingleMessage* message) const {
    const bool is_sending = entry.what == Occurrence::transport && QueueEvent{entry.copy} == QueueEvent::sending;
    if (kStage <= 2 && queues_)
      queues_->prefetch(kStage - 1, entry.agent, is_sending ? AccessDirection::up : AccessDirection::down);

    const Record* body = message ? message->body.get() : nullptr;
    if (is_sending || (message && message->bytes == 0)) return prefetch_record(kStage == 1 ? body : nullptr);
    if (const MessagePart* part = kStage > 1 && body ? MessagePart::of(*body) : nullptr)
      body = part->message.body.get();
    prefetcher_.prefetch<kStage>(entry, body);
  }
  [[gnu::noinline]] void prefetch_steps(std::size_t at) const {
    constexpr std::size_t kEntriesAhead = 12;
    if (at + kEntriesAhead < order_.size()) prefetch_bytes(&entry_at(at + kEntriesAhead));
    prefetch_step<4>(at, 1);
    prefetch_step<3>(at, 2);
    prefetch_step<2>(at, 3);
    prefetch_step<1>(at, 5);
    prefetch_step<0>(at, 7);
  }
  /// The same for agents without layers.
  [[gnu::noinline]] void prefetch_bare_steps(std::size_t at) const {
    if (at + 1 < order_.size()) prefetcher_.prefetch_request(1, entry_at(at + 1));
    prefetch_step<1>(at, 2);
    prefetch_step<0>(at, 4);
  }
  /// True if the open page has steps of only a few among many agents. Then even fewer than kCachedAgents have left the
  /// cache since their last steps, and the processor cannot guess which comes next.
  bool page_is_sparse() const {
    const std::size_t agents = simulation_.topology.destinations.size();
    return agents > StepPrefetcher::kCachedBareAgents && agents <= kCachedAgents && 2 * order_.size() < page_of_.count;
  }

  /// Who hears one broadcast in a window has mostly left the cache since the last one.
  [[gnu::always_inline]] static void fetch_protocol(const Agent& next) {
    constexpr std::ptrdiff_t kCacheLine = 64, kUsualBytes = 768;
    const auto* state = reinterpret_cast<const char*>(next.protocol.get());
#pragma GCC unroll 12
    for (std::ptrdiff_t line = 0; line < kUsualBytes; line += kCacheLine) __builtin_prefetch(state + line);
  }

  // One agent, one window. What arrives goes through the link first, as far as nothing of the agent's own comes
  // between. What comes of that is handed over between what the agent has to do of its own.

  /// Whether a message is all that its receiver has on the page, and nothing of a broadcast is left on its link.
  bool is_only_arrival(std::size_t at) const {
    if (at + 1 < order_.size() && agent_at(at + 1) == agent_at(at)) return false;
    const QueueEntry& entry = entry_at(at);
    return is_single(entry) && entry.time < ends_ && left_[agents_.rank(entry.agent)].empty();
  }
  /// Then it needs no queue. Requires that no broadcast reaches the agent in this window.
  void run_only_arrival(const QueueEntry& entry) {
    Agent& self = agent(entry.agent);
    running_ = self.id;
    now_ = entry.time;
    receive_single(self, entry);
    if (!own_.empty()) run_alone(self);
    running_ = kNobody;
  }

  /// What it has to do of its own. Requires that no broadcast reaches it in this window, or is left on its link.
  void run_alone(Agent& self) {
    running_ = self.id;
    while (!own_.empty() && own_.top().time < ends_) {
      const QueueEntry entry = own_.top();
      own_.pop();
      now_ = entry.time;
      is_single(entry) ? receive_single(self, entry) : handle_own(self, entry);
    }
    running_ = kNobody;
  }

  void run_agent(Agent& self) {
    found_ = arrivals_.find(self);
    if (arrivals_.next() != kNobody) fetch_protocol(agent(arrivals_.next()));
    run_found(self);
    own_.clear();  // a window that is cut short by the end of the run can leave something in it: that is for never
  }
  /// Runs an agent up to `ends_`, with the inputs in `own_` and `found_`.
  [[gnu::always_inline]] void run_found(Agent& self) {
    Left& left = left_[index(self.id) - index(agents_.first)];
    found_.size() == 0 && left.empty() ? run_alone(self) : run_with_broadcasts(self, left);
  }

  [[gnu::noinline]] void run_with_broadcasts(Agent& self, Left& left) {
    running_ = self.id;
    one_by_one_ = self.has_devices() ||
                  (simulation_.topology.outages.any() && !simulation_.topology.outages.of_host(self.host).empty());
    let_through(left, ends_);
    landed_ = 0;
    for (;;) {
      if (landed_ < found_.size()) land(self, left, true);
      PendingArrivalQueue* next = next_of_broadcasts();
      if (next && !own_first(self, next->front())) {
        hand_on(self, *next);
      } else if (!own_.empty() && own_.top().time < ends_) {
        const QueueEntry entry = own_.top();
        own_.pop();
        now_ = entry.time;
        if (entry.what == Occurrence::arrival && !entry.is_of_tcp()) {
          land_single(self, left, entry);
        } else {
          handle_own(self, entry);
        }
      } else {
        break;
      }
    }
    leave(self, left);
    running_ = kNobody;
  }

  /// Puts what arrives before the next thing of the agent's own on its link. Requires that something is left to arrive.
  /// `may_step` is false while the agent takes inputs from its inbox.
  void land(Agent& to, Left& left, bool may_step) {
    if (is_part(found_.slot(landed_))) [[unlikely]] {
      if (may_step && pending_.empty() && lost_.empty() && left.empty()) receive_parts(to);
      landed_ = land_each(to, left, next_own());
      return;
    }

    const Time own = next_own();
    const bool steady = !simulation_.topology.outages.any() && !simulation_.network.trickles &&
                        !simulation_.network.link_faults.cuts() && !to.receives_bodies && !one_by_one_;
    if (steady) landed_ = land_steadily(to, left, own);
    if (!steady || (landed_ < found_.size() && is_part(found_.slot(landed_)))) landed_ = land_each(to, left, own);
  }

  bool is_part(std::uint32_t slot) const {
    return MessagePart::may_have(state_.notices[slot].bytes) && MessagePart::of(*state_.broadcasts[slot].body);
  }
  /// A part can cause any event at its receiver, so it must not land ahead of time. It becomes a single message.
  void take_as_single(const Agent& to, Time at, std::uint32_t slot) {
    const Broadcast& part = state_.broadcasts[slot];
    const std::uint32_t message = store(part.body, part.id.departed, part.bytes, Feed{state_.turns[slot]});
    own_.push(part.id.entry(Occurrence::arrival, at, to.id, message));
  }

  /// Handles the parts that come next, up to the next thing of the agent's own. Requires that no broadcast has landed
  /// ahead of time.
  [[gnu::noinline]] void receive_parts(Agent& to) {
    while (landed_ < found_.size() && is_part(found_.slot(landed_))) {
      const Time at = found_.time(landed_), own = next_own();
      const std::uint32_t slot = found_.slot(landed_);
      if (at >= own && (at > own || !arrival_first(to, at, slot))) return;

      landed_++;
      now_ = at;
      const Broadcast& part = state_.broadcasts[slot];
      receive(
          to, carried(part), part.bytes, [&] { return Feed{state_.turns[slot]}; }, false, std::nullopt);
    }
  }

  /// Returns how many have landed by then.
  std::size_t land_each(Agent& to, Left& left, Time own) {
    std::size_t i = landed_;
    for (; i < found_.size(); i++) {
      const Time at = found_.time(i);
      const std::uint32_t slot = found_.slot(i);
      if (at >= own && (at > own || !arrival_first(to, at, slot))) break;
      if (is_part(slot)) {
        take_as_single(to, at, slot);
        return i + 1;
      }

      now_ = at;
      std::optional<DropReason> lost = found_.lost(i);
      if (simulation_.topology.outages.any()) lost = lost_on_the_way(state_.broadcasts[slot], to, lost);
      if (one_by_one_) {  // whether its host is on shows when the message is there
        pending_.push({at, slot, PendingArrival::fate_of(lost)});
      } else if (lost) {
        lost_.push({at, slot, PendingArrival::fate_of(lost)});
      } else {
        if (const Time through = pass_downlink(to, slot); through != kNever) come_through(left, at, through, slot);
        own = next_own();  // a copy that is postponed or meets a body adds to the agent's own occurrences
      }
    }
    return i;
  }
  void come_through(Left& left, Time at, Time through, std::uint32_t slot) {
    if (through >= ends_) return keep(left, through, slot);
    pending_.push({through, slot, through == at ? PendingArrival::Fate::arrives : PendingArrival::Fate::comes_through});
  }

  /// The same where links have the same rate all the time, and no message trickles in. What is written here might be
  /// where the agent is, or the worker: so all that is read again and again is in registers.
  std::size_t land_steadily(Agent& to, Left& left, Time own) {
    const Arrivals::Found found = found_;
    const Notice* const notices = state_.notices.data();
    const Time ends = std::min({ends_, simulation_.ending.stop_at(), found.time(landed_) + LongQueues::kThreshold});
    const std::size_t first = landed_;
    std::size_t end = landing_before(to, own);
    PendingArrival* next = pending_.room(end - first);
    to.copies_accepted += end - first;
    Downlink::Turn link(to.downlink);
    Use use;
    std::uint64_t bytes = ~std::uint64_t{0};  // of the message before, and what that means for the link
    Duration takes{}, reach{}, to_last_bit{};
    for (std::size_t i = first; i < end; i++) {
      if (found.is_lost(i)) [[unlikely]] {
        lose(i);
        to.copies_accepted--;
        continue;
      }
      const Time at = found.time(i);
      const std::uint32_t slot = found.slot(i);
      if (notices[slot].bytes != bytes) [[unlikely]] {
        if (is_part(slot)) {
          to.copies_accepted -= end - i;
          end = i;
          break;
        }
        bytes = notices[slot].bytes;
        takes = simulation_.topology.routes.access[to.host].down.of(bytes);
        reach = presence_max(simulation_.network, to);
        if (tcp_) to_last_bit = takes;  // see queue_at_downlink()
        if (MessagePart::may_have(bytes)) bytes = ~std::uint64_t{0};  // the next one of this size can be a part
      }
      const Time through = link.pass(takes, at + to_last_bit, reach);
      use.busy += takes;
      use.waited += through - at - to_last_bit;
      if (through < ends) [[likely]] {
        *next++ = {through, slot, PendingArrival::Fate{through != at}};
        continue;
      }

      // No wait counts beyond `stop_at`, and a long one is noted. Doing both only here keeps the usual case short.
      simulation_.meters.note_downlink_wait(to, through - at - to_last_bit);
      use.waited -= std::max(through - to_last_bit - simulation_.ending.stop_at(), Duration::zero());
      if (through < ends_) {
        *next++ = {through, slot, PendingArrival::Fate{through != at}};
      } else {
        keep(left, through, slot);
      }
    }
    pending_.add_up_to(next);
    to.receiving.busy += use.busy;
    to.receiving.waited += use.waited;
    return end;
  }
  /// How many of those found arrive before the next thing of the agent's own.
  std::size_t landing_before(const Agent& to, Time own) const {
    std::size_t end = found_.size();
    if (found_.time(end - 1) < own) return end;
    end = landed_;
    while (end < found_.size() &&
           (found_.time(end) < own || (found_.time(end) == own && arrival_first(to, own, found_.slot(end)))))
      end++;
    return end;
  }
  [[gnu::noinline]] void lose(std::size_t i) {
    lost_.push({found_.time(i), found_.slot(i), PendingArrival::fate_of(found_.lost(i))});
  }

  /// Where the next broadcast of this window stands: with those that come through the link, or that were lost.
  PendingArrivalQueue* next_of_broadcasts() {
    if (!lost_.empty() && lost_first()) return &lost_;
    return pending_.empty() ? nullptr : &pending_;
  }
  /// Requires that something was lost.
  bool lost_first() const {
    if (pending_.empty() || lost_.front().at != pending_.front().at)
      return pending_.empty() || lost_.front().at < pending_.front().at;
    const CopyId& lost = state_.broadcasts[lost_.front().broadcast].id;
    const CopyId& other = state_.broadcasts[pending_.front().broadcast].id;
    return pending_.front().through() || std::pair(lost.from, lost.number) < std::pair(other.from, other.number);
  }

  /// Whether the next thing of the agent's own comes before a broadcast. At one time what arrives is before what comes
  /// through a link.
  bool own_first(const Agent& self, const PendingArrival& next) const {
    if (own_.empty() || own_.top().time != next.at) return !own_.empty() && own_.top().time < next.at;
    return next.through() ? own_.top().what <= Occurrence::ready : !arrival_first(self, next.at, next.broadcast);
  }
  /// Of a broadcast and something of the agent's own at the same time.
  bool arrival_first(const Agent& self, Time at, std::uint32_t slot) const {
    return state_.broadcasts[slot].id.entry(Occurrence::arrival, at, self.id).before(own_.top());
  }

  void hand_on(Agent& self, PendingArrivalQueue& queue) {
    if (&queue == &pending_ && !one_by_one_) return deliver_pending(self);
    const PendingArrival next = queue.pop();
    now_ = next.at;
    const Broadcast& broadcast = state_.broadcasts[next.broadcast];
    if (!one_by_one_) return drop(self, {state_.notices[next.broadcast].id(), broadcast.body}, *next.lost());
    const auto feed = [&] { return Feed{state_.turns[next.broadcast]}; };
    receive(self, carried(broadcast), broadcast.bytes, feed, false, next.lost());
  }

  // Busy agents. An agent takes its inputs first in, first out, so a message that arrives later cannot affect the step
  // for an earlier one. Steps therefore run ahead of arrivals, and only broadcasts whose steps lie beyond the horizon
  // are queued. None of this applies to an agent whose host may go down, or whose syncs overtake its inbox.

  Time next_own() const {
    return own_.empty() ? kNever : own_.top().time;
  }
  /// Steps that begin before this time precede all else that happens at the agent, except that inputs join its queue.
  Time horizon() const {
    Time until = std::min(ends_, next_own());
    if (!lost_.empty()) until = std::min(until, lost_.front().at);
    return landed_ < found_.size() ? std::min(until, found_.time(landed_)) : until;
  }
  /// The same for votes that are only counted. They have no effects, so only the event of a lost message could come
  /// between them. If no message can be lost and no observer waits for deliveries, they need not wait for their window,
  /// unless an agent in Python may end the run.
  Time counting_horizon() const {
    if (!counts_ahead_ || stream_.wants(EventKind::delivered)) return horizon();
    return std::min(simulation_.ending.stop_at() + Duration(1), simulation_.ending.next_pause());
  }

  /// Delivers or queues at least one pending broadcast. Requires that it is the next thing to happen at the agent.
  void deliver_pending(Agent& self) {
    if (!self.inbox.empty()) return queue_pending(self);
    if (self.absorber && count_pending(self)) return;
    if (self.busy_until > pending_.front().at && self.busy_until >= horizon()) return queue_pending(self);
    const PendingArrival next = pending_.pop();
    if (!self.absorber) fetch_ahead();  // who counts votes looks at few of them
    take_up_broadcast(self, next);
  }

  /// Runs the step for a broadcast as soon as it has arrived and the agent is free.
  [[gnu::always_inline]] void take_up_broadcast(Agent& self, const PendingArrival& arrival) {
    now_ = std::max(arrival.at, self.busy_until);
    self.stepping.waited += now_ - arrival.at;
    waiting_since_ = arrival.at;
    take_up_message(self, carried(state_.broadcasts[arrival.broadcast]));
    waiting_since_ = kNever;
    if (self.absorber) batch_.learn(self, arrival.broadcast);
  }

  /// Queues the first pending broadcast, and those that arrive before the agent's next own occurrence.
  [[gnu::noinline]] void queue_pending(Agent& self) {
    const PendingArrival* const first = &pending_.front();
    now_ = first->at;
    if (self.inbox.empty() && pending_.size() == 1)  // a compact queue takes a whole block of memory
      return wait(self, waiting(carried(state_.broadcasts[pending_.pop().broadcast])));
    if (self.inbox.empty() || self.inbox.back().kind != WaitingInput::Kind::broadcasts)
      wait(self, {.kind = WaitingInput::Kind::broadcasts, .of = std::uint64_t{0}});
    const Time until = next_own();
    std::size_t count = 1;
    while (count < pending_.size() && first[count].at < until) count++;
    waiting_.add(self.id, {first, count}, state_.broadcasts.made());
    self.inbox.back().of.number += count;
    pending_.drop(count);
  }

  void handle_own(Agent& self, const QueueEntry& entry) {
    const bool broadcasts = entry.what == Occurrence::wake && !self.inbox.empty() &&
                            self.inbox.front().kind == WaitingInput::Kind::broadcasts;
    if (!broadcasts) return handle(entry);
    if (self.busy_until <= now_) deliver_queued(self);  // otherwise a stop has moved the time at which it is free
  }

  /// Delivers broadcasts from the front of the inbox: at least one, and further ones up to the horizon. Requires that
  /// the agent has just become free.
  [[gnu::noinline]] void deliver_queued(Agent& self) {
    if (landed_ < found_.size()) land(self, left_[agents_.rank(self.id)], false);
    std::uint64_t queued = self.inbox.front().of.number;
    for (bool due = true; queued > 0; due = self.busy_until < horizon()) {
      if (const std::size_t counted = self.absorber ? count_queued(self, queued) : 0) {
        queued -= counted;
      } else if (due) {
        take_up_broadcast(self, waiting_.take(self.id, 1));
        queued--;
      } else {
        break;
      }
    }
    self.inbox.front().of.number = queued;
    if (queued > 0) self.inbox.front().since = waiting_.first_arrival(self.id);
    if (queued == 0) self.inbox.pop();
    if (!self.inbox.empty()) schedule({.time = self.busy_until, .agent = self.id, .what = Occurrence::wake});
  }

  // Broadcasts come in the order of time, which is none in memory: with thousands in flight each would be waited for.
  // First the broadcast is fetched, and when it is there the body that it points to.

  static constexpr std::size_t kFetchedAhead = 8;

  [[gnu::always_inline]] void fetch_ahead() const {  // GCC 12 drops a call that only prefetches
    constexpr std::ptrdiff_t kCacheLine = 64;
    if (pending_.size() <= kFetchedAhead) return;
    const PendingArrival* const first = &pending_.front();
    if (pending_.size() > 2 * kFetchedAhead) __builtin_prefetch(&state_.broadcasts[first[2 * kFetchedAhead].broadcast]);
    const auto* body = reinterpret_cast<const char*>(state_.broadcasts[first[kFetchedAhead].broadcast].body.get());
    __builtin_prefetch(body);
    __builtin_prefetch(body + kCacheLine);
  }

  // Vote batching. Both functions return how many votes the protocol has counted.

  std::size_t count_pending(Agent& self) {
    const std::span votes(&pending_.front(), pending_.size());
    const std::size_t counted = batch_.offer(self, votes, next_own(), counting_horizon());
    if (counted == 0) return 0;
    note_counted(self, votes.data(), counted);
    pending_.drop(counted);
    return counted;
  }

  std::size_t count_queued(Agent& self, std::size_t queued) {
    const Time until = counting_horizon();
    if (self.busy_until >= until) return 0;
    const std::span votes(peeked_.data(), std::min(queued, batch_.room(self, until)));
    waiting_.peek(self.id, votes);
    const std::size_t counted = batch_.offer(self, votes, kNever, until);
    if (counted == 0) return 0;
    note_counted(self, votes.data(), counted);
    waiting_.take(self.id, counted);
    return counted;
  }

  /// Records the delivery of the first votes of the batch.
  void note_counted(Agent& self, const PendingArrival* votes, std::size_t counted) {
    const Time* const begins = batch_.begins();
    if (simulation_.network.link_faults.any() && stream_.wants(EventKind::delivered)) {
      stream_.set_counts_votes(true);
      for (std::size_t i = 0; i < counted; i++) {
        const Broadcast& broadcast = state_.broadcasts[votes[i].broadcast];
        now_ = begins[i];
        note_delivered(self, carried(broadcast), broadcast.body);
      }
      stream_.set_counts_votes(false);
    } else {
      const Notice* const notices = state_.notices.data();
      const auto nth = [&](std::size_t i) {
        const Notice& notice = notices[votes[i].broadcast];
        return Delivery{begins[i], notice.from, notice.number, begins[i] - notice.departed};
      };
      if (stream_.wants(EventKind::delivered)) {
        stream_.keep_run(self.log, self.id, counted, nth,
                         [&](std::size_t i) { return state_.broadcasts[votes[i].broadcast].body->type; });
      }
      stream_.delivered(self.log, counted, nth, metrics_.latency);
      metrics_.messages_delivered += counted;
    }
    last_event_ = std::max(last_event_, begins[counted - 1]);
  }

  using Mechanics::carried;
  static Carried carried(const Broadcast& broadcast) {
    return {broadcast.id, broadcast.body};
  }

  using Mechanics::pass_downlink;
  Time pass_downlink(Agent& to, std::uint32_t slot) {
    const Broadcast& broadcast = state_.broadcasts[slot];
    return pass_downlink(to, carried(broadcast), broadcast.bytes, [&] { return Feed{state_.turns[slot]}; });
  }

  /// For what the link is still busy with when the window ends.
  void keep(Left& left, Time through, std::uint32_t slot) {
    if (!left.crossing) left.crossing = std::make_unique<Backlog>();
    left.crossing->add(through, slot, words_);
  }
  /// What comes through before this time comes next.
  void let_through(Left& left, Time before) {
    if (left.crossing)
      left.crossing->take(before, words_, [this](Time at, std::uint32_t slot) {
        pending_.push({at, slot, PendingArrival::Fate::comes_through});
      });
  }
  /// Sees to it that the agent runs again when its link lets the next one through.
  void leave(const Agent& self, Left& left) {
    if (left.empty()) return;
    const Time due = left.crossing->next();
    links_busy_until_ = std::max(links_busy_until_, left.crossing->last());
    if (!self.link.empty() || left.due == due) return;  // the agent's own link says when to go on
    left.due = due;
    schedule({.time = due, .agent = self.id, .what = Occurrence::ready});
  }

  /// What has not come through joins what the link is busy with: a message that is no broadcast is to follow.
  void put_on_link(Agent& to, Left& left) {
    const bool idle = to.link.empty();
    let_through(left, kNever);
    while (!pending_.empty()) {
      const PendingArrival next = pending_.pop();
      const Broadcast& broadcast = state_.broadcasts[next.broadcast];
      to.link.push({next.at, broadcast.id, broadcast.body});
    }
    if (idle) schedule_link(to);
  }

  /// Why a copy that arrives now is lost, where there are outages. `by_rule` is the decision of the link rules.
  std::optional<DropReason> lost_on_the_way(const Broadcast& broadcast, const Agent& to,
                                            std::optional<DropReason> by_rule) {
    const Agent& from = agent(broadcast.id.from);
    const Duration turn = serialisation(simulation_, from, broadcast.bytes, broadcast.first_leaves);
    const Time leaves = state_.leaves(broadcast, to.id, turn);
    Duration held_back{};
    if (simulation_.network.link_faults.judges_messages())
      held_back =
          simulation_.network.link_faults.judge(*broadcast.body, broadcast.id.envelope(to.id, leaves, leaves + turn))
              .delay;
    if (const auto off =
            loss(simulation_.topology, from, to, {broadcast.id.departed, leaves, leaves + turn, now_ - held_back}))
      return off;
    const Time first_bit = leaves + simulation_.topology.routes.latency(from.host, to.host) + held_back;
    return !by_rule && misses_beginning(simulation_.topology, to.host, first_bit, now_) ? DropReason::host_off
                                                                                        : by_rule;
  }

  void land_single(Agent& to, Left& left, const QueueEntry& entry) {
    // If broadcasts land one by one, the pending ones have not reached the link yet.
    if (!entry.local && !one_by_one_ && !(pending_.empty() && left.empty())) put_on_link(to, left);
    if (!is_single(entry)) return handle(entry);
    receive_single(to, entry);
  }
  void receive_single(Agent& to, const QueueEntry& entry) {
    const SingleMessage& message = messages_[entry.slot];
    const auto lost = entry.lost == 0 ? std::nullopt : std::optional(static_cast<DropReason>(entry.lost - 1));
    const auto feed = [&] { return messages_.feed(entry.slot); };
    receive(to, {CopyId::of(entry, message.departed), message.body}, message.bytes, feed, entry.local, lost);
    messages_.arrived(entry.slot);
  }

  // What Mechanics asks for.

  void schedule(const QueueEntry& entry) {
    happens_now(entry) ? own_.push(entry) : agenda_.add(window_to_come(entry.time), entry);
  }

  /// The same for an entry that may reach another agent of the running agent's host within this window.
  void schedule_at_any(const QueueEntry& entry) {
    entry.time < interleaved_until_&& entry.agent != running_ ? schedule_at_colocated(entry) : schedule(entry);
  }
  [[gnu::noinline]] void schedule_at_colocated(const QueueEntry& entry) {
    CONCLAVE_ASSERT(agent(entry.agent).host == agent(running_).host);
    shared_hosts_->add(entry);
  }

  void post(const QueueEntry& entry, Burst&& burst) {
    if (entry.agent != kNobody && agents_.contains(entry.agent))
      return schedule_at_any(bursts_.put(entry, std::move(burst)));
    posted.emplace_back(entry, std::move(burst));
  }

  void post(LinkParcel&& parcel) {
    if (agents_.contains(parcel.to)) return schedule_at_any(queues_->store(std::move(parcel)));
    parcels_for_others.push_back(std::move(parcel));
  }
  void post_to_links(LinkParcel&& parcel) { parcels_for_links.push_back(std::move(parcel)); }
  void post_to_links(const SenderStop& stop) { stops.push_back(stop); }
  void note_size(std::uint64_t bytes) { largest_message = std::max(largest_message, bytes); }
  static bool ends_transfer(const CopyId&, std::optional<DropReason>) { return false; }

  /// In this window, at the agent that runs.
  bool happens_now(const QueueEntry& entry) const {
    return entry.agent == running_ && entry.time < window_ends_;
  }

  /// Which window after this one a time belongs to. A window that is cut short leaves what it cuts off to the next.
  std::int64_t window_to_come(Time time) const {
    const Duration beyond = time - (begins_ + state_.lookahead);
    if (beyond < state_.lookahead) return agenda_.next();
    if (beyond < 2 * state_.lookahead) return agenda_.next() + 1;
    return state_.window_of(time);
  }

  [[gnu::always_inline]] void launch(Agent& from, const Departure& departure) {
    note_size(departure.bytes);
    if (!calm_ || !departure.to.is_one()) return launch_any(from, departure);
    CalmWire wire(simulation_, from, departure);  // most go so, and fastest as a part of the step
    dispatch(from, departure, departure.to.only(), wire, wire.next(departure.to.only()));
    note_launched(from, departure, wire);
  }

  [[gnu::noinline]] void launch_any(Agent& from, const Departure& departure) {
    // Overlay neighbours are scattered over the table, so their cache misses should overlap.
    if (departure.to.as_list() && simulation_.topology.destinations.size() > kCachedAgents)
      for (const AgentId id : *departure.to.as_list())
        __builtin_prefetch(&simulation_.topology.destinations[index(id)]);
    if (calm_ && departure.to.as_list()) return launch_singles<CalmWire>(from, departure);
    if (!simulation_.network.pair_orders.empty() && needs_pair_order(from, departure))
      return launch_singles<Wire>(from, departure);
    if (departure.to.is_one() || departure.to.as_list())
      return launch_singles<Wire>(from, departure);
    // Copies that take longer than any run would overflow a lane's arithmetic: each for itself they saturate.
    const Time begins = std::max(departure.id.departed, from.uplink_free);
    const Duration turn = serialisation(simulation_, from, departure.bytes, begins);
    const bool bearable = turn < kLongestDuration / static_cast<std::int64_t>(simulation_.agents.size()) &&
                          nanoseconds(from.uplink_free) < nanoseconds(kFarFuture) / 2;
    const Time ends = bearable ? begins + departure.to.count(from.id) * turn : kNever;
    const bool steady = bearable &&
                        simulation_.network.uplink_rate(simulation_.topology, from).is_steady(begins, ends) &&
                        !simulation_.network.logs_departure(simulation_.meters, departure.id.departed, ends) &&
                        ends < simulation_.topology.next_outage(from);
    steady ? launch_broadcast(from, departure, turn) : launch_singles<Wire>(from, departure);
  }

  /// True if the message might overtake an earlier one. The copies of the sender's broadcasts are then recorded.
  bool needs_pair_order(const Agent& from, const Departure& departure) {
    PairOrder& order = simulation_.network.pair_orders.of(from.id);
    if (!order.may_overtake(departure.bytes, std::max(departure.id.departed, from.uplink_free))) return false;

    for (const PairOrder::DeferredBroadcast& earlier : order.take_deferred()) {
      if (earlier.until <= departure.id.departed) continue;
      const Recipients to = Recipients::range(earlier.to);
      const Departure again{earlier.id, earlier.bytes, to, earlier.body};
      Wire wire(simulation_, from, again, earlier.first_leaves);
      to.each(from.id, [&](AgentId id, std::uint32_t) { wire.next(id); });
    }
    return true;
  }

  /// Tells the sender's PairOrder of a broadcast whose last copy has just been put on the link.
  [[gnu::noinline]] void defer_pair_order(const Agent& from, const Departure& departure, Time first_leaves,
                                          Duration turn) {
    const Duration longer = state_.extremes.slowest.of(departure.bytes) - turn;
    if (longer <= Duration::zero()) return;
    simulation_.network.pair_orders.of(from.id).defer({departure.id, departure.to.as_range(), departure.bytes,
                                                       first_leaves, departure.body, from.uplink_free + longer});
  }

  void launch_broadcast(Agent& from, const Departure& departure, Duration turn) {
    const AgentRange to = departure.to.as_range();
    const Time first_leaves = std::max(departure.id.departed, from.uplink_free);
    if (simulation_.network.link_faults.doubles()) launch_further_copies(from, departure);
    std::int64_t copies = departure.to.count(from.id);
    if (state_.colocation.most() > 1) copies -= send_to_mates(from, departure, to);
    if (first_leaves < simulation_.ending.stop_at())
      note_cut_off_copies(from, departure, turn, first_leaves + copies * turn);
    from.uplink_free = first_leaves + copies * turn;
    if (!simulation_.network.pair_orders.empty()) defer_pair_order(from, departure, first_leaves, turn);
    const Time waits_end = std::min(simulation_.topology.next_outage(from), simulation_.ending.stop_at());
    note_sending(
        from, departure, first_leaves, copies,
        WaitTotal::of_broadcast(copies, first_leaves - departure.id.departed, turn, waits_end - departure.id.departed));
    launched.push_back({departure.id, to, departure.bytes, first_leaves + departure.forwarding, departure.body});
  }

  /// Records the copies of a broadcast that are still arriving at `stop_at`. The last one has left at `left`.
  void note_cut_off_copies(const Agent& from, const Departure& departure, Duration turn, Time left) {
    const RouteExtremes& extremes = state_.extremes;
    const Duration arriving = std::max(turn, extremes.slowest.of(departure.bytes));
    const Duration latency =
        simulation_.topology.routes.access[from.host].up_latency + extremes.core_most + extremes.down_most;
    if (arriving <= ShortArrivals::kLimit || left + latency + arriving <= simulation_.ending.stop_at()) return;

    Wire wire(simulation_, from, departure);
    departure.to.each(from.id, [&](AgentId id, std::uint32_t) { wire.note_if_cut_off(id, wire.next(id)); });
  }

  /// Copies for agents of the same host go over the loopback, each for itself.
  std::int64_t send_to_mates(const Agent& from, const Departure& departure, const AgentRange& to) {
    std::int64_t mates = 0;
    Wire wire(simulation_, from, departure);
    for (const AgentId id : state_.colocation.among(to, from.host)) {
      if (id == from.id) continue;
      mates++;
      const Wire::Copy first = wire.next(id);
      dispatch(from, departure, id, wire, first);
      dispatch_further_copies(from, departure, id, wire, first);
    }
    return mates;
  }

  /// Copies of a broadcast that link rules add: what Arrivals cannot find.
  void launch_further_copies(const Agent& from, const Departure& departure) {
    Wire wire(simulation_, from, departure);
    departure.to.each(from.id, [&](AgentId id, std::uint32_t) {
      const Wire::Copy first = wire.next(id);
      if (simulation_.topology.destinations[index(id)].host != from.host)
        dispatch_further_copies(from, departure, id, wire, first);
    });
  }

  template <class AnyWire>
  void launch_singles(Agent& from, const Departure& departure) {
    AnyWire wire(simulation_, from, departure);
    const auto launch_to = [&](AgentId id) __attribute__((always_inline)) {
      const Wire::Copy first = wire.next(id);
      wire.note_wait_for_order(id, first);
      wire.note_if_unsent(first);
      dispatch(from, departure, id, wire, first);
      if (first.fate.copies > 0) dispatch_further_copies(from, departure, id, wire, first);
    };
    departure.to.is_one() ? launch_to(departure.to.only())  // mostly, and fastest as a part of this
                          : departure.to.each(from.id, [&](AgentId id, std::uint32_t) { launch_to(id); });
    note_launched(from, departure, wire);
  }
  template <class AnyWire>
  [[gnu::always_inline]] void note_launched(Agent& from, const Departure& departure, const AnyWire& wire) {
    const Time begins = std::max(departure.id.departed, from.uplink_free);
    from.uplink_free = wire.free_at();
    note_sending(from, departure, begins, wire.copies(), wire.waited());
  }

  template <class AnyWire>
  [[gnu::noinline]] void dispatch_further_copies(const Agent& from, const Departure& departure, AgentId to,
                                                 const AnyWire& wire, const Wire::Copy& first) {
    each_further_copy(first, [&](std::uint32_t copy, Time tail) {
      metrics.messages_duplicated++;
      dispatch(from, departure, to, wire, {tail, std::nullopt, {}}, copy);
    });
  }

  /// Sends one copy on its way, by itself. It is the wire's latest copy, or a duplicate of that.
  template <class AnyWire>
  [[gnu::always_inline]] void dispatch(const Agent& from, const Departure& departure, AgentId to, const AnyWire& wire,
                                       const Wire::Copy& way, std::uint32_t copy = 0) {
    if (!short_arrivals.admit(wire.arriving())) {
      expect_long_arrival(to, wire.arriving());
      if (copy == 0) wire.note_if_cut_off(to, way);
    }
    const auto arrival = [&](std::uint32_t slot) __attribute__((always_inline)) {
      const CopyId id = departure.id.with_copy(departure.id.copy + copy);  // a part has its rank there
      QueueEntry entry = id.entry(Occurrence::arrival, way.tail, to, slot);
      entry.local = simulation_.topology.destinations[index(to)].host == from.host;
      entry.lost = static_cast<std::uint8_t>(way.lost ? 1 + static_cast<int>(*way.lost) : 0);
      return entry;
    };
    if (!agents_.contains(to)) return hand_out(arrival(0), departure, wire.feed());
    const std::uint32_t slot = store(departure.body, departure.id.departed, departure.bytes, wire.feed());
    if (to == running_ || way.tail < interleaved_until_) [[unlikely]]
      return schedule_at_any(arrival(slot));  // that can be sooner than to anyone else
    QueueEntry& room = agenda_.room(window_to_come(way.tail), to);
    room = arrival(slot);
  }
  /// The same for an agent of another worker.
  [[gnu::noinline]] void hand_out(const QueueEntry& arrival, const Departure& departure, Feed feed) {
    auto& [arrivals, messages, feeds, long_arrivals] = outgoing_to(arrival.agent);
    if (messages.empty() || messages.back().body != departure.body ||
        messages.back().departed != departure.id.departed || feeds.back() != feed) {
      messages.push_back({departure.body, departure.id.departed, departure.bytes & SingleMessage::kBytesMost});
      feeds.push_back(feed);
    }
    arrivals.emplace_back(arrival).slot = static_cast<std::uint32_t>(messages.size() - 1);
    handed_out_++;
  }
  Singles& outgoing_to(AgentId to) {
    const std::size_t share = (simulation_.agents.size() + outgoing.size() - 1) / outgoing.size();
    return outgoing[index(to) / share];
  }

  [[gnu::noinline]] void expect_long_arrival(AgentId to, Duration arriving) {
    if (agents_.contains(to)) return agent(to).downlink.expect(arriving);
    outgoing_to(to).long_arrivals.emplace_back(to, arriving);
  }
  [[gnu::always_inline]] std::uint32_t store(const RecordPtr& body, Time departed, std::uint64_t bytes, Feed feed) {
    return simulation_.network.trickles ? messages_.add(body, departed, bytes, feed)
                                        : messages_.add(body, departed, bytes);
  }

  void control_work(Agent&, Time, const RecordPtr&) {}  // there is none
  static bool computes(const Agent&) {
    return false;
  }
  [[noreturn]] void begin_errand(Time, Errand&&) {
    throw std::logic_error(
        "a protocol that is not declared to use its host wants SimGrid: run it with `executor: exact`");
  }

  WindowState& state_;
  const bool calm_;
  const StepPrefetcher prefetcher_;
  const bool counts_ahead_;  ///< see counting_horizon()
  const AgentRange agents_;
  Agenda agenda_;
  SingleMessages messages_;
  std::vector<Left> left_;  ///< by rank in agents_
  Time links_busy_until_;
  std::optional<std::int64_t> due_;

  // The window, and at first the one before all others.
  Time begins_;
  Time window_ends_;
  Time ends_;  ///< The end of the running agent's slice, or of the window if it runs in one piece.
  std::size_t handed_out_ = 0;
  std::uint64_t inputs_before_ = 0;
  Page page_;                         ///< what its agents have to do of their own, or some of them
  AgentRange page_of_;                ///< those
  std::vector<std::uint64_t> order_;  ///< of the page, by agent
  bool is_sparse_ = false;            ///< see page_is_sparse()
  std::vector<std::uint64_t> scratch_order_;
  Arrivals arrivals_;

  std::unique_ptr<SharedHosts> shared_hosts_;  ///< It is null unless agents are interleaved.
  Time interleaved_until_{};                   ///< The end of the window if they are, and otherwise zero.
  bool defers_all_ = false;  ///< True if the window will be suspended, so that all agents need slices.

  Backlog::Words::Store words_;
  WaitingBroadcasts waiting_;

  // The agent that runs.
  AgentId running_ = kNobody;
  bool one_by_one_ = false;  ///< outages or syncs interrupt its inbox; known only while it runs with broadcasts
  EventQueue own_;           ///< what it has still to do of its own in the window
  Arrivals::Found found_;    ///< what arrives
  std::size_t landed_ = 0;   ///< of that
  PendingArrivalQueue
      pending_;  ///< what has landed, in the order in which the link lets it through: of earlier windows, too
  PendingArrivalQueue lost_;  ///< by link rules, in the order in which it would have arrived
  VoteBatch batch_;
  std::array<PendingArrival, VoteBatch::kOfferedMost> peeked_;  ///< of its queued broadcasts
};

}  // namespace conclave
