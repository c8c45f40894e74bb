// The options of Mysticeti.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "core/time.hpp"
#include "protocols/consensus/pacing.hpp"
#include "words/consensus/data_context.hpp"

namespace conclave {

struct MysticetiOptions {
  Duration timeout = std::chrono::seconds(1);
  Duration round_delay{};
  Duration fetch_delay = std::chrono::milliseconds(1);
  Duration resend = std::chrono::milliseconds(250);
  RetransmitMode retransmit = RetransmitMode::paced;
  std::optional<std::uint32_t> leaders_per_round;
  std::optional<std::uint32_t> first_leader;
  bool skip_absent_leaders = true;
  std::uint32_t batch = 400;
  std::optional<ByteCount> batch_bytes;
  std::uint32_t gc_depth = 50;
  std::uint32_t history = 1000;
  ByteCount state;
  DataContextChoice context;
  ByteCount reply;
  std::optional<bool> adapt_batches{};
  static const ParamTable& params();
  /// The rounds by which a validator may lag while it replays. It gets only the spare capacity, so its lag grows until
  /// it reaches the blocks that have arrived since its return.
  std::uint64_t replay_lag_max() const { return std::uint64_t{2} * gc_depth + std::uint64_t{4} * history; }
};

}  // namespace conclave
