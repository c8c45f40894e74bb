// Everything that a consensus client takes from the estimate of the deployment: its derived options, its constants,
// and the initial state of its parts.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "core/derivation.hpp"
#include "protocols/consensus/client/bundles.hpp"
#include "protocols/consensus/client/congestion_hints.hpp"
#include "protocols/consensus/client/options.hpp"
#include "protocols/consensus/client/refusal_votes.hpp"
#include "protocols/consensus/client/reply_quorum.hpp"
#include "protocols/consensus/client/retry_policy.hpp"
#include "protocols/consensus/client/routing.hpp"
#include "protocols/consensus/client/sessions.hpp"
#include "protocols/consensus/pacing.hpp"

namespace conclave {

struct ClientSettings {
  AgentRange replicas;
  Duration retry{};
  std::uint64_t header_bytes = 0;
  /// The share of the requests that are sent as reads.
  Probability read_only;
  bool unordered_reads = false;
  /// Reads are answered by a quorum of replicas, each from its own state.
  bool quorum_reads = false;
  /// The client is embedded or makes bundles, so no workload says when its requests are offered.
  bool reports_queue = false;
  /// The workload offers a request only when the client asks for one.
  bool unpaced = false;
  /// The clients among which it spreads its bundles. There are none without the option `mempool`.
  AgentRange mempool{};
};

struct ClientParts {
  ClientSettings settings;
  ClientSessions sessions;
  ReplyQuorum quorum;
  RequestRouting routing;
  CongestionHints hints;
  RetrySettings retries;
  RetransmitPacing pacing;
  std::optional<ProposalList> proposals;
  /// The votes on refusals, or null unless the client accepts refusals.
  std::unique_ptr<RefusalVotes> refusals;
  /// It is null unless the client makes bundles.
  std::unique_ptr<ClientBundles> bundles;
};

/// Both functions require options that check_client_options() accepts.
ClientParts resolve_client(const ClientOptions& options, const Deployment& deployment);
void derive_client_options(ClientOptions& options, const Deployment& deployment, Derivation& derivation);

}  // namespace conclave
