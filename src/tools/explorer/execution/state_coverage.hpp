// The abstract states that an execution reaches, as a set of features. None of them needs a message's meaning:
//
//   - a step: the group, the kind of input, whether a message is a duplicate or was overtaken, and the kinds of output
//   - a kind of message that was sent
//   - two different steps in a row at one agent
//   - the number of agents that have emitted each of the first few distinct events of a kind
//
// If messages have views, a step also records whether its message is older or newer than the receiver's view. If agents
// emit consensus events, the support for the competing values of each slot is a feature too. A conflict between values
// adds finer features: the senders of each kind of message up to then, and the steps that follow.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "tools/explorer/deviation.hpp"

namespace conclave {

/// Whether the event is a vote or a certificate of the phase `checkpoint` or `election`. Its digest is that of a state
/// or of a candidate, and so no rival of a slot's value.
bool supports_checkpoint_or_leader(const Record& event);

struct Scenario;

using StateFeature = std::uint32_t;
/// Features are hashes below this number.
inline constexpr StateFeature kStateFeatures = 1u << 18;

/// The feature that an execution reaches by sending a message with this tag.
StateFeature sending_feature(std::uint32_t tag);

/// The strongest commitment among the events that a step has emitted.
enum class Finality : std::uint8_t { none, certificate, decision };

/// A step in which an agent sent or emitted a record, and that differs from its earlier steps. This excludes repeated
/// heartbeats.
struct NotableStep {
  Time at;
  AgentId agent{};
  const RecordType* sent = nullptr;  ///< the kind of its first message, if it sent any
  std::uint64_t kind = 0;            ///< a hash of its input and outputs, equal for all agents of a group
  Finality finality = Finality::none;
};

struct ReachedStates {
  std::vector<StateFeature> features;  ///< ascending
  std::vector<NotableStep> steps;      ///< ascending by time
  /// The degree of conflict: 1 if a slot had competing values; 2 if one was final while an agent supported another from
  /// a later view; 3 if an agent supported a competing value after that.
  std::uint32_t conflict = 0;
  Time conflict_at{};  ///< when it reached that degree
};

/// Returns an instance number for each agent. Only the slots and events of agents with equal numbers are compared. The
/// first instance of each family has 0, and all numbers are below the number of groups.
std::vector<std::uint32_t> instances_by_agent(const Scenario& scenario);

class StateCoverage final : public Observer {
 public:
  /// Borrows both arguments. `instances` are those of instances_by_agent().
  StateCoverage(const Roster& roster, std::span<const std::uint32_t> instances);

  EventKinds interests() const override;
  void observe(const Event& event) override;
  ReachedStates conclude();

 private:
  struct Sent {
    std::uint32_t tag = 0;
    std::optional<std::uint64_t> view;
  };
  struct AgentState {
    NotableStep step;            ///< the current step; until it ends, `kind` covers only its input
    std::uint64_t outputs = 0;   ///< a set of kinds, as bits
    std::uint64_t subjects = 0;  ///< a hash of the views, slots and events of the outputs
    std::uint64_t previous = 0;  ///< the kind of the last different step
    std::uint64_t view = 0;      ///< the highest view in the agent's sent messages
    std::vector<std::uint64_t> notable;
    std::vector<Sent> sent;  ///< The index is the message's number, because a delivery has no body.
  };
  struct EventContent {
    std::uint64_t hash;
    AgentSet agents;
  };
  struct Rival {
    Digest digest;
    AgentSet holders = 0;    ///< the agents whose latest proposal or vote in the slot is for this value
    std::uint64_t view = 0;  ///< the highest view of such a proposal or vote
    std::uint64_t first_view = 0;
    bool certified = false;
    bool decided = false;
  };
  struct Senders {
    AgentSet agents = 0;
    std::uint64_t first_view = 0;
    bool later_view = false;
  };
  enum class Support { held, certified, decided };

  void begin_step(const Event& event, std::uint64_t input);
  void end_step(AgentState& state);
  std::uint64_t message_input(const Event& event);
  void note_output(const Event& event, const RecordType& kind, std::uint64_t subject);
  void note_emitted(const Event& event);
  void note_support(const Event& event, std::uint64_t slot, std::uint64_t view, const Digest& digest, Support support);
  void raise_conflict(std::uint32_t degree, Time at);
  void reach(std::uint64_t hash);

  const Roster& roster_;
  const std::span<const std::uint32_t> instances_;
  std::vector<AgentState> agents_;
  std::vector<std::uint64_t> next_numbers_;  ///< by receiver and sender: one more than the highest message delivered
  /// The first distinct events of each kind, by the instance and the tag of the event.
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<EventContent>> contents_;
  /// The key is the instance and the slot.
  std::map<std::pair<std::uint32_t, std::uint64_t>, std::vector<Rival>> slots_;
  std::map<std::uint32_t, Senders> senders_;  ///< The key is the message's tag.
  ReachedStates reached_;
};

}  // namespace conclave
