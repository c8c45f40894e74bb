// Follows whether any work is open, for the units of work that families define (core/reporting.hpp).
#pragma once

#include <memory>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "core/reporting.hpp"
#include "core/work_source.hpp"

namespace conclave {

class OpenWork final : public Observer, private WorkLog {
 public:
  /// Borrows the roster.
  explicit OpenWork(const RunFacts& facts) : roster_(facts.roster) {
    for (const MakeWorkSource make : work_sources()) sources_.push_back(make(facts));
  }

  EventKinds interests() const override {
    EventKinds kinds{EventKind::emitted};
    for (const auto& source : sources_) kinds = kinds | source->interests();
    return kinds;
  }
  void observe(const Event& event) override {
    for (const auto& source : sources_)
      if (source->interests().contains(event.kind)) source->observe(event, *this);
    if (event.kind != EventKind::emitted) return;
    for (const WorkTracker track : work_trackers()) track(event, roster_, *this);
  }

  bool any() const { return !open_.empty(); }

 private:
  void begin(std::string_view kind, const Key& key) override { open_.emplace(kind, key); }
  void end(std::string_view kind, const Key& key, bool) override { open_.erase({kind, key}); }
  void completed(std::string_view, Duration) override {}

  const Roster& roster_;
  std::vector<std::unique_ptr<WorkSource>> sources_;
  std::set<std::pair<std::string_view, Key>> open_;
};

}  // namespace conclave
