// Validates SWIM's options, and fills in those that the user did not set from a profile that fits the platform.

#include <fmt/format.h>

#include <algorithm>

#include "core/derivation.hpp"
#include "protocols/membership/swim.hpp"

namespace conclave {

namespace {

constexpr std::uint32_t kTransmissionsMax = 10'000;

/// What the platform demands of the timers.
struct SwimDemands {
  Duration round_trip;  ///< The round trip of two full packets.
  Duration packet;      ///< The time of one packet on the sender's link.
  Duration list;        ///< The time of a full list on the sender's link, where it delays pings and acks.

  /// An indirect probe takes two round trips after the timeout. A probe must also outlast a full list on each link.
  Duration period(Duration timeout) const { return std::max(timeout + 2 * round_trip, round_trip + 2 * list); }
  /// Gossip rounds may take half of the link.
  Duration gossip_interval(std::uint32_t fanout) const { return repeated(packet, 2 * std::uint64_t{fanout}); }
  bool met_by(const SwimOptions& options) const {
    return options.probe_timeout >= round_trip && options.probe_interval >= period(options.probe_timeout) &&
           options.gossip_interval >= gossip_interval(options.gossip_fanout);
  }
};

SwimDemands swim_demands(const SwimOptions& options, const Deployment& deployment) {
  const AgentRange group = deployment.group.agents;
  const PathEstimate path = deployment.estimate.between(group, group).all_at_once();
  const std::uint64_t list_bytes = group.count * options.entry_size.bytes;
  const MessageEstimate packet{.bytes = std::min(options.packet_size.bytes, list_bytes)};
  return {path.round_trip(packet, packet), path.senders.transmission(packet.bytes + path.header_bytes),
          path.message({.bytes = list_bytes}) - path.message()};
}

SwimOptions wan_profile() {
  SwimOptions profile;
  profile.probe_interval = std::chrono::seconds(5);
  profile.probe_timeout = std::chrono::seconds(3);
  profile.suspicion_multiplier = 6;
  profile.gossip_fanout = 4;
  profile.gossip_interval = std::chrono::milliseconds(500);
  profile.gossip_to_dead = std::chrono::seconds(60);
  profile.exchange_interval = std::chrono::seconds(60);
  return profile;
}

/// The paper's 3 ceil(log(n + 1)), with the natural logarithm.
std::uint32_t paper_rounds(std::uint32_t n) {
  constexpr std::uint64_t kLog2OfE = 6'196'328'019;  // The unit is 2^-32.
  return 3 * static_cast<std::uint32_t>(fixed_log2(n + 1) / kLog2OfE + 1);
}

SwimOptions paper_profile(std::uint32_t n) {
  SwimOptions profile;
  profile.probe_interval = std::chrono::seconds(2);
  profile.indirect_probes = 1;
  profile.fallback_ping = false;
  profile.suspicion_max_multiplier = 1;
  profile.health_max_multiplier = 1;
  profile.transmissions = paper_rounds(n);
  profile.gossip_fanout = 0;
  profile.gossip_to_dead = profile.exchange_interval = profile.reconnect_interval = Duration::zero();
  return profile;
}

void adopt_profile(const SwimOptions& profile, SwimOptions& options, const Derivation& derivation) {
  const auto adopt = [&](std::string_view name, auto SwimOptions::*option) {
    if (!derivation.given(name)) options.*option = profile.*option;
  };

  adopt("probe_interval", &SwimOptions::probe_interval);
  adopt("probe_timeout", &SwimOptions::probe_timeout);
  adopt("indirect_probes", &SwimOptions::indirect_probes);
  adopt("fallback_ping", &SwimOptions::fallback_ping);
  adopt("suspicion_multiplier", &SwimOptions::suspicion_multiplier);
  adopt("suspicion_max_multiplier", &SwimOptions::suspicion_max_multiplier);
  adopt("health_max_multiplier", &SwimOptions::health_max_multiplier);
  adopt("gossip_fanout", &SwimOptions::gossip_fanout);
  adopt("gossip_interval", &SwimOptions::gossip_interval);
  adopt("gossip_to_dead", &SwimOptions::gossip_to_dead);
  adopt("exchange_interval", &SwimOptions::exchange_interval);
  adopt("reconnect_interval", &SwimOptions::reconnect_interval);
  if (!derivation.given("retransmit_multiplier")) adopt("transmissions", &SwimOptions::transmissions);

  if (!derivation.given("probe_timeout") && options.probe_interval < profile.probe_interval)
    options.probe_timeout = std::min(options.probe_timeout, options.probe_interval / 2);
  if (options.probe_timeout >= options.probe_interval)
    derivation.at_least("probe_interval", options.probe_interval, repeated(options.probe_timeout, 2));
}

void raise_timers(const SwimDemands& demands, SwimOptions& options, const Derivation& derivation) {
  if (!derivation.given("probe_interval"))
    derivation.at_least("probe_timeout", options.probe_timeout, demands.round_trip);
  derivation.at_least("probe_interval", options.probe_interval, demands.period(options.probe_timeout));
  derivation.at_least("gossip_interval", options.gossip_interval, demands.gossip_interval(options.gossip_fanout));
}

void warn_of_short_timers(const SwimDemands& demands, const SwimOptions& options, Derivation& derivation) {
  const auto require = [&](std::string_view option, Duration value, Duration needed, std::string_view reason) {
    if (value < needed)
      derivation.warn("timer_too_short", option,
                      fmt::format("is {}, but it needs at least {}, because {}; raise it or change `profile`",
                                  text(value), text(rounded_up(needed)), reason),
                      {{"value_ns", value}, {"needed_ns", rounded_up(needed)}});
  };

  require("probe_timeout", options.probe_timeout, demands.round_trip, "a ping and its ack take that long");
  require("probe_interval", options.probe_interval, demands.period(options.probe_timeout),
          2 * demands.list > options.probe_timeout + demands.round_trip
              ? "a ping and its ack can each queue behind a full exchange"
              : "an indirect probe takes two round trips after `probe_timeout`");
  require("gossip_interval", options.gossip_interval, demands.gossip_interval(options.gossip_fanout),
          "gossip rounds can otherwise take more than half of a member's bandwidth");
}

}  // namespace

void Swim::check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
  if (is_given(written, "probe_timeout") && is_given(written, "probe_interval") &&
      options.probe_timeout >= options.probe_interval)
    diagnostics.error(
        written.find("probe_timeout")->at,
        fmt::format("`probe_timeout` is {}, which leaves no time for indirect probes", text(options.probe_timeout)),
        fmt::format("expected less than `probe_interval`, which is {}", text(options.probe_interval)));

