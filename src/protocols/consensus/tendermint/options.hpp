// What a scenario can say of Tendermint.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "core/time.hpp"
#include "protocols/consensus/pacing.hpp"
#include "protocols/consensus/resilience.hpp"
#include "words/consensus/data_context.hpp"

namespace conclave {

struct TendermintOptions {
  std::optional<std::uint32_t> f;
  Duration timeout = std::chrono::seconds(1);
  Duration timeout_step = std::chrono::milliseconds(500);
  Duration timeout_max = std::chrono::seconds(60);
  Duration gossip = std::chrono::milliseconds(500);
  std::vector<std::uint32_t> leaders;
  std::uint32_t batch = 400;
  std::uint32_t history = 1000;
  DataContextChoice context;
  ByteCount reply;
  std::optional<ByteCount> batch_bytes;
  RetransmitMode retransmit = RetransmitMode::paced;
  ByteCount state;
  /// The rank of who proposes in a round.
  std::uint32_t proposer(std::uint64_t height, std::uint64_t round, std::uint32_t n) const {
    return leaders.empty() ? static_cast<std::uint32_t>((height + round) % n) : leaders[round % leaders.size()];
  }
  static const ParamTable& params();
};

}  // namespace conclave
