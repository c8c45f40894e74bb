// One agent as the engine holds it. All that a step of this agent touches is reachable from here and from nowhere else,
// so that agents can be run in any order between two instants at which they could have heard of each other.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "core/absorber.hpp"
#include "core/crypto.hpp"
#include "core/ids.hpp"
#include "core/protocol.hpp"
#include "core/random.hpp"
#include "core/time.hpp"
#include "simulator/engine/agents/timer_table.hpp"
#include "simulator/engine/copy_id.hpp"
#include "simulator/engine/network/downlink.hpp"
#include "simulator/engine/network/peer_queues.hpp"
#include "simulator/engine/network/wait_total.hpp"
#include "simulator/trace/event_stream.hpp"

namespace conclave {

/// First in, first out. A vector with a moving front: an idle agent allocates nothing.
template <class Item>
class Fifo {
 public:
  bool empty() const { return front_ == items_.size(); }
  std::size_t size() const { return items_.size() - front_; }
  std::size_t capacity() const { return items_.capacity(); }
  const Item& front() const { return items_[front_]; }
  Item& front() { return items_[front_]; }
  const Item& back() const { return items_.back(); }
  Item& back() { return items_.back(); }
  /// Counted from the front.
  const Item& operator[](std::size_t i) const { return items_[front_ + i]; }
  Item& operator[](std::size_t i) { return items_[front_ + i]; }
  [[gnu::always_inline]] void push(Item item) { items_.push_back(std::move(item)); }
  Item pop() {
    Item item = std::move(items_[front_]);
    drop(1);
    return item;
  }
  /// Takes out so many. Requires that there are as many.
  void drop(std::size_t count) {
    front_ += count;
    if (front_ == items_.size()) {
      clear();
    } else if (front_ >= kDeadMax && front_ * 2 >= items_.size()) {
      items_.erase(items_.begin(), items_.begin() + static_cast<std::ptrdiff_t>(front_));
      front_ = 0;
    }
  }
  void clear() {
    items_.clear();
    front_ = 0;
  }
  template <class Visit>
  void each(Visit&& visit) const {
    for (std::size_t i = front_; i < items_.size(); i++) visit(items_[i]);
  }

 private:
  /// Taken items that are kept before they are worth moving the rest.
  static constexpr std::size_t kDeadMax = 64;
  std::vector<Item> items_;
  std::size_t front_ = 0;
};

/// The same for what may wait by the thousand at many agents at a time: behind the first it stands in small pieces of
/// memory, for large ones would be outgrown and left behind again and again.
template <class Item>
class LongFifo {
 public:
  bool empty() const { return !items_; }
  const Item& front() const { return items_->first.front(); }
  Item& front() { return items_->first.front(); }
  Item& back() { return items_->rest ? items_->rest->back() : items_->first.back(); }
  void push(Item item) {
    if (!items_) take_memory();
    auto& [first, rest] = *items_;
    if (!rest && first.size() == kFirstMax) rest = std::make_unique<std::deque<Item>>();
    rest ? rest->push_back(std::move(item)) : first.push(std::move(item));
  }
  /// Who has nothing left keeps no memory: others can use it.
  Item pop() {
    Item item = items_->first.pop();
    if (items_->first.empty()) items_->rest ? fetch() : pass_memory_on();
    return item;
  }
  void clear() { items_.reset(); }
  template <class Visit>
  void each(Visit&& visit) const {
    if (!items_) return;
    items_->first.each(visit);
    if (items_->rest) std::for_each(items_->rest->begin(), items_->rest->end(), visit);
  }

 private:
  static constexpr std::size_t kFirstMax = 256;
  void fetch() {
    auto& [first, rest] = *items_;
    for (; !rest->empty() && first.size() < kFirstMax; rest->pop_front()) first.push(std::move(rest->front()));
    if (rest->empty()) rest.reset();
  }

  struct Items {
    Fifo<Item> first;
    std::unique_ptr<std::deque<Item>> rest;  ///< null if nothing else waits
  };
  /// Most queues hold an item or two for a moment, so an emptied queue leaves its memory to the next of this thread.
  static std::vector<std::unique_ptr<Items>>& spare() {
    thread_local std::vector<std::unique_ptr<Items>> all;
    return all;
  }
  void take_memory() {
    auto& all = spare();
    if (all.empty()) return void(items_ = std::make_unique<Items>());
    items_ = std::move(all.back());
    all.pop_back();
  }
  /// Requires that no item is left.
  void pass_memory_on() {
    constexpr std::size_t kSpareMax = 16, kCapacityMax = 8;
    auto& all = spare();
    all.size() < kSpareMax && items_->first.capacity() <= kCapacityMax ? all.push_back(std::move(items_)) : clear();
  }

