// An estimate of the fault-free deployment: delays, bandwidths, processing costs and workload. It holds the facts that
// an operator knows when choosing timeouts. No time depends on the seed, `faults`, `outages` or `swarm`. Of all faults,
// it knows only the permanent ones: link faults that hold from the start and never end.
//
//   const PathEstimate peers = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
//   const Duration round = peers.broadcast({.bytes = 1000, .signatures = 1}) + peers.fan_in({.bytes = 100});
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/estimates/ideal_network.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"
#include "core/units.hpp"
#include "core/value.hpp"

namespace conclave {

class OfferedLoad;
class Roster;
struct BulkEstimate;
struct ClockBounds;
struct Group;
struct OfferSchedule;

/// Costs and workload of a set of agents. Each cost is that of the slowest agent in the set.
struct AgentsEstimate {
  std::uint32_t count = 0;
  Bandwidth bandwidth{0};  ///< the bandwidth of an agent's access link, under permanent limits; 0 means unlimited
  ComputeSpeed speed{0};   ///< the speed of one core of an agent's host; 0 means unknown
  Duration handling{};     ///< the time for handling one input
  Duration sign{};
  Duration verify{};
  std::uint64_t payload_bytes = 0;  ///< the largest payload in the agents' workloads
  std::uint64_t requests = 0;       ///< the number of requests in the workloads of all these agents together
  Duration every{};                 ///< the shortest time between two requests of one agent; 0 without a workload
  Duration sync{};                  ///< the time that most syncs of the agents' disks stay below; 0 without a disk
  Bandwidth download{0};            ///< the bandwidth of an access link towards the agent; 0 if it equals `bandwidth`
  std::uint32_t host_cores = 0;     ///< the largest number of cores of one of the agents' hosts; 0 means unknown
  std::uint32_t own_cores = 0;      ///< the largest number of cores per agent on one of the agents' hosts, rounded down
  Duration handling_per_mb{};       ///< the further time for handling each MB of an input

  /// The time that an access link needs for this many bytes.
  Duration transmission(std::uint64_t bytes) const;
  /// The time for handling one input of this size, without its signatures.
  Duration handling_of(std::uint64_t bytes) const;
  /// The rate at which an agent handles the bytes of large inputs. 0 means unlimited.
  Bandwidth handling_rate() const;
};

/// The size and the cryptographic cost of one message.
struct MessageEstimate {
  std::uint64_t bytes = 0;  ///< the size without the network's header, which the estimate adds
  /// The number of signatures that each receiver verifies. If there are any, the sender signs once.
  std::uint64_t signatures = 0;
};

/// The network between two sets of agents. Times are for the worst pair and for links that carry only this
/// exchange, from the start of the sender's step to the end of the receiver's step. They saturate at kLongestDuration.
struct PathEstimate {
  AgentsEstimate senders;
  AgentsEstimate receivers;
  Duration worst{};    ///< the largest one-way latency, in either direction
  Duration typical{};  ///< the mean one-way latency
  /// The bandwidth of the slowest link on any route, access links included. 0 means unlimited.
  Bandwidth bandwidth{0};
  std::uint64_t header_bytes = 0;
  /// TCP's initial window in segments; 0 without TCP. With it, all times include slow start on a cold connection.
  std::uint64_t initial_window = 0;
  /// The time for which the layers of a stack can hold a message if nothing is lost. All times below include it once.
  Duration hold{};
  /// The time for which those layers can hold a message behind a lost one, or for a silent agent. Only a timer that
  /// takes silence for a failure should add it.
  Duration stall{};
  /// The share of TCP's segments that links lose at random; 0 without TCP. It includes permanent faults, because it
  /// limits the rate of a connection. No time below includes it.
  struct SegmentLoss {
    double lasting = 0;  ///< the share that is lost during the whole run
    double peak = 0;     ///< equals `lasting`
  } segment_loss{};
  /// The share of `bandwidth` that permanent faults leave. It is 1, because `bandwidth` includes their limits.
  struct BandwidthShare {
    double lasting = 1;
    double lowest = 1;
  } bandwidth_share{};

  /// The rates that cards and core links allow where several agents share them. Each is that of one agent whose
  /// messages are spread evenly over the other side. 0 means unlimited.
  struct SharedRates {
    Bandwidth broadcast{0};      ///< the rate of a sender while no other one sends
    Bandwidth fan_in{0};         ///< the rate of a receiver while no other one receives
    Bandwidth each_sender{0};    ///< the rate of a sender while all send
    Bandwidth each_receiver{0};  ///< the rate of a receiver while all receive
  };
  SharedRates shared{};
  SharedRates shared_back{};  ///< from the receivers to the senders

