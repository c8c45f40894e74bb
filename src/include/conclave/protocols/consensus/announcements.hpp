// Large content is announced instead of repeated, and a replica that lacks it fetches it from one peer. Otherwise
// every peer would send its own copy, mostly to replicas that have one already.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>

#include "protocols/consensus/pacing.hpp"
#include "protocols/consensus/service.hpp"

namespace conclave {

/// True if content of this size is announced. For less, the copies cost less than the additional round trip.
inline bool is_announced(std::uint64_t bytes, const RetransmitPacing& pacing) {
  constexpr std::uint64_t kRepeatedBytesMax = 64'000;
  return pacing.paced() && bytes > kRepeatedBytesMax;
}

/// Chooses which announcement to follow: at most one per half period, and a peer again only after the others have had
/// their turn. So a fast Byzantine peer that announces and never sends cannot starve the replica.
class SourceChoice {
 public:
  /// `position` names the content. A different one starts the choice again.
  bool follows(const View& view, AgentId peer, std::uint64_t position, const RetransmitPacing& pacing);

 private:
  std::uint64_t position_ = 0;
  Time waits_until_{};
  /// The time from which a peer may be asked a second time. It is set when the announcement of a peer that has been
  /// asked is passed over, and cleared when a peer is chosen.
  std::optional<Time> repeats_from_;
  std::set<AgentId> asked_;
};

/// The sender waits for this request to be executed.
struct RequestNotice : RecordOf<RequestNotice> {
  static constexpr std::string_view kName = "request_notice";
  AgentId client = kNobody;
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) {
    field("client", self.client);
    field("number", self.number);
  }
};

/// The sender lacks the request of a notice.
struct RequestFetch : RecordOf<RequestFetch> {
  static constexpr std::string_view kName = "request_fetch";
  AgentId client = kNobody;
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) {
    field("client", self.client);
    field("number", self.number);
  }
};

/// Spreads large requests that a client has given to only some replicas.
class RequestRelay {
 public:
  static RecordPtr notice(const ClientRequest& request) {
    return share(RequestNotice{.client = request.client, .number = request.number});
  }
  /// Handles a peer's RequestNotice or RequestFetch, and ignores other messages.
  void hear(const View& view, const Message& message, const Service& service, const RetransmitPacing& pacing,
            Outbox& out);

 private:
  std::map<ClientSession, SourceChoice> sources_;
  RecentAnswers answers_;
};

}  // namespace conclave
