// Registers how events appear in reports, time series and warnings. Each family does this beside its events, and so can
// a user's protocol:
//
//   const bool registered = add_phrases({{"order_shipped", "ships order {order} to {@customer}"}}) &&
//                           add_work_tracker(track_orders);
//
// A tracker adds a kind of work without new events: `track_orders` calls `log.begin("orders", {placed->order})` for one
// event and `log.end("orders", {shipped->order})` for another. Its units are offered when they begin, and unfinished
// ones give no warning. A phrase shows an unknown field as empty. observers/ledgers/consensus/reporting.cpp is an
// example.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/checker.hpp"

namespace conclave {

/// How an emitted record reads after the name of its agent: `decides {digest} for slot {sequence}`. A field can be
/// nested, `{epoch.term}`, an agent, `{@client}`, a duration, `{~elapsed}`, or an amount in millionths, `{#payment}`.
/// `{tasks|task}` is a count with its noun, which adds an s in the plural. Both strings must be literals.
struct Phrase {
  std::string_view record;
  std::string_view words;
};
bool add_phrases(std::initializer_list<Phrase> added);
const std::vector<Phrase>& phrases();

/// Collects units of work for the `over_time` section of a scenario. `kind` is a literal such as "requests", and
/// becomes a key in over_time.json. Everything happens at the time of the current event.
class WorkLog {
 public:
  /// Identifies one unit among those of its kind.
  using Key = std::array<std::uint64_t, 4>;

  /// Has no effect on work that is already open.
  virtual void begin(std::string_view kind, const Key& key) = 0;
  /// Has no effect unless the work is open. `done` is false for work that failed.
  virtual void end(std::string_view kind, const Key& key, bool done = true) = 0;
  /// Logs work that is only reported when it completes.
  virtual void completed(std::string_view kind, Duration elapsed) = 0;

 protected:
  ~WorkLog() = default;
};

/// Sees every emitted event, and logs those that begin or end work. Returns whether the event is one of its own.
using WorkTracker = bool (*)(const Event& event, const Roster& roster, WorkLog& log);
bool add_work_tracker(WorkTracker tracker);
const std::vector<WorkTracker>& work_trackers();

/// How often one execution has reached a part of a user's code.
struct ReachedCode {
  std::string name;  ///< the name of a function, such as `Node.vote()`, or of a counter
  std::uint64_t count = 0;
  bool is_counter = false;  ///< the entry is a counter that the user has named
};
/// The kind of the note that lists the code with a count of 0. A search gives it once, for all its executions.
inline constexpr std::string_view kUnreachedCode = "unreached_code";
/// The kind of a failed checker's note about the state that it watches. Its value `changes` is a list of sentences.
inline constexpr std::string_view kStateChanges = "state_changes";

/// Watches a run and warns about results that may mislead. Warnings do not change the verdict.
class WarningSource : public Observer {
 public:
  EventKinds interests() const override { return {EventKind::emitted}; }
  /// Called after the last event if the run ends idle (RunEnd::idle), while its agents still exist.
  virtual void note_idle_end() {}
  virtual Advisories advisories(const RunFacts&) const { return {}; }
  /// The texts of advisories(). A source can override these instead, and its texts get the kind kOtherAdvisory.
  virtual std::vector<std::string> warnings(const RunFacts& facts) const {
    return texts_of(advisories(facts).warnings);
  }
  virtual std::vector<std::string> notes(const RunFacts& facts) const { return texts_of(advisories(facts).notes); }
  /// Returns how often each part of the code was reached, including the counts of 0. It is valid after the checkers
  /// have concluded.
  virtual std::vector<ReachedCode> reached() const { return {}; }
};
struct WarningSourceInfo {
  std::string_view name;  ///< the names order the warnings, which must not depend on the order of linking
  /// The source watches the runs in which an agent belongs to this family. With `any`, it watches all runs.
  std::string_view family;
  std::unique_ptr<WarningSource> (*make)();
};
bool add_warning_source(const WarningSourceInfo& info);
const std::vector<WarningSourceInfo>& warning_sources();

template <class Source>
bool add_warning_source(std::string_view name, std::string_view family) {
  return add_warning_source(
      {name, family, []() -> std::unique_ptr<WarningSource> { return std::make_unique<Source>(); }});
}

}  // namespace conclave
