// Decides whether signed records alone prove to a third party that their signer violated its protocol. Either two
// records of one signer contradict each other, or one record is invalid whatever its signer has seen. A protocol
// defines these methods for each signed kind of record:
//
//   Pledge pledge() const;                               the statement to which the record commits its signer
//   bool forbidden(AgentId signer, Court&) const;        optional: no honest agent would sign this record
//   bool denies(const Record& earlier) const;            optional: no honest agent would sign it after `earlier`
//   bool signed_by(AgentId, Court&) const;               optional: verifies a signature that is nested in the record
//
// It registers the kind with `Law::add<Kind>()`. The protocol must ensure that an honest agent signs only one content
// for each (domain, view, sequence), whatever the network does. Otherwise an honest agent could be convicted.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/crypto.hpp"
#include "core/digest.hpp"
#include "core/estimates/ideal_network.hpp"
#include "core/roster.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

/// The statement to which a signed record commits its signer.
struct Pledge {
  std::string_view domain;
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  Digest content;

  bool same_place(const Pledge& other) const {
    return domain == other.domain && view == other.view && sequence == other.sequence;
  }
};

/// A third party that verifies accusations. It knows only the public keys, the groups and their options.
class Court {
 public:
  Court(const KeyRing& keys, const Roster& roster, const NetworkEstimate& estimate = ideal_network())
      : roster_(roster), estimate_(estimate), crypto_(keys, kNobody, CryptoCost{}) {}

  const Roster& roster() const { return roster_; }
  const NetworkEstimate& estimate() const { return estimate_; }
  /// Verifies signatures and certificates; signs nothing.
  Crypto& crypto() { return crypto_; }
  /// True if the evidence alone proves the offence of the accused.
  bool proves(const Accused& accusation);
  /// True if the record carries a valid signature of this agent.
  bool binds(const Record& record, AgentId signer);

 private:
  const Roster& roster_;
  const NetworkEstimate& estimate_;
  Crypto crypto_;
};

/// The registry of the rules that the Court applies to each kind of record.
class Law {
 public:
  template <class Kind>
  static bool add() {
    return enact(kRecordType<Kind>, {[](const Record& record) { return static_cast<const Kind&>(record).pledge(); },
                                     [](const Record& record, AgentId by, Court& court) {
                                       const auto& statement = static_cast<const Kind&>(record);
                                       if constexpr (requires { statement.signed_by(by, court); })
                                         return statement.signed_by(by, court);
                                       else
                                         return court.crypto().verify(statement, by);
                                     },
                                     [](const Record& record, AgentId by, Court& court) {
                                       const auto& statement = static_cast<const Kind&>(record);
                                       if constexpr (requires { statement.forbidden(by, court); })
                                         return statement.forbidden(by, court);
                                       return false;
                                     },
                                     [](const Record& record, const Record& earlier) {
                                       const auto& statement = static_cast<const Kind&>(record);
                                       if constexpr (requires { statement.denies(earlier); })
                                         return statement.denies(earlier);
                                       return false;
                                     }});
  }

 private:
  friend class Court;
  struct Rules {
    Pledge (*pledge)(const Record&);
    bool (*signed_by)(const Record&, AgentId, Court&);
    bool (*forbidden)(const Record&, AgentId, Court&);
    bool (*denies)(const Record&, const Record& earlier);
  };
  static bool enact(const RecordType& type, Rules rules);
  /// The rules of a kind of record, or nullptr.
  static const Rules* of(const Record& record);
};

}  // namespace conclave
