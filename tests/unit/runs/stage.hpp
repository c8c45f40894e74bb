// A stage for engine tests: agents whose protocol is a function of the test, a scenario written in YAML, and every
// event of the run. SimGrid runs once per process, so ctest gives each test case a process of its own.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/event.hpp"
#include "core/protocol.hpp"
#include "simulator/engine/run.hpp"
#include "simulator/scenario/load.hpp"

namespace conclave::stage {

/// What the agents of the stack `test_actor` do.
using Act = std::function<void(const View&, const Input&, Outbox&)>;

/// A message that is nothing but its size.
struct Parcel : RecordOf<Parcel> {
  static constexpr std::string_view kName = "parcel";
  std::uint32_t label = 0;
  Filler filler;
  static void fields(auto& self, auto& field) {
    field("label", self.label);
    field("filler", self.filler);
  }
};

/// A parcel that takes exactly `bytes` on the wire when the scenario says `header: 0B`. Requires bytes >= 12.
RecordPtr parcel(std::uint32_t bytes, std::uint32_t label = 0);

/// A parcel to be sent from one agent to another.
struct Shipment {
  std::uint32_t from;
  std::uint32_t to;
  std::uint32_t bytes;
  Duration at;
};
using Traffic = std::vector<Shipment>;

struct Recording {
  std::vector<Event> events;
  RunResult result;

  /// Those of one kind at one agent, in order.
  std::vector<Event> of(EventKind kind, std::uint32_t agent) const;
};

/// Runs a scenario of the given YAML body; title, seed 1, stop_at 1h are added where missing. Fails the test on any
/// error.
Recording play(const std::string& yaml, Act act);

/// The same, ended when `poll` says so.
Recording play(const std::string& yaml, Act act, std::function<bool(Time)> poll, unsigned threads = 1);

/// A run without any observer.
RunResult play_unobserved(const std::string& yaml, Act act, unsigned threads = 1);

/// The events of two rehearsals of a scenario, and then of its run.
std::vector<std::vector<Event>> rehearse_twice_and_play(const std::string& yaml, Act act);

/// What `work` returns in a process of its own: SimGrid runs once per process. Fails the test if that one does not end
/// well.
std::string in_child(const std::function<std::string()>& work);

/// Writes a platform file of this process around the body, and returns its path. The caller removes it.
std::string write_platform(const std::string& body);

/// What a scenario's errors are, from the loader or the platform.
std::string refusal(const std::string& yaml);

}  // namespace conclave::stage
