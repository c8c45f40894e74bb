// The calls that the parts of a member make to the member. They are synchronous, and each can re-enter the part that
// makes it: a result can cause a reorganisation, which assigns tasks. A unit test implements them to run a part alone.
#pragma once

#include <vector>

#include "core/protocol.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {

class ReorganiserCallbacks {
 public:
  /// Takes the root's place in `nodes` for the known epoch, and sends charters to the branches that have changed.
  virtual void take_root_place(const View& view, std::vector<OrgNode> nodes, bool in_teams, Outbox& out) = 0;

 protected:
  ~ReorganiserCallbacks() = default;
};

}  // namespace conclave