  /// The bytes that the socket buffers let one TCP connection keep in flight; 0 without TCP.
  std::uint64_t window_bytes = 0;
  /// The rate of one TCP connection, which carries `window_bytes` in each round trip. 0 means unlimited. It limits the
  /// times of messages, but not those of sending() and receiving(), because the link stays free for other connections.
  Bandwidth connection{0};

  /// The time of one message from one sender to one receiver.
  Duration message(MessageEstimate sent = {}) const;
  /// The time of a message and its reply.
  Duration round_trip(MessageEstimate request = {}, MessageEstimate reply = {}) const;
  /// The time until the last of one sender's `copies` is processed. By default, there is one copy per receiver.
  Duration broadcast(MessageEstimate sent = {}, std::optional<std::uint64_t> copies = {}) const;
  /// The time until one receiver has processed `messages` that were sent at once. By default, each sender sends one.
  Duration fan_in(MessageEstimate sent = {}, std::optional<std::uint64_t> messages = {}) const;
  /// The time until every receiver has processed all messages, if every sender broadcasts at the same time.
  Duration all_to_all(MessageEstimate sent = {}) const;
  /// The time that TCP adds to a message if it loses one segment: a retransmission timeout. 0 without TCP.
  Duration repair() const;
  /// Returns this path with senders and receivers exchanged.
  PathEstimate reversed() const;
  /// Returns this path for exchanges that all agents perform at the same time, as in gossip. Each agent then has only
  /// its share of the links. If no agents share a link, all times stay the same.
  PathEstimate all_at_once() const;

  /// The rate at which a large message reaches one receiver and is then handled there. 0 means unlimited.
  Bandwidth pair_bandwidth() const;
  /// The time for which the busiest link is occupied while one sender sends this many bytes to the receivers.
  Duration sending(std::uint64_t bytes) const;
  /// The time for which the busiest link is occupied while one receiver gets this many bytes from the senders.
  Duration receiving(std::uint64_t bytes) const;
};

/// This class itself describes an ideal network, in which nothing takes time. The engine supplies the real estimate.
/// A range of agents stands for all groups that it overlaps, but `count` is that of the range.
/// All functions are thread-safe and cheap enough to call in the constructor of every agent.
class NetworkEstimate {
 public:
  NetworkEstimate() = default;
  NetworkEstimate(const NetworkEstimate&) = delete;
  NetworkEstimate& operator=(const NetworkEstimate&) = delete;
  virtual ~NetworkEstimate() = default;

  virtual AgentsEstimate of(AgentRange agents) const;
  virtual PathEstimate between(AgentRange senders, AgentRange receivers) const;
  /// The one-way latency between two agents, without relays; kLongestDuration if there is no route.
  virtual Duration latency(AgentId from, AgentId to) const;
  /// The options, defaults included, of a protocol or layer in a group's stack; nullptr if it is not there. While
  /// options are being derived, these are the values before derivation. Afterwards they are the final values.
  virtual const Value* options(std::string_view group, std::string_view component) const;

  /// The workload of an agent (core/offers.hpp), and of its group. The second is null if the group has no requests.
  virtual OfferSchedule offers(AgentId id) const;
  virtual const OfferedLoad* load(AgentId id) const;

  /// Returns the bounds that the agent's group declares under `clock` (core/clock_tolerance.hpp).
  virtual ClockBounds clock_bounds(AgentId id) const;
  /// True if no group declares a `clock`. For observers, but not for agents, a clock fault makes it false too.
  virtual bool perfect_clocks() const { return true; }

  /// The estimate for messages that no layer relays (core/estimates/relay_estimate.hpp).
  virtual const NetworkEstimate& direct() const { return *this; }
  /// The estimate without `hold` and `stall`, for the layers that hold messages and those outside them.
  virtual const NetworkEstimate& unheld() const { return *this; }
  /// Returns the estimate for large broadcasts if a layer of the group relays only those, and otherwise nothing.
  virtual std::optional<BulkEstimate> bulk(const Group& group) const;

  /// Returns this group, and at least the groups in whose stack an option is set to its name, in the order of the
  /// roster. It saves each of many shards a search of all groups.
  virtual std::vector<const Group*> groups_naming(const Roster& roster, const Group& group) const;
};

/// The lower of two bandwidths, for which 0 means unlimited.
Bandwidth narrower(Bandwidth a, Bandwidth b);

/// The time for this many bytes if 1 MB takes `per_mb`. It is rounded up, and saturates at kLongestDuration.
Duration time_for_bytes(Duration per_mb, std::uint64_t bytes);

/// `duration` times `count`, saturating at kLongestDuration.
Duration repeated(Duration duration, std::uint64_t count);

}  // namespace conclave
