// The messages of `atomic_broadcast`, apart from those of its Raft replica. An index is a position in the Raft log.
#pragma once

#include <compare>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "core/digest.hpp"
#include "core/record.hpp"
#include "core/time.hpp"
#include "protocols/consensus/client_messages.hpp"
#include "words/delivery/events.hpp"

namespace conclave::atomic {

/// Approximate sizes of a log entry and of its reply, with the headers of the outer layers.
inline constexpr std::uint64_t kEntryBytes = 260;
inline constexpr std::uint64_t kEntryReplyBytes = 150;

struct BundleName {
  AgentId author = kNobody;
  std::uint64_t number = 0;
  static void fields(auto& self, auto& field) {
    field("author", self.author);
    field("number", self.number);
  }
  auto operator<=>(const BundleName&) const = default;
};

struct BundledMessage {
  Addressees to;
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("to", self.to);
    field("body", self.body);
  }
};

/// Messages of one author that have one place in the order.
struct Bundle : RecordOf<Bundle> {
  static constexpr std::string_view kName = "bundle";
  AgentId author = kNobody;
  std::uint64_t number = 0;  ///< the number increases with each bundle of the author, also across restarts
  std::vector<BundledMessage> messages;
  static void fields(auto& self, auto& field) {
    field("author", self.author);
    field("number", self.number);
    field("messages", self.messages);
  }
  BundleName name() const { return {author, number}; }
  const Record* forwarded_at(std::size_t at) const { return at < messages.size() ? messages[at].body.get() : nullptr; }
};
using BundlePtr = std::shared_ptr<const Bundle>;

struct OrderedBundle {
  std::uint64_t index = 0;
  Digest result;  ///< the replica's state after this entry
  BundlePtr bundle;
  static void fields(auto& self, auto& field) {
    field("index", self.index);
    field("result", self.result);
    field("bundle", self.bundle);
  }
};

/// The requests for all bundles that an author has under way, oldest first. Raft never executes a request after a later
/// one of its author, so a request must not reach the leader without its predecessors.
struct OrderRequests : RecordOf<OrderRequests> {
  static constexpr std::string_view kName = "order_requests";
  std::vector<ClientRequestPtr> requests;
  static void fields(auto& self, auto& field) { field("requests", self.requests); }
  Meaning meaning() const { return {MessageRole::request}; }
};

/// Requests single bundles.
struct BundleRequest : RecordOf<BundleRequest> {
  static constexpr std::string_view kName = "bundle_request";
  std::vector<BundleName> names;
  static void fields(auto& self, auto& field) { field("names", self.names); }
};

/// The bundles of one author with consecutive numbers, up to `last`.
struct BundleRange {
  BundleName first;
  std::uint64_t last = 0;
  static void fields(auto& self, auto& field) {
    field("first", self.first);
    field("last", self.last);
  }
};

/// Requests the bundles that follow an index.
struct HistoryRequest : RecordOf<HistoryRequest> {
  static constexpr std::string_view kName = "bundle_history_request";
  std::uint64_t after = 0;
  /// The bundles that the sender holds or expects, in ascending order. It needs only their indices.
  std::vector<BundleRange> held;
  static void fields(auto& self, auto& field) {
    field("after", self.after);
    field("held", self.held);
  }
};

/// All bundles with an index in (after, through]. `after` exceeds the requested one if the sender has no older bundles.
struct BundleHistory : RecordOf<BundleHistory> {
  static constexpr std::string_view kName = "bundle_history";
  std::uint64_t after = 0;
  std::uint64_t through = 0;
  bool more = false;  ///< the sender has delivered further bundles
  std::vector<OrderedBundle> bundles;
  /// The ascending indices of the bundles that the receiver holds, which are sent without their messages.
  std::vector<std::uint64_t> emptied;
  static void fields(auto& self, auto& field) {
    field("after", self.after);
    field("through", self.through);
    field("more", self.more);
    field("bundles", self.bundles);
    field("emptied", self.emptied);
  }
  const Record* forwarded_at(std::size_t at) const { return at < bundles.size() ? bundles[at].bundle.get() : nullptr; }
};

/// A member has delivered all bundles with an index in (skipped, delivered]. It will deliver no earlier one.
struct Position {
  std::uint64_t skipped = 0;
  std::uint64_t delivered = 0;
  static void fields(auto& self, auto& field) {
    field("skipped", self.skipped);
    field("delivered", self.delivered);
  }
};

struct BundleProgress : RecordOf<BundleProgress> {
  static constexpr std::string_view kName = "bundle_progress";
  Position position;
  static void fields(auto& self, auto& field) { field("position", self.position); }
};

/// The sender has lost its state.
struct Rejoin : RecordOf<Rejoin> {
  static constexpr std::string_view kName = "atomic_rejoin";
  Duration sent{};  ///< the time of sending, from the start of the run; the answer repeats it
  static void fields(auto& self, auto& field) { field("sent", self.sent); }
};

struct RejoinAnswer : RecordOf<RejoinAnswer> {
  static constexpr std::string_view kName = "atomic_rejoin_answer";
  Duration sent{};
  bool voter = false;  ///< false if the sender is rejoining too
  std::uint64_t term = 0;
  std::uint64_t delivered = 0;  ///< the index up to which the sender has delivered
  static void fields(auto& self, auto& field) {
    field("sent", self.sent);
    field("voter", self.voter);
    field("term", self.term);
    field("delivered", self.delivered);
  }
};

/// A rejoining member asks a candidate whether its replica has executed one of the member's new bundles.
struct BarrierQuery : RecordOf<BarrierQuery> {
  static constexpr std::string_view kName = "atomic_barrier_query";
  static void fields(auto&, auto&) {}
};

struct BarrierAnswer : RecordOf<BarrierAnswer> {
  static constexpr std::string_view kName = "atomic_barrier_answer";
  std::uint64_t executed = 0;  ///< the number of the receiver's last bundle that the sender's replica has executed
  static void fields(auto& self, auto& field) { field("executed", self.executed); }
};

}  // namespace conclave::atomic
