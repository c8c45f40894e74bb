// The options of the protocol `gossip_peer`. Layers read them to derive their timers, and the outcome to count the
// messages that a scenario offers.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "core/estimate.hpp"
#include "core/params.hpp"
#include "core/roster.hpp"

namespace conclave {

/// Message i, counted from 0, is due at `start` + i × `every`. The publishers take turns.
struct PublishingPlan {
  std::uint32_t messages = 0;
  std::optional<std::uint32_t> publishers;
  Duration start{};
  Duration every = std::chrono::seconds(1);
  ByteCount payload{1000};
  static const ParamTable& params();

  /// The plan of a group; nothing if it does not run `gossip_peer`.
  static std::optional<PublishingPlan> of(const Group& group, const NetworkEstimate& estimate);

  /// The number of agents that publish, in a group of this size.
  std::uint32_t publisher_count(std::uint32_t group_size) const;
  /// The first message of the agent with this rank; nothing if it does not publish. Publishers are evenly spaced.
  std::optional<std::uint32_t> first_message(std::uint32_t rank, std::uint32_t group_size) const;
  Time due(std::uint64_t message) const { return Time(start + repeated(every, message)); }
  /// The number of messages that are due at or before this time.
  std::uint64_t due_by(Time time) const;
};

}  // namespace conclave
