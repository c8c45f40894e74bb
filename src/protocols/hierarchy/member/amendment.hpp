// Sends a large organisation, or a large branch of it, as its difference from the version that the receiver has. So a
// revision costs bytes in proportion to the change, and heartbeats do not wait behind it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "protocols/hierarchy/messages.hpp"

namespace conclave {

/// Fewer nodes than this fit into a few packets, and are always sent whole.
inline constexpr std::size_t kAmendedNodesMin = 64;

/// A run of the receiver's nodes, and the number of new nodes that follow it.
struct NodeSplice {
  std::uint32_t first = 0;
  std::uint32_t kept = 0;
  std::uint32_t added = 0;
  static void fields(auto& self, auto& field) {
    field("first", self.first);
    field("kept", self.kept);
    field("added", self.added);
  }
};

/// An envelope around a charter or a constitution that lists only the new nodes.
struct HierarchyAmendment : RecordOf<HierarchyAmendment> {
  static constexpr std::string_view kName = "hierarchy_amendment";
  /// A hash of the nodes to which the amendment applies.
  std::uint64_t base = 0;
  std::vector<NodeSplice> splices;
  RecordPtr body;
  Meaning meaning() const { return body ? body->meaning() : Meaning(); }
  static void fields(auto& self, auto& field) {
    field("base", self.base);
    field("splices", self.splices);
    field("body", self.body);
  }
};

/// An elector lacks the version that the root has amended, and asks for the whole organisation.
struct HierarchyCopyRequest : RecordOf<HierarchyCopyRequest> {
  static constexpr std::string_view kName = "hierarchy_copy_request";
  Epoch epoch;
  static void fields(auto& self, auto& field) { field("epoch", self.epoch); }
};

/// Removes from `nodes` those that `base` has, and returns an envelope without a body that restores them. Returns
/// nothing, and leaves `nodes` whole, if they are few or mostly new.
std::optional<HierarchyAmendment> extract_amendment(const std::vector<OrgNode>& base, std::vector<OrgNode>& nodes);

/// Returns `body`, inside the envelope if there is one.
RecordPtr with_amendment(std::optional<HierarchyAmendment> amendment, RecordPtr body);

/// The inverse of extract_amendment(). The result is empty if the amendment is malformed, or is for another base.
std::vector<OrgNode> apply_amendment(const HierarchyAmendment& amendment, const std::vector<OrgNode>& base,
                                     const std::vector<OrgNode>& added);

}  // namespace conclave
