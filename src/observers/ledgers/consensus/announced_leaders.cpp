// A replica that enters a view names its leader.

#include "core/groups/leader_events.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

std::optional<AnnouncedLeader> leader_of_entered_view(const Record& event) {
  const auto* entered = event.as<ViewEntered>();
  if (!entered) return std::nullopt;
  return AnnouncedLeader{entered->view, entered->leader};
}

const bool registered = declare_leader_event(leader_of_entered_view);

}  // namespace
}  // namespace conclave