  if (options.transmissions && (*options.transmissions == 0 || *options.transmissions > kTransmissionsMax))
    diagnostics.error(written.find("transmissions")->at, fmt::format("`transmissions` is {}", *options.transmissions),
                      fmt::format("expected 1 to {}", kTransmissionsMax));

  // The default packet holds the largest entry, so `packet_size` is given.
  if (const Value* size = written.find("packet_size");
      size && options.packet_size.bytes < options.smallest_packet_bytes())
    diagnostics.error(size->at,
                      fmt::format("`packet_size` is {}B, which has no room for an update", options.packet_size.bytes),
                      fmt::format("expected at least {}B, for a header and an `entry_size` of {}B",
                                  options.smallest_packet_bytes(), options.entry_size.bytes));
}

void Swim::derive(Options& options, const Deployment& deployment, Derivation& derivation) {
  const std::uint32_t n = deployment.group.agents.count;
  const SwimDemands demands = swim_demands(options, deployment);
  const bool automatic = options.profile == SwimProfile::automatic;
  SwimProfile profile = options.profile;
  if (automatic) profile = demands.met_by(SwimOptions{}) ? SwimProfile::lan : SwimProfile::wan;
  if (!derivation.given("profile")) options.profile = profile;

  adopt_profile(profile == SwimProfile::paper ? paper_profile(n)
                : profile == SwimProfile::wan ? wan_profile()
                                              : SwimOptions{},
                options, derivation);
  if (profile == SwimProfile::paper && !options.suspicion_timeout && !derivation.given("suspicion_multiplier"))
    options.suspicion_timeout = repeated(options.probe_interval, paper_rounds(n));

  if (automatic) raise_timers(demands, options, derivation);
  warn_of_short_timers(demands, options, derivation);
}

}  // namespace conclave
