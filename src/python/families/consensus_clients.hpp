// The requests of a `conclave.consensus.Client`. Each group that it uses gets a compiled `consensus_client`, so the
// retries and the acceptance of results are those of the built-in client.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/catalog.hpp"
#include "words/consensus/events.hpp"

namespace conclave::python {

inline constexpr std::string_view kEmbeddedClient = "consensus_client";

/// Reports the mistakes in the option `consensus_client` of such a protocol.
void check_client_options(const Value& written, Diagnostics& diagnostics);

class ConsensusClients {
 public:
  /// Borrows the options, and the objects to which the deployment refers.
  ConsensusClients(const Value& options, const Deployment& deployment) : options_(options), deployment_(deployment) {}

  /// Makes the client of a group unless it exists, and returns the warnings about its options. Throws UserError if the
  /// group cannot serve this agent.
  std::vector<std::string> connect(const std::string& group);
  /// Returns the number of the request. Requires connect(). The command may be null.
  std::uint64_t submit(const View& view, const std::string& group, const RecordPtr& command,
                       std::uint32_t payload_bytes, Outbox& out);
  /// Returns true if the input was only for the clients.
  bool handle(const View& view, const Input& input, Outbox& out);
  /// The next request that has completed since the last call.
  std::optional<RequestCompleted> take_result();

 private:
  /// Dates the request from the workload's offer that this step handles, unless it leaves at that very time.
  void report_offer(AgentId group_first, const View& view, std::uint64_t request, Outbox& out) const;
  void step_client(AgentId group_first, const View& view, const Input& input, Outbox& out);

  const Value& options_;
  const Deployment deployment_;
  /// The key is the first replica of the client's group of replicas.
  std::map<AgentId, std::unique_ptr<Protocol>> clients_;
  std::uint64_t requests_ = 0;
  std::optional<Time> offered_;  ///< the time of the offer, if this step's input is a request of the workload
  std::deque<RequestCompleted> results_;
};

}  // namespace conclave::python
