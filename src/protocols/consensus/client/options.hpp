// The options of `consensus_client`. The replicas read them too, to estimate their load.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/component.hpp"
#include "core/params.hpp"
#include "protocols/consensus/pacing.hpp"
#include "words/consensus/proposal_list.hpp"

namespace conclave {

inline constexpr std::string_view kConsensusClientName = "consensus_client";

/// The replicas that receive the first copy of a request.
enum class Asked { leader, all, nearest, spread };
template <>
struct Choices<Asked> {
  static constexpr std::pair<Asked, std::string_view> kNames[] = {
      {Asked::leader, "leader"}, {Asked::all, "all"}, {Asked::nearest, "nearest"}, {Asked::spread, "spread"}};
};

enum class ClientReads : std::uint8_t { ordered, unordered };
template <>
struct Choices<ClientReads> {
  static constexpr std::pair<ClientReads, std::string_view> kNames[] = {{ClientReads::ordered, "ordered"},
                                                                        {ClientReads::unordered, "unordered"}};
};

struct BundleOptions {
  ByteCount bytes{500'000};
  Duration wait = std::chrono::milliseconds(100);
  static const ParamTable& params();
};

struct ClientOptions {
  std::string replicas = "replica";
  std::optional<std::uint32_t> f;
  std::optional<Asked> ask;
  Duration retry = std::chrono::seconds(1);
  std::optional<std::uint32_t> outstanding;
  Probability read_only;
  std::optional<ClientReads> reads;
  bool quorum_replies = false;
  RetransmitMode retransmit = RetransmitMode::paced;
  std::optional<bool> closed_loop;  ///< read by ledgers/consensus/request_ledger.hpp
  std::optional<bool> extend_retry;
  ProposalList proposals;
  std::optional<bool> accept_refusals;
  std::optional<BundleOptions> bundle;
  bool mempool = false;

  /// The rules for its bundles, or nothing if each request of the workload travels alone.
  std::optional<BundleOptions> bundling() const { return mempool ? bundle.value_or(BundleOptions()) : bundle; }
  static const ParamTable& params();
};

/// The options of a group that runs `consensus_client`, and nothing for any other group. They lack the proposals.
std::optional<ClientOptions> client_options_of(const NetworkEstimate& estimate, const Group& group);

/// True if the group runs `consensus_client` with these replicas. It is much cheaper than reading all options.
bool is_client_of(const NetworkEstimate& estimate, const Group& group, const Group& replicas);

/// Reports options that do not suit the replicas.
void check_client_options(const ClientOptions& options, const Deployment& deployment, const Value& written,
                          Diagnostics& diagnostics);

/// The default of `ask`. If leaders rotate, a request that one replica alone has waits until that one leads.
Asked usually_asked(const Group& replicas);

bool only_leader_replies(const Group& replicas);

}  // namespace conclave
