// A source of work for the run's work ledger that has state of its own, or needs events other than emitted ones. For
// work that begins and ends with emitted events, a WorkTracker (core/reporting.hpp) is enough.
#pragma once

#include <memory>
#include <vector>

#include "core/reporting.hpp"

namespace conclave {

class WorkSource {
 public:
  virtual ~WorkSource() = default;
  virtual EventKinds interests() const = 0;
  /// Gets only the kinds of its interests. Returns whether the event began or ended work.
  virtual bool observe(const Event& event, WorkLog& log) = 0;
};

using MakeWorkSource = std::unique_ptr<WorkSource> (*)(const RunFacts& facts);

inline std::vector<MakeWorkSource>& work_sources() {
  static std::vector<MakeWorkSource> all;
  return all;
}

/// `Source` is constructed from the RunFacts of each run.
template <class Source>
bool add_work_source() {
  work_sources().push_back(
      [](const RunFacts& facts) -> std::unique_ptr<WorkSource> { return std::make_unique<Source>(facts); });
  return true;
}

}  // namespace conclave
