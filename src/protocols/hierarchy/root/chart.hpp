// An organisation that the scenario gives. The root always uses this chart without the absent members, whose places are
// filled as in a designed structure (organisation.hpp).
//
// A failed worker's place stays empty, and a failed manager's goes to the best leader among its reports. The place of
// an elected root is filled from below, until member 0 returns (elector_abdication.cpp). A member that returns gets its
// own place again, and its deputy returns to work. The place of a demoted or dismissed manager stays with its deputy,
// below which it can join as a worker.
//
// A worker without a role gets no place. Neither a job, an overload nor a distant site changes the shape.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/faults/moment.hpp"
#include "core/ids.hpp"
#include "core/params.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/profile.hpp"
#include "protocols/hierarchy/structure.hpp"

namespace conclave {

/// One entry of the option `chart`. Its numbers are ranks in the group.
struct TeamSection {
  std::uint32_t manager = 0;
  NumberRanges reports;
  static const ParamTable& params();
};

/// Says why the teams are not one tree of all members below member 0, and names the member. Empty if they are one.
std::string chart_problem(const std::vector<TeamSection>& teams, std::uint32_t members);

/// A shape with the member at each of its positions.
struct SeatedShape {
  Shape shape;
  std::vector<AgentId> holders;
};

class Chart {
 public:
  /// Requires teams without a chart_problem().
  Chart(const std::vector<TeamSection>& teams, AgentRange group);

  /// The shape with all members.
  Shape shape() const;
  /// The chart of the `present` members, which include `root`. If that is not member 0, the two change places. A
  /// manager that is `barred` works in its own team.
  SeatedShape seat(AgentId root, const Profiles& present, const std::set<AgentId>& barred, bool all_cores) const;

 private:
  /// Each node follows its manager. Workers have a skill, and managers have none.
  std::vector<OrgNode> nodes_;
};

}  // namespace conclave
