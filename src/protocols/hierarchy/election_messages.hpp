// What electors say to each other when nobody stands at the root.
#pragma once

#include <string_view>
#include <vector>

#include "core/codec.hpp"
#include "core/record.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {

/// Bully: is anybody there who would lead before me? Lease: grant me this term.
struct ElectionCall : RecordOf<ElectionCall> {
  static constexpr std::string_view kName = "election_call";
  Epoch epoch;
  static void fields(auto& self, auto& field) { field("epoch", self.epoch); }
};

/// Bully: I am. Lease: granted.
struct ElectionAnswer : RecordOf<ElectionAnswer> {
  static constexpr std::string_view kName = "election_answer";
  Epoch epoch;
  static void fields(auto& self, auto& field) { field("epoch", self.epoch); }
};

/// Ring: the best candidate so far, on its way round. Each that passes it on says so to the one before.
struct ElectionToken : RecordOf<ElectionToken> {
  static constexpr std::string_view kName = "election_token";
  Epoch epoch;
  std::uint32_t candidate = 0;  ///< rank
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("candidate", self.candidate);
  }
};

struct ElectionTokenTaken : RecordOf<ElectionTokenTaken> {
  static constexpr std::string_view kName = "election_token_taken";
  std::uint32_t candidate = 0;
  static void fields(auto& self, auto& field) { field("candidate", self.candidate); }
};

/// I stand at the root from here on.
struct ElectionWon : RecordOf<ElectionWon> {
  static constexpr std::string_view kName = "election_won";
  Epoch epoch;
  static void fields(auto& self, auto& field) { field("epoch", self.epoch); }
};

/// An elected root of a chart to the electors: I have stepped down, so that member 0 can call an election at once.
struct HierarchyAbdication : RecordOf<HierarchyAbdication> {
  static constexpr std::string_view kName = "hierarchy_abdication";
  Epoch epoch;
  /// The open jobs, which member 0 may have missed. The other electors get none.
  std::vector<HierarchyJobPtr> jobs{};
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("jobs", self.jobs);
  }
};

/// A member without a place to a root whose charter it has refused: a later term has begun, and its root is gone.
struct HierarchySuperseded : RecordOf<HierarchySuperseded> {
  static constexpr std::string_view kName = "hierarchy_superseded";
  Epoch epoch;
  AppointmentPtr proof;  ///< of that term; an elector needs none
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("proof", self.proof);
  }
};

/// To a member whose heartbeat is missing: send one now.
struct HierarchyProbe : RecordOf<HierarchyProbe> {
  static constexpr std::string_view kName = "hierarchy_probe";
  RecordPtr body;  ///< a heartbeat of the sender
  Meaning meaning() const { return body ? body->meaning() : Meaning(); }
  static void fields(auto& self, auto& field) { field("body", self.body); }
};

}  // namespace conclave
