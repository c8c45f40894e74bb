// What a scenario can say of Tendermint.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/stake.hpp"
#include "core/time.hpp"
#include "protocols/consensus/pacing.hpp"
#include "protocols/consensus/resilience.hpp"
#include "protocols/consensus/tendermint/detail/nil_books.hpp"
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
  std::optional<std::uint32_t> first_leader;
  std::optional<Duration> timeout_propose;
  std::optional<Duration> timeout_prevote;
  std::optional<Duration> timeout_precommit;
  Duration timeout_commit{};
  Factor backoff = Factor::of(1);
  bool skip_absent_leaders = false;
  std::optional<bool> adapt_batches{};
  /// The table that all replicas with these options share. A scenario cannot set it.
  std::shared_ptr<TendermintNilBooks> nil_books = std::make_shared<TendermintNilBooks>();
  /// The rank of who proposes in a round.
  std::uint32_t proposer(std::uint64_t height, std::uint64_t round, std::uint32_t n) const {
    if (!leaders.empty()) return leaders[round % leaders.size()];
    const std::uint64_t shift = first_leader ? std::uint64_t{*first_leader} + n - 1 : 0;  // heights count from 1
    return static_cast<std::uint32_t>((shift + height + round) % n);
  }
  /// The same for a group that may have stake. As in CometBFT, the order advances once per height, however many rounds
  /// that height took.
  std::uint32_t proposer(std::uint64_t height, std::uint64_t round, const Stake& stake) const {
    if (!stake.weighted() || !leaders.empty()) return proposer(height, round, stake.members());
    return stake.leader_by_priority(std::max<std::uint64_t>(height, 1) - 1 + round);
  }
  static const ParamTable& params();
};

}  // namespace conclave
