// The events of membership protocols. Each member keeps a list of the other members of its group, and reports every
// change of that list. Checkers and the outcome rebuild the lists from these events.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/ids.hpp"
#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// The agent begins with a list in which its whole group is alive. Emitted again after a restart without state.
struct MembershipStarted : RecordOf<MembershipStarted> {
  static constexpr std::string_view kName = "membership_started";
  std::uint32_t members = 0;
  static void fields(auto& self, auto& field) { field("members", self.members); }
};

/// Neither a direct nor an indirect ping was answered in time.
struct ProbeFailed : RecordOf<ProbeFailed> {
  static constexpr std::string_view kName = "probe_failed";
  AgentId member = kNobody;
  static void fields(auto& self, auto& field) { field("member", self.member); }
};

struct MemberSuspected : RecordOf<MemberSuspected> {
  static constexpr std::string_view kName = "member_suspected";
  AgentId member = kNobody;
  std::uint32_t incarnation = 0;
  AgentId accuser = kNobody;  ///< The accuser that the update names, which is not authenticated.
  Duration timeout{};         ///< The time until the member is declared dead.
  static void fields(auto& self, auto& field) {
    field("member", self.member);
    field("incarnation", self.incarnation);
    field("accuser", self.accuser);
    field("timeout", self.timeout);
  }
};

/// One more member suspects the same incarnation, which shortens the timeout.
struct SuspicionConfirmed : RecordOf<SuspicionConfirmed> {
  static constexpr std::string_view kName = "suspicion_confirmed";
  AgentId member = kNobody;
  AgentId accuser = kNobody;
  std::uint32_t confirmations = 0;
  Duration timeout{};  ///< It counts from the start of the suspicion.
  static void fields(auto& self, auto& field) {
    field("member", self.member);
    field("accuser", self.accuser);
    field("confirmations", self.confirmations);
    field("timeout", self.timeout);
  }
};

/// The agent now lists the member as dead.
struct MemberDead : RecordOf<MemberDead> {
  static constexpr std::string_view kName = "member_dead";
  AgentId member = kNobody;
  std::uint32_t incarnation = 0;
  AgentId accuser = kNobody;  ///< It is the agent itself if its own suspicion timed out.
  static void fields(auto& self, auto& field) {
    field("member", self.member);
    field("incarnation", self.incarnation);
    field("accuser", self.accuser);
  }
};

/// The agent lists a member as alive that it had listed as suspect or dead.
struct MemberAlive : RecordOf<MemberAlive> {
  static constexpr std::string_view kName = "member_alive";
  AgentId member = kNobody;
  std::uint32_t incarnation = 0;
  static void fields(auto& self, auto& field) {
    field("member", self.member);
    field("incarnation", self.incarnation);
  }
};

/// The agent has heard a claim about itself, and announces that it is alive with this higher incarnation number.
struct ClaimRefuted : RecordOf<ClaimRefuted> {
  static constexpr std::string_view kName = "claim_refuted";
  std::uint32_t incarnation = 0;
  static void fields(auto& self, auto& field) { field("incarnation", self.incarnation); }
};

}  // namespace conclave
