// The options of the layer `coded`, and the sizes and times that follow from them.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "core/derivation.hpp"
#include "core/estimates/relay_estimate.hpp"
#include "core/stake.hpp"
#include "words/coded/code.hpp"

namespace conclave {

enum class RelayChoice { each_member, by_stake };
template <>
struct Choices<RelayChoice> {
  static constexpr std::pair<RelayChoice, std::string_view> kNames[] = {{RelayChoice::each_member, "each_member"},
                                                                        {RelayChoice::by_stake, "by_stake"}};
};

struct CodedOptions {
  std::optional<ByteCount> threshold;
  RelayChoice relays = RelayChoice::each_member;
  std::optional<std::uint32_t> needed;
  std::uint32_t fragments = 64;
  ByteCount slice{32'768};
  /// Merging is an option, because the layer cannot know whether the scenario loses messages.
  bool merge = true;
  Duration encode_per_mb{};
  Duration decode_per_mb{};
  bool repair = true;
  Duration repair_after = std::chrono::milliseconds(10);
  std::uint32_t repair_attempts = 6;
  std::uint32_t buffer = 1024;
  static const ParamTable& params();
};

/// True if the group's protocol only publishes through a dissemination layer. All its broadcasts are coded.
bool only_publishes(const Group& group);

/// The options applied to one group.
class CodingPlan {
 public:
  CodingPlan(const CodedOptions& options, const Deployment& deployment);

  static void check(const CodedOptions& options, const Deployment& deployment, const Value& written,
                    Diagnostics& found);
  static void derive(CodedOptions& options, const Deployment& deployment, Derivation& derivation);
  /// The estimate has two hops for all messages within the group, so the protocol's timers grow even in a run in which
  /// nothing is coded. A broadcast costs the origin's upload, a relay's upload and the coding. With `each_member`, both
  /// hops take about 6 transmissions of the payload instead of n - 1, and the derived `batch_bytes` of a single leader
  /// grows accordingly. If all replicas propose, coding multiplies the traffic on every link by about `fragments` /
  /// `needed`, so `batch_bytes` stays at the direct size.
  static RelayProfile relay_profile(const Value& options, const Deployment& deployment);

  const CodedOptions& options() const { return options_; }
  AgentRange members() const { return members_; }
  bool is_coded(std::uint64_t payload_bytes) const { return payload_bytes >= threshold_bytes_; }
  CodedLayout layout(std::uint64_t payload_bytes) const;
  /// The member that relays this fragment. All members compute the same.
  AgentId relay_of(const GossipId& id, std::uint32_t position) const;

  Duration encoding_time(std::uint64_t payload_bytes) const;
  /// Includes encoding the payload again.
  Duration decoding_time(std::uint64_t payload_bytes) const;
  /// The time without a useful fragment after which a receiver first requests the missing ones.
  Duration repair_wait(const CodedLayout& layout) const;

 private:
  /// The fragments of the busiest relay, on average.
  std::uint64_t fragments_per_relay(const CodedLayout& layout) const;
  /// The messages with fragments that one member receives.
  std::uint64_t messages_per_member(const CodedLayout& layout) const;

  CodedOptions options_;
  AgentRange members_;
  Stake stake_;
  std::uint64_t largest_weight_ = 1;
  std::uint64_t threshold_bytes_;
  std::uint32_t fragments_;
  std::uint32_t needed_;
  PathEstimate hop_;
  Stream relays_;
};

}  // namespace conclave