  std::unique_ptr<Items> items_;  ///< null if nothing waits: agents are small, and more of them stay in the cache
};

/// A message on its receiver's access link.
struct OnLink {
  Time finished;  ///< when its last bit is through; ascending in the queue
  CopyId id;
  RecordPtr body;
};

/// An input that has reached its agent but has not been taken up.
struct WaitingInput {
  /// `broadcasts` stands for `of.number` messages that the windowed executor stores (windowed/waiting_broadcasts.hpp).
  enum class Kind : std::uint8_t { message, timer, request, worked, broadcasts };
  struct DueTimer {
    Time deadline;
    TimerKey key;
  };
  struct EndedWork {
    WorkKey key;
    Time began;
  };
  /// One member for each kind. Busy agents have millions of inputs waiting, so these share their memory.
  union Detail {
    Detail() : id() {}
    Detail(const CopyId& message) : id(message) {}
    Detail(const DueTimer& due) : timer(due) {}
    Detail(std::uint64_t request) : number(request) {}
    Detail(const EndedWork& finished) : work(finished) {}
    CopyId id;
    DueTimer timer;
    std::uint64_t number;
    EndedWork work;
  };

  Kind kind{};
  bool completed = false;     ///< of worked
  bool awaited = false;       ///< of a message: its sender's TCP waits until it is read
  bool is_transfer = false;   ///< Whether the work that has ended is a transfer, and no computation.
  std::uint32_t payload = 0;  ///< of a request
  Detail of;
  Time since;      ///< when it began to wait
  RecordPtr body;  ///< of a message
};

/// Of a link or a processor.
struct Use {
  Duration busy{};
  Duration waited{};  ///< by all that had to wait for it, together
};

struct AgentProcess;

struct Agent {
  AgentId id{};
  std::uint32_t host = 0;
  std::uint32_t group = 0;  ///< index into the scenario's groups
  bool started = false;
  bool running = false;           ///< its host is on and it has started
  std::uint8_t disk_layer = 0;    ///< its depth; 0 without a disk, or if inputs take no time (mechanics_disk.hpp)
  std::uint8_t executor_layer = 0;  ///< its depth; 0 without `execution`
  bool always_queues = false;  ///< True if shared queues, priorities or a crash can affect its messages.
  bool sends_through_queues = false;  ///< True if that holds, or if messages wait for its link.
  bool receives_bodies = false;       ///< True while its link has bodies, or packets behind them.
  bool handles_bytes = false;         ///< True if its group has a `handling_per_mb`.
  std::uint32_t outage = 0;       ///< index of its host's next outage
  std::uint32_t incarnation = 0;  ///< how often a stop has ended its process
  AgentRange peers;
  Duration handling{};

  std::unique_ptr<Protocol> protocol;
  std::shared_ptr<AgentProcess> process;  ///< null if only outages can stop it
  /// The protocol, if it takes votes in batches. A VerifyingAbsorber if verifying a signature takes time.
  Absorber* absorber = nullptr;
  Random random;
  Crypto crypto;
  EventLog log;

  Time uplink_free;            ///< when its own link has sent all that has reserved it
  Time held_until;             ///< an estimate of when its flows and its messages in queues will have left
  Downlink downlink;           ///< and when it has been busy with what came
  Time postponed_until;        ///< when the last bits of its postponed copies will have arrived
  Time busy_until;             ///< when it can take up the next input
  std::uint64_t messages = 0;  ///< sent so far: the number of the next one
  Use sending;                 ///< of its access link; a broadcast has the mean wait of its copies
  WaitTotal copies_waited;  ///< the time that all its copies have waited for that link, or for a slower one behind it
  Use receiving;            ///< and inwards
  std::uint64_t copies_accepted = 0;  ///< the copies whose waits are in `receiving`, whether or not they were delivered
  Use stepping;                       ///< of itself
  std::uint64_t computed = 0;         ///< operations that SimGrid has done for it
  Duration handled_ahead{};           ///< the part of the handling of its first waiting input that it has spent
  std::uint64_t wanted = 0;           ///< requests that it has taken from an unpaced workload
  /// Null until it first asks.
  std::unique_ptr<PeerQueues> queued;
  TimerTable timers;
  LongFifo<OnLink> link;         ///< what is coming through its access link
  LongFifo<WaitingInput> inbox;  ///< what waits until it is free

  /// True if a disk or an executor works beside its processor, so that their timers overtake its inbox.
  bool has_devices() const { return disk_layer != 0 || executor_layer != 0; }

  /// When its send buffer will be empty.
  Time sent_until() const { return std::max(uplink_free, held_until); }

  /// Discards what its uplink has queued beyond this time, and takes that back from the link's busy time.
  void empty_uplink(Time at) {
    sending.busy -= std::clamp(uplink_free - at, Duration::zero(), sending.busy);
    for (Time* until : {&uplink_free, &held_until}) *until = std::min(*until, at);
  }
  /// Does the same for its downlink, whose waits were counted only up to `stop_at`.
  void empty_downlink(Time at, Time stop_at) {
    if (downlink.free_at() <= at) return;
    receiving.busy -= std::min(downlink.free_at() - at, receiving.busy);
    link.each([&](const OnLink& copy) {
      receiving.waited -= std::min(std::min(copy.finished, stop_at) - at, receiving.waited);
    });
    downlink.restart(at);
  }
};

}  // namespace conclave
