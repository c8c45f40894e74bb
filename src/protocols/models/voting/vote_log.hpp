// Polls in the log of a consensus protocol. Requesters and voters are ordinary clients, and each entry travels as the
// `subject` of a request. So the consensus protocol needs to know nothing about voting.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/catalog.hpp"
#include "core/derivation.hpp"
#include "words/models/answer_events.hpp"

namespace conclave {

inline constexpr std::string_view kVoteTally = "vote_tally";

struct PollEntry {
  enum class Kind : std::uint8_t { open, vote, close };
  Kind kind = Kind::open;
  AgentId requester = kNobody;
  std::uint64_t poll = 0;
  Answer answer = kNoAnswer;  ///< Only a vote has an answer.

  Digest subject() const;
  /// Returns nothing if the subject is something else, such as the digest of a message.
  static std::optional<PollEntry> from(const Digest& subject);
};

/// The options of a `consensus_client` inside a requester or a voter; absent if they vote without consensus.
struct VoteLogOptions {
  std::optional<ProtocolCatalog::Chosen> client{};

  /// Requires a client.
  const std::string& replicas() const { return client->options.find("replicas")->text; }
  /// Reports what the client rejects, and replicas without the layer `vote_tally`. `written` holds this option.
  void check(const Deployment& deployment, const Value& written, Diagnostics& diagnostics) const;
};

template <>
struct ParamType<VoteLogOptions> {
  static std::string name() { return "options of `consensus_client`"; }
  static std::string schema() { return R"({"type":"object"})"; }
  static std::optional<VoteLogOptions> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const VoteLogOptions& options) { return options.client ? options.client->options : Value(); }
  static void derive(VoteLogOptions& options, std::string_view name, Derivation& derivation) {
    if (options.client) derivation.apply(name, *options.client);
  }
};

/// Submits entries through a consensus client, which retries until the replicas have executed them.
class VoteLog {
 public:
  /// Requires options with a client.
  VoteLog(const VoteLogOptions& options, const Deployment& deployment) : client_(options.client->make(deployment)) {}

  void submit(const View& view, const PollEntry& entry, Outbox& out);
  /// Takes every input, and ignores requests and timers with a name. Returns the entries that are now in the log.
  std::vector<PollEntry> handle(const View& view, const Input& input, Outbox& out);

 private:
  std::vector<PollEntry> step_client(const View& view, const Input& input, Outbox& out);

  std::unique_ptr<Protocol> client_;
  std::uint64_t requests_ = 0;
  std::map<std::uint64_t, PollEntry> submitted_;  ///< The key is the request's number.
};

}  // namespace conclave
