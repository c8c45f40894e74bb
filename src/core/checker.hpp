// A checker judges a run by its events. It keeps its own model of the truth and never sees an agent's state.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/crypto.hpp"
#include "core/event.hpp"
#include "core/ideal_network.hpp"
#include "core/roster.hpp"
#include "core/time.hpp"

namespace conclave {

class FaultRecorder;

/// What a checker or an outcome may know before the run.
struct RunFacts {
  const Roster& roster;
  std::uint64_t seed;
  Time heal_at;  ///< from here on the network delivers; kStartOfRun when nothing is broken
  Time stop_at;  ///< the run ends here at the latest
  SignatureScheme signatures = SignatureScheme::ed25519;  ///< with the seed they give the public keys
  const NetworkEstimate& estimate = ideal_network();      ///< see core/estimate.hpp
  /// Records the run's faults for all observers (observe/fault_timeline.hpp). Without it, each records them itself.
  FaultRecorder* faults = nullptr;
};

/// How the run came to its end.
struct RunEnd {
  Time at;
  bool interrupted;  ///< by the user: promises about the whole run cannot be judged
};

/// An event by its place in the stream, which is also how the trace calls it.
struct EventPlace {
  EventPlace() = default;
  EventPlace(const Event& event) : time(event.time), agent(event.agent), number(event.number) {}
  Time time{};
  AgentId agent = kNobody;
  std::uint64_t number = 0;
};

/// Such as {"slot", 7}. The words outlive the checker.
using Things = std::vector<std::pair<std::string_view, std::uint64_t>>;

/// What a verdict is about, for programs: searches, reports, tests.
struct Subject {
  std::vector<AgentId> agents;     ///< who did it first
  Things things;                   ///< by their numbers
  std::vector<EventPlace> events;  ///< that show it
};

struct Verdict {
  bool holds = true;
  std::string detail;                     ///< the story: what was checked, or what went wrong, when and where
  std::optional<std::uint64_t> judged{};  ///< cases that were looked at; nothing from a checker that does not count
  Subject subject{};                      ///< of a violation
};

class Checker : public Observer {
 public:
  EventKinds interests() const override { return {EventKind::emitted}; }
  virtual Verdict conclude(const RunEnd& end) = 0;
  /// Valid after conclude(). A run prints each warning after the checker's name, if the verdict holds.
  virtual std::vector<std::string> warnings() const { return {}; }
  /// The same for advice that does not fail `--strict`. It is printed whatever the verdict is.
  virtual std::vector<std::string> notes() const { return {}; }
};

}  // namespace conclave
