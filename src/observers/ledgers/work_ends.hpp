// Says which event ends a unit of work, so that run/waits/ can begin the unit's critical path at that event's step.
// Only a run that measures its waits asks. A source that sets WorkUnit::end_event needs no rule.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/event.hpp"

namespace conclave {

/// The members of a WorkUnit that an event names. The unit ends with the event if it ends at the event's time. All
/// marks of one kind of work must leave the same members out.
struct WorkEndMark {
  std::string_view kind;  ///< It is empty if the event ends nothing. It may borrow from the event.
  std::optional<AgentId> owner{};
  std::optional<std::uint64_t> number{};
  std::optional<AgentId> peer{};
};

struct WorkEndRule {
  std::uint32_t tag;                        ///< The tag of a kind of record.
  WorkEndMark (*mark)(const Event& event);  ///< It requires an emitted record of that kind.
};

/// The families add their rules before main(), beside their other stages in outcomes/stages/.
inline std::vector<WorkEndRule>& work_end_rules() {
  static std::vector<WorkEndRule> rules;
  return rules;
}

/// `Mark` is a lambda without captures, which takes the emitting agent and the record.
template <class Kind, class Mark>
bool add_work_end_rule(Mark) {
  work_end_rules().push_back({kRecordTag<Kind>, [](const Event& event) -> WorkEndMark {
                                return Mark()(event.agent, *event.record->as<Kind>());
                              }});
  return true;
}

}  // namespace conclave
