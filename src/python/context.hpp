// The context of the running Python code: its component and agent, and the operations that it may use.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "core/checker.hpp"
#include "core/clock.hpp"
#include "core/protocol.hpp"
#include "observe/fault_timeline.hpp"
#include "protocols/delivery/multicaster.hpp"
#include "python/cpython/object.hpp"

namespace conclave::python {

struct Component;
class ConsensusClients;
class EventLoop;
class ModelCalls;
class OpenQuestions;

/// The two ways in which a layer lets a message through.
class LayerPassage {
 public:
  /// Passes a received message to the inner protocol.
  virtual void deliver(AgentId from, const RecordPtr& body) = 0;
  /// Passes the message that is being sent on to its receivers.
  virtual void forward(RecordPtr body) = 0;
  /// Whether the option `kinds` lists this kind.
  virtual bool names_kind(std::string_view kind) const = 0;

 protected:
  ~LayerPassage() = default;
};

/// A record together with its Python object, so that the object need not be converted back.
struct KnownRecord {
  Object object;
  RecordPtr record;
};

/// Borrows everything. Members that do not apply are null.
struct Context {
  Random* random = nullptr;  ///< The source of `random`, `uuid` and `os.urandom`. It is never null.
  const Component* component = nullptr;
  const Roster* roster = nullptr;
  AgentId self = kNobody;
  std::optional<Time> now{};
  Object* seeded_generators = nullptr;  ///< those of the running instance; see Instance

  // In a step of a protocol or a layer.
  const View* view = nullptr;
  Outbox* out = nullptr;
  std::uint32_t layer = 0;
  Multicaster multicaster{};
  LayerPassage* passage = nullptr;
  std::shared_ptr<void>* family_state = nullptr;  ///< The state that a family's helpers keep for this agent.
  ModelCalls* model_calls = nullptr;
  ConsensusClients* clients = nullptr;
  OpenQuestions* questions = nullptr;
  EventLoop* loop = nullptr;
  KnownRecord input{};
  KnownRecord last_signed{};

  // In a checker or an outcome.
  const Event* event = nullptr;
  const FaultTimeline* faults = nullptr;

  /// Returns the simulator's time, which can differ from `now`: during a step, that is read from the agent's clock.
  std::optional<Time> true_now() const { return view ? true_time(*view) : now; }
};

/// Makes a context the current one. Scopes nest, because a layer's step contains that of its protocol.
class ContextScope {
 public:
  explicit ContextScope(Context& context) : outer_(std::exchange(current_, &context)) { entries_ += outer_ ? 0 : 1; }
  ~ContextScope() { current_ = outer_; }
  ContextScope(const ContextScope&) = delete;
  ContextScope& operator=(const ContextScope&) = delete;

  /// Returns null while no code of a user runs.
  static Context* current() { return current_; }
  /// Counts the outermost scopes. As long as the count is unchanged, the same call of Python is running.
  static std::uint64_t entries() { return entries_; }

 private:
  inline static Context* current_ = nullptr;
  inline static std::uint64_t entries_ = 0;
  Context* const outer_;
};

/// True during a garbage collection, whose time depends on earlier runs in this process.
inline bool collecting_garbage = false;

/// The current context. Throws UserError unless it is that of a step of a protocol or a layer.
Context& current_step();

/// Returns the record of the step's input or of its last signed message, if the object represents it and is unchanged.
/// Otherwise it returns null.
RecordPtr unchanged_record(Py object);

/// Returns the record of a message, which must not be None. It is converted unless the current context knows it.
RecordPtr known_record(Py object);

}  // namespace conclave::python
