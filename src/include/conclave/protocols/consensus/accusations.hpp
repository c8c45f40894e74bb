// Accusations: each of one replica for one offence is made once, however often it is repeated.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "core/crypto.hpp"
#include "core/outbox.hpp"
#include "core/protocol.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

struct Deployment;

class Accusations {
 public:
  Accusations() = default;
  explicit Accusations(const Deployment& deployment);

  /// `evidence` is signed by the accused; when `transferable`, it proves the offence by itself.
  void accuse(AgentId accused, Offence offence, std::uint64_t view, std::uint64_t sequence,
              std::vector<RecordPtr> evidence, bool transferable, Outbox& out) {
    if (!made_.emplace(accused, offence).second) return;
    out.emit(Accused{.accused = accused,
                     .offence = offence,
                     .view = view,
                     .sequence = sequence,
                     .transferable = transferable,
                     .evidence = std::move(evidence)});
  }

  /// For an offence that only the network attributes to `from`. Nobody is accused if a layer of the stack lets relays
  /// alter messages, because `from` may then have sent something else.
  void accuse_sender(AgentId from, Offence offence, std::uint64_t view, std::uint64_t sequence, RecordPtr message,
                     Outbox& out);
  /// Accuses the sender, never the agent that the signature names: an honest replica verifies all that it passes on.
  void report_invalid_signature(AgentId from, const RecordPtr& message, Outbox& out);

  /// True if `signer` has signed the statement that `from` has sent. Reports an invalid signature, but not a valid one
  /// by another agent. Takes the time of one verification.
  template <class Kind>
  bool verify(const View& view, AgentId from, const std::shared_ptr<const Kind>& statement, AgentId signer,
              Outbox& out) {
    if (view.crypto.verify(*statement, statement->signature.signer)) return statement->signature.signer == signer;
    report_invalid_signature(from, statement, out);
    return false;
  }

 private:
  bool knows_senders_ = true;
  std::set<std::pair<AgentId, Offence>> made_;
};

}  // namespace conclave
