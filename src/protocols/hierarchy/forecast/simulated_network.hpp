// The clock, the links and the processors of a TreeSimulation. Members are named by their index in the organisation.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "core/time.hpp"
#include "protocols/hierarchy/forecast/forecast_parts.hpp"
#include "protocols/hierarchy/root/detail/member_network.hpp"

namespace conclave {

/// Messages queue at both links, and do not wait for transfers. A transfer gets an equal share of its sender's link, of
/// its receiver's and of a slower link between them, and ends when it has passed all. Each input then queues at the
/// receiver's processor.
class SimulatedNetwork {
 public:
  using Action = std::function<void()>;

  /// Borrows `network`. `assumed` is the bandwidth of a link that is not declared.
  SimulatedNetwork(const MemberNetwork& network, Bandwidth assumed, Duration handling_per_mb = {})
      : network_(network), assumed_(assumed), handling_per_mb_(handling_per_mb) {}

  /// Adds the next member, which needs `input_time` for each input, and `message_time` for each message in it.
  void add_member(AgentId agent, const Machine& machine, Duration input_time, Duration message_time);
  Bandwidth upload(std::uint32_t member) const { return hosts_[members_[member].host].link.upload; }

  Time now() const { return now_; }
  /// Actions of the same time keep their order. Requires a time that has not passed.
  void at(Time time, Action action);
  /// Sends a message with so many bytes of data, and calls `handle` when the receiver has processed it.
  void send(std::uint32_t from, std::uint32_t to, std::uint64_t bytes, Action handle);
  /// The same for a message that travels in a bundle. It waits for the bundle's input, but adds none of its own.
  void send_bundled(std::uint32_t from, std::uint32_t to, std::uint64_t bytes, Action handle);
  /// Performs all actions, including those that they add.
  void run();

 private:
  struct Host {
    MemberNetwork::Link link;
    /// When the queued messages have passed each direction of the link.
    Time upload_free{};
    Time download_free{};
    SharedLink uploads{};
    SharedLink downloads{};
  };
  struct Member {
    AgentId agent;
    Machine machine;
    std::uint32_t host;
    Duration input_time;
    Duration message_time;
    Time processor_free{};
  };
  struct Transfer {
    Action arrive;
    /// A transfer waits for its two links, and for the limit between them.
    std::uint32_t open_parts = 3;
  };

  void begin_transfer(std::uint32_t from, std::uint32_t to, std::uint64_t bytes, Bandwidth limit, Action arrive);
  void watch(SharedLink& link);
  void end_part(std::uint32_t transfer);
  /// Calls `arrive` when the message has passed the receiver's link.
  void carry(std::uint32_t from, std::uint32_t to, std::uint64_t bytes, Action arrive);
  /// The time that a member needs for a message with so many bytes of data, without that for its input.
  Duration time_of_message(std::uint32_t member, std::uint64_t bytes) const;
  /// Occupies the member's processor for this time as soon as it is free, and returns the end.
  Time occupy(std::uint32_t member, Duration time);

  const MemberNetwork& network_;
  const Bandwidth assumed_;
  const Duration handling_per_mb_;
  std::vector<Member> members_;
  std::vector<Host> hosts_;
  /// The index in `hosts_` of each machine that members share.
  std::map<std::uint32_t, std::uint32_t> shared_hosts_;
  /// The slower link from one site to another. All uplinks of a site's racks count as one link.
  std::map<std::pair<std::uint32_t, std::uint32_t>, SharedLink> cores_;
  std::map<std::uint32_t, Transfer> transfers_;
  std::uint32_t last_transfer_ = 0;
  std::multimap<Time, Action> actions_;
  Time now_{};
};

}  // namespace conclave
