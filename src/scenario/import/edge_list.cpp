#include "scenario/import/edge_list.hpp"

namespace conclave {

EdgeList read_edge_list(std::string_view, const Roster&, std::span<const AgentRange>) {
  throw TableError("edge lists cannot be read yet");
}

}  // namespace conclave
