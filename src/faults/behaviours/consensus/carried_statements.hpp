// The statements of an agent that travel inside another message, as votes do in Tendermint's gossip, and blocks in
// Mysticeti's answers to fetches. A behaviour that holds a statement back must also hold it back there.
//
// `withhold_votes`, `hidden_lock`, `collude` and `silent_views` remove the agent's own signed votes from such a
// message, and `late_votes` holds the whole message back. A message that is declared in Python, or that has the vote
// outside a list, is withheld whole. A message with a role or a signature of its own, such as a certificate, stays as
// it is.
//
// In the same way, `starve` removes a victim's request that another replica has attached to its status. It ignores the
// whole message if that is declared in Python, is signed, or has no other content.
#pragma once

#include <span>
#include <vector>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// Returns the signer of the record itself, or kNobody if it has no signature.
AgentId signer_of(const Record& record);

/// Returns the records with a role that `self` has signed, and an unsigned one in an envelope. They borrow from the
/// message. A record with a role or a signature carries none, because it quotes others only as its proof.
std::vector<const Record*> carried_statements(const Record& message, AgentId self);

/// Returns a copy of the message without some of its carried_statements(). Only a list of a compiled kind can lose
/// elements. If a statement is anywhere else, the result is nullptr, and the whole message has to be held back.
RecordPtr without_statements(const Record& message, AgentId self, std::span<const Record* const> statements);

}  // namespace conclave
