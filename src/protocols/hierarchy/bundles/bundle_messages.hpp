// The messages between the BranchBundlers of a hierarchy, and the note that a member gives to its own.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "core/codec.hpp"
#include "core/record.hpp"

namespace conclave {

/// Several messages for one member, which handles them in their order and as one input.
struct HierarchyBundle : RecordOf<HierarchyBundle> {
  static constexpr std::string_view kName = "hierarchy_bundle";
  std::vector<RecordPtr> entries;
  const Record* forwarded_at(std::size_t at) const { return at < entries.size() ? entries[at].get() : nullptr; }
  static void fields(auto& self, auto& field) { field("entries", self.entries); }
};

/// An envelope around a profile or a locate that other members pass on. The author signs it, so they cannot alter it.
struct HierarchyRelayed : RecordOf<HierarchyRelayed> {
  static constexpr std::string_view kName = "hierarchy_relayed";
  AgentId author = kNobody;
  /// The time on the author's clock, by which an elector recognises a replayed profile.
  Time sent;
  RecordPtr body;
  Signature signature;
  static void fields(auto& self, auto& field) {
    field("author", self.author);
    field("sent", self.sent);
    field("body", self.body);
    field("signature", self.signature);
  }
};

/// A member emits this whenever it takes a place. Its BranchBundler consumes it, so it is no event.
struct BranchNeighbours : RecordOf<BranchNeighbours> {
  static constexpr std::string_view kName = "branch_neighbours";
  AgentId manager = kNobody;
  /// The least time between two bundles for the manager. It is zero for a worker.
  Duration gap{};
  /// The member's subordinates, in ascending order.
  std::vector<AgentId> subordinates;
  /// The subordinates and the peers that are managers themselves, in ascending order.
  std::vector<AgentId> managers;
  static void fields(auto&, auto&) {}
};

}  // namespace conclave
