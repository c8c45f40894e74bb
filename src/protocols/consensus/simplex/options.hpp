// The options of Simplex.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/quorum_proof.hpp"
#include "core/stake.hpp"
#include "core/time.hpp"
#include "protocols/consensus/pacing.hpp"
#include "words/consensus/data_context.hpp"

namespace conclave {

struct SimplexOptions {
  Duration timeout = std::chrono::seconds(1);
  Duration timeout_max = std::chrono::seconds(60);
  std::optional<Duration> resend;
  std::vector<std::uint32_t> leaders;
  std::optional<std::uint32_t> first_leader;
  std::uint32_t batch = 400;
  std::optional<ByteCount> batch_bytes;
  ProofForm certificates = ProofForm::combined;
  RetransmitMode retransmit = RetransmitMode::paced;
  std::uint32_t history = 1000;
  ByteCount state;
  DataContextChoice context;
  ByteCount reply;
  Factor backoff = Factor::of(2);
  bool skip_absent_leaders = false;
  std::optional<bool> adapt_batches{};

  /// The rank of the leader of a view. Views count from 1.
  std::uint32_t leader(std::uint64_t view, const Stake& stake) const {
    return leaders.empty() ? stake.leader(first_leader.value_or(0) + view - 1) : leaders[(view - 1) % leaders.size()];
  }
  static const ParamTable& params();
};

}  // namespace conclave
