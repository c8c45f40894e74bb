// A family's kind of work that counts wherever its events occur, also if no protocol declares that family.
#pragma once

#include <string_view>
#include <vector>

#include "core/checker.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

class EventWork : public Observer {
 public:
  virtual const WorkAccount& account() const = 0;
  /// Returns the warnings of a run that has reached its end.
  virtual std::vector<Advisory> warnings() const = 0;
};

struct EventWorkInfo {
  std::string_view family;
  /// Returns the instance in the run's WorkRecorder, which it requires.
  const EventWork& (*source)(const RunFacts& facts);
};

/// Sources register themselves here.
inline std::vector<EventWorkInfo>& event_work_kinds() {
  static std::vector<EventWorkInfo> kinds;
  return kinds;
}

}  // namespace conclave
