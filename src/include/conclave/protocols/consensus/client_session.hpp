// A client with several requests under way has as many *sessions*. In each it has one request at a time and its numbers
// grow, as in the papers; so a replica remembers one answer a session, and executes once what is ordered twice.
//
// The session stands in the upper bits of the number by which clients and replicas name a request. Session 0 leaves the
// number as it is, and events always tell the plain one, which the workload has given.
#pragma once

#include <compare>
#include <cstdint>

#include "core/ids.hpp"

namespace conclave {

/// As many as a client may have, and so as many as a liar can make a replica remember.
inline constexpr std::uint32_t kSessionsMax = 1 << 16;

struct ClientSession {
  AgentId client = kNobody;
  std::uint32_t rank = 0;  ///< among the sessions of the client

  /// The session that a numbered request belongs to.
  static constexpr ClientSession of(AgentId client, std::uint64_t number) {
    return {client, static_cast<std::uint32_t>(number >> kShift)};
  }
  /// How the session numbers what the workload has given this number.
  constexpr std::uint64_t number(std::uint64_t plain) const { return std::uint64_t{rank} << kShift | plain; }
  static constexpr std::uint64_t plain(std::uint64_t number) { return number & ((std::uint64_t{1} << kShift) - 1); }

  constexpr auto operator<=>(const ClientSession&) const = default;

 private:
  static constexpr int kShift = 48;
};

}  // namespace conclave
