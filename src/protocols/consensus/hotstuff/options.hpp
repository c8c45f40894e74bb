// What a scenario can say of chained HotStuff.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/quorum_proof.hpp"
#include "core/time.hpp"
#include "protocols/consensus/pacing.hpp"
#include "protocols/consensus/resilience.hpp"
#include "words/consensus/data_context.hpp"

namespace conclave {

/// How a block travels from its leader.
enum class ProposalForm { full, digests };
template <>
struct Choices<ProposalForm> {
  static constexpr std::pair<ProposalForm, std::string_view> kNames[] = {{ProposalForm::full, "full"},
                                                                         {ProposalForm::digests, "digests"}};
};

struct HotStuffOptions {
  std::optional<std::uint32_t> f;
  Duration timeout = std::chrono::seconds(1);
  Duration timeout_max = std::chrono::seconds(60);
  std::uint32_t reign = 4;
  std::vector<std::uint32_t> leaders;
  std::uint32_t batch = 400;
  ProofForm certificates = ProofForm::combined;
  std::uint32_t history = 1000;
  DataContextChoice context;
  ProposalForm proposals = ProposalForm::full;
  ByteCount reply;
  std::optional<ByteCount> batch_bytes;
  RetransmitMode retransmit = RetransmitMode::paced;
  std::optional<Duration> resend;
  ByteCount state;
  std::optional<std::uint32_t> first_leader;
  Factor backoff = Factor::of(2);
  bool skip_absent_leaders = false;
  std::optional<bool> adapt_batches{};
  static const ParamTable& params();
};

}  // namespace conclave
