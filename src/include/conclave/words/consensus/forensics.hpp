// Identifies the culprits of a violation of agreement from the transcripts of honest replicas. See Sheng, Wang, Nayak,
// Kannan and Viswanath, "BFT Protocol Forensics", CCS 2021.
//
// Agreement can fail only if more than t of 3t + 1 replicas are Byzantine. The two decisions then rest on quorums that
// share at least t + 1 replicas. Each of those has signed two votes for one view and slot, or a vote that breaks an
// earlier commitment. A protocol's Investigation finds such evidence in its messages. The Court (evidence.hpp) verifies
// it without access to any replica's state.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/record.hpp"
#include "words/consensus/evidence.hpp"

namespace conclave {

class Investigation {
 public:
  Investigation(Court& court, AgentRange replicas) : court_(court), replicas_(replicas) {}
  virtual ~Investigation() = default;
  Investigation(const Investigation&) = delete;
  Investigation& operator=(const Investigation&) = delete;

  /// Adds a message that an honest replica has received.
  virtual void read(const RecordPtr& message) = 0;
  /// Reports that all honest replicas have decided `digest` for this slot. Messages up to that slot may be discarded.
  virtual void settle(std::uint64_t slot, const Digest& digest) = 0;
  /// Returns one accusation, with evidence, for each culprit.
  virtual std::vector<Accused> accusations() = 0;
  /// Briefly describes misbehaviour at this slot that cannot be proven; empty if there is none.
  virtual std::string unproven(std::uint64_t slot) const {
    static_cast<void>(slot);
    return {};
  }

 protected:
  Court& court() const { return court_; }
  AgentRange replicas() const { return replicas_; }

 private:
  Court& court_;
  const AgentRange replicas_;
};

/// Indexes signed statements by sequence, view and domain, and finds the signers of two that conflict.
class Statements {
 public:
  /// Requires that the statement binds the signer to this pledge. Ignores statements about forgotten sequence numbers.
  void note(AgentId signer, const Pledge& pledge, const RecordPtr& statement);
  void forget_up_to(std::uint64_t sequence) {
    forgotten_ = std::max(forgotten_, sequence);
    places_.erase(places_.begin(), places_.lower_bound({forgotten_ + 1, 0, {}}));
  }
  std::uint64_t forgotten() const { return forgotten_; }
  /// Adds an accusation for each equivocating signer that `accused` does not contain yet.
  void accuse(std::map<AgentId, Accused>& accused) const;

 private:
  /// The sequence, the view and the domain of a pledge.
  using Place = std::tuple<std::uint64_t, std::uint64_t, std::string_view>;
  struct Said {
    Digest content;
    RecordPtr statement;
  };
  std::uint64_t forgotten_ = 0;
  std::map<Place, std::map<AgentId, Said>> places_;
  std::map<AgentId, Accused> contradicted_;
};

/// Builds an accusation with two records as evidence, at the view and sequence of `where`.
Accused accusation_of(AgentId accused, Offence offence, const Pledge& where, RecordPtr first, RecordPtr second);
std::vector<Accused> in_order(const std::map<AgentId, Accused>& accused);

using MakeInvestigation = std::unique_ptr<Investigation> (*)(Court& court, AgentRange replicas);

/// Registers a protocol's investigation. Call it during static initialisation.
bool declare_forensics(std::string_view protocol, MakeInvestigation make);
/// Returns nullptr if the protocol has registered no investigation.
std::unique_ptr<Investigation> investigation(std::string_view protocol, Court& court, AgentRange replicas);

}  // namespace conclave
