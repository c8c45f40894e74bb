// SWIM's options, and the timers and limits that follow from them and from the size of the group. The defaults are
// those of memberlist's LAN configuration. Logarithms are computed with integers, so they are the same on every
// machine.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "core/estimate.hpp"
#include "core/params.hpp"
#include "core/roster.hpp"
#include "core/setting_scope.hpp"
#include "words/membership/messages.hpp"

namespace conclave {

enum class SwimProfile : std::uint8_t { automatic, lan, wan, paper };

template <>
struct Choices<SwimProfile> {
  static constexpr std::pair<SwimProfile, std::string_view> kNames[] = {{SwimProfile::automatic, "automatic"},
                                                                        {SwimProfile::lan, "lan"},
                                                                        {SwimProfile::wan, "wan"},
                                                                        {SwimProfile::paper, "paper"}};
};

struct SwimOptions {
  SwimProfile profile = SwimProfile::automatic;
  Duration probe_interval = std::chrono::seconds(1);
  Duration probe_timeout = std::chrono::milliseconds(500);
  std::uint32_t indirect_probes = 3;
  bool fallback_ping = true;
  bool stagger = true;
  std::uint32_t suspicion_multiplier = 4;
  std::optional<Duration> suspicion_timeout;
  std::uint32_t suspicion_max_multiplier = 6;
  std::uint32_t health_max_multiplier = 8;
  std::uint32_t retransmit_multiplier = 4;
  std::optional<std::uint32_t> transmissions;
  std::uint32_t gossip_fanout = 3;
  Duration gossip_interval = std::chrono::milliseconds(200);
  Duration gossip_to_dead = std::chrono::seconds(30);
  Duration exchange_interval = std::chrono::seconds(30);
  Duration reconnect_interval = std::chrono::seconds(30);
  ByteCount packet_size{1400};
  ByteCount entry_size{64};
  static const ParamTable& params();

  // In all of these, `n` is the number of members that the agent knows, itself included.

  /// The number of confirmations that bring a suspicion down to its shortest timeout.
  std::uint32_t confirmations_expected(std::uint32_t n) const;
  Duration suspicion_lasts(std::uint32_t n, std::uint32_t confirmations) const;
  /// How often a member sends each update.
  std::uint32_t transmission_limit(std::uint32_t n) const;
  /// `exchange_interval`, which grows by its own length with each doubling of n beyond 32.
  Duration scaled_exchange_interval(std::uint32_t n) const;
  /// The size of a packet with one update.
  std::uint64_t smallest_packet_bytes() const;
  /// The result is at least 1.
  std::uint32_t updates_per_packet() const;
};

/// The profile `paper` turns gossip rounds off, unless `gossip_fanout` is set.
inline bool has_gossip_rounds(const SettingScope& scope) {
  return scope.holds("gossip_fanout exceeds 0") &&
         (scope.is_written("gossip_fanout") || !scope.holds("profile is paper"));
}

/// The table of SwimOptions, for options that derive from them.
template <class Options>
Params<Options> swim_params() {
  constexpr Duration kShortest = std::chrono::microseconds(1);
  return Params<Options>()
      .add("profile", &Options::profile,
           "source of the options that are not set: memberlist's LAN or WAN configuration, or the SWIM paper; "
           "`automatic` takes `lan` if the platform is fast enough, and otherwise `wan` with timers that fit")
      .derived()
      .add("probe_interval", &Options::probe_interval, "the protocol period, in which a member probes one other",
           {.least = 2 * kShortest})
      .derived()
      .may_differ()
      .add("probe_timeout", &Options::probe_timeout, "wait for a direct ack before probing indirectly",
           {.least = kShortest})
      .derived()
      .may_differ()
      .add("indirect_probes", &Options::indirect_probes, "members that are asked to ping the target")
      .derived()
      .add("fallback_ping", &Options::fallback_ping, "ping the target once more, beside the indirect probes")
      .derived()
      .add("stagger", &Options::stagger, "begin each member's periods at a random phase")
      .add("suspicion_multiplier", &Options::suspicion_multiplier,
           "the shortest suspicion lasts this many periods times max(1, log10 n)", {.least = 1, .most = 1000})
      .derived()
      .only_if("suspicion_timeout is not given or suspicion_max_multiplier exceeds 1")
      .add("suspicion_timeout", &Options::suspicion_timeout, "the shortest suspicion, in place of that formula")
      .derived()
      .add("suspicion_max_multiplier", &Options::suspicion_max_multiplier,
           "an unconfirmed suspicion lasts this many times longer; 1 turns confirmations off",
           {.least = 1, .most = 1000})
      .derived()
      .add("health_max_multiplier", &Options::health_max_multiplier,
           "a member in poor local health waits up to this many periods for an ack; 1 turns this and nacks off",
           {.least = 1, .most = 1000})
      .derived()
      .add("retransmit_multiplier", &Options::retransmit_multiplier,
           "a member sends each update this many times ceil(log10(n + 1))", {.least = 1, .most = 1000})
      .only_if("transmissions is not given")
      .add("transmissions", &Options::transmissions, "how often a member sends each update, in place of that formula")
      .derived()
      .add("gossip_fanout", &Options::gossip_fanout, "receivers of each gossip round; 0 turns gossip rounds off")
      .derived()
      .add("gossip_interval", &Options::gossip_interval, "time between gossip rounds", {.least = kShortest})
      .derived()
      .only_if("there are gossip rounds", has_gossip_rounds)
      .add("gossip_to_dead", &Options::gossip_to_dead, "how long a dead member still receives gossip")
      .derived()
      .only_if("there are gossip rounds", has_gossip_rounds)
      .add("exchange_interval", &Options::exchange_interval,
           "time between full exchanges (push/pull), scaled up beyond 32 members; 0s turns them off")
      .derived()
      .add("reconnect_interval", &Options::reconnect_interval,
           "time between attempts at a full exchange with a dead member; 0s turns them off")
      .derived()
      .add("packet_size", &Options::packet_size, "limits the updates in one message, except in a full exchange",
           {.least = ByteCount{64}, .most = ByteCount{65'536}})
      .add("entry_size", &Options::entry_size, "size on the wire of one update, or of one member in a full exchange",
           {.least = ByteCount{MemberUpdate::kEncodedBytes}, .most = ByteCount{1024}});
}

/// The options of the group's `swim` or `swim_layer`, with the longest timers of any member; nothing if it has neither.
std::optional<SwimOptions> swim_options_of(const NetworkEstimate& estimate, const Group& group);

/// log2(n) in units of 2^-32, rounded down. Requires n >= 1.
std::uint64_t fixed_log2(std::uint32_t n);

}  // namespace conclave
