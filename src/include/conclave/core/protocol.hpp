// The contract of a protocol: one input in, effects out. It never blocks, reads a clock, draws ambient randomness or
// does I/O, so the same source runs under the timed engine and under the scripted lab of the tests.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "core/crypto.hpp"
#include "core/digest.hpp"
#include "core/ids.hpp"
#include "core/outbox.hpp"
#include "core/random.hpp"
#include "core/record.hpp"
#include "core/roster.hpp"
#include "core/time.hpp"

namespace conclave {

class BodyView;
class DiskView;
class ClockView;
class StreamInterceptor;

/// The first input of every agent.
struct Start {};
/// A message has arrived. `from` is stamped by the network and cannot be forged; what the body claims can be.
struct Message {
  AgentId from;
  const RecordPtr& body;  ///< borrowed: copy the pointer to hold on to the record
};
struct TimerFired {
  TimerKey key;
};
/// The workload asks for something: the `number`-th request of this agent, counted from 1.
struct Request {
  std::uint64_t number;
  std::uint32_t payload_bytes;
  /// Of a message that the operation is about, if there is one: whoever has executed it stands behind that message.
  std::optional<Digest> subject{};
};
/// A computation or a transfer has ended; not `completed` when its host or link failed underneath.
struct WorkFinished {
  WorkKey key;
  bool completed;
};
/// The agent's host is back. Timers and messages in flight are gone; the protocol's state is what it had.
struct Restarted {};

/// In the order in which inputs of the same instant are handled.
using Input = std::variant<Start, Restarted, Message, TimerFired, Request, WorkFinished>;

/// The send buffers of an agent's TCP connections, as its earlier steps have left them.
class ConnectionsView {
 public:
  /// Bytes that wait for the congestion window, the receiver's window, room in the send buffer, or retransmission.
  virtual std::uint64_t unsent_bytes(AgentId peer) const = 0;
  /// An estimate of how long they will wait; zero if there are none.
  virtual Duration window_wait(AgentId peer) const = 0;
  /// Bytes that were written after the last acknowledged one, whether they have been sent or not.
  virtual std::uint64_t unacknowledged_bytes(AgentId peer) const = 0;
  /// The share of the agent's recent segments that TCP has repaired after a random loss, beyond the network's
  /// permanent loss.
  virtual double excess_loss() const { return 0; }

 protected:
  ConnectionsView() = default;
  ~ConnectionsView() = default;
};

/// An agent's messages that wait for its link, as its earlier steps have left them.
class LinkQueueView {
 public:
  virtual std::uint64_t queued_bytes(AgentId peer) const = 0;
  /// The link's present rate in bits per second while a `bandwidth` fault holds it below its usual rate, or else 0.
  virtual std::uint64_t reduced_rate() const { return 0; }

 protected:
  LinkQueueView() = default;
  ~LinkQueueView() = default;
};

/// All that an agent may know of the world during one step; borrowed.
struct View {
  AgentId self;
  Time now;              ///< when the agent takes up this input
  AgentRange peers;      ///< its group, itself included
  const Roster& roster;  ///< the groups by name
  Random& random;        ///< this agent's own stream
  Crypto& crypto;        ///< signs as `self` and as nobody else
  /// When the messages of earlier steps will have left this agent's link; in the past if they have. It is an estimate
  /// for messages that travel as flows, and it leaves out transfers.
  Time sent_until{};
  const DiskView* disk = nullptr;    ///< null if the agent has no disk; see core/disk.hpp
  const ClockView* clock = nullptr;  ///< null if the agent's clock is perfect; see core/clock.hpp
  /// Null unless the scenario has `network.transport: tcp`.
  const ConnectionsView* connections = nullptr;
  const LinkQueueView* link_queue = nullptr;  ///< null if messages leave at once, as in the lab
  const BodyView* body = nullptr;             ///< null if the agent has no position; see core/movement.hpp
  /// The innermost behaviour that sees whole messages before they are written to a stream; null if there is none.
  StreamInterceptor* stream_interceptor = nullptr;

  /// The content of the send buffer, as the time that the link needs for it.
  Duration backlog() const { return sent_until > now ? sent_until - now : Duration::zero(); }
  bool has_connections() const { return connections != nullptr; }
  /// The same for the messages to one peer, which under TCP also wait for their connection.
  Duration backlog_to(AgentId peer) const {
    return connections ? backlog() + connections->window_wait(peer) : backlog();
  }
  std::uint64_t unsent_bytes(AgentId peer) const { return connections ? connections->unsent_bytes(peer) : 0; }
  std::uint64_t unacknowledged_bytes(AgentId peer) const {
    return connections ? connections->unacknowledged_bytes(peer) : 0;
  }
  /// The bytes of earlier steps' messages that the transport still holds for this peer, without network headers. It
  /// holds a message until its last bit has left the agent's link, and under TCP until it is acknowledged. Without TCP,
  /// the messages that wait when the agent first asks count for every peer, so ask at Start for exact answers.
  std::uint64_t queued_bytes(AgentId peer) const {
    if (connections) return connections->unacknowledged_bytes(peer);
    return link_queue ? link_queue->queued_bytes(peer) : 0;
  }
};

class Protocol {
 public:
  Protocol() = default;
  virtual ~Protocol() = default;

  /// Handles one input completely: appends effects to `out` in the order in which they should happen.
  virtual void step(const View& view, const Input& input, Outbox& out) = 0;

 protected:
  // An agent's state is copyable, so that an explorer can branch and a twin can be made.
  Protocol(const Protocol&) = default;
  Protocol& operator=(const Protocol&) = default;
};

/// Calls the matching case of an input; inputs without a case are ignored.
template <class... Cases>
void match(const Input& input, Cases&&... cases) {
  std::visit(Overload{std::forward<Cases>(cases)..., [](const auto&) {}}, input);
}

}  // namespace conclave
