// What the Python code that is running now belongs to, and what it may do.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "core/checker.hpp"
#include "core/clock.hpp"
#include "core/protocol.hpp"
#include "observe/fault_timeline.hpp"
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
  /// To the inner protocol.
  virtual void deliver(AgentId from, const RecordPtr& body) = 0;
  /// To the receivers of the message that is being sent.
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
  Random* random = nullptr;  ///< behind `random`, `uuid` and `os.urandom`; never null
  const Component* component = nullptr;
  const Roster* roster = nullptr;
  AgentId self = kNobody;
  std::optional<Time> now{};

  // In a step of a protocol or a layer.
  const View* view = nullptr;
  Outbox* out = nullptr;
  std::uint32_t layer = 0;
  LayerPassage* passage = nullptr;
  std::shared_ptr<void>* family_state = nullptr;  ///< what a family's helpers keep for this agent
  ModelCalls* model_calls = nullptr;
  ConsensusClients* clients = nullptr;
  OpenQuestions* questions = nullptr;
  EventLoop* loop = nullptr;
  KnownRecord input{};
  KnownRecord last_signed{};

  // In a checker or an outcome.
  const Event* event = nullptr;
  const FaultTimeline* faults = nullptr;

  /// `now` is on the agent's clock during a step.
  std::optional<Time> true_now() const { return view ? true_time(*view) : now; }
};

/// Makes a context the current one. Scopes nest, because a layer's step contains that of its protocol.
class ContextScope {
 public:
  explicit ContextScope(Context& context) : outer_(std::exchange(current_, &context)) { entries_ += outer_ ? 0 : 1; }
  ~ContextScope() { current_ = outer_; }
  ContextScope(const ContextScope&) = delete;
  ContextScope& operator=(const ContextScope&) = delete;

  /// Null while no code of a user runs.
  static Context* current() { return current_; }
  /// Counts outermost scopes. While it stands still, one call of Python is running.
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

/// The record of the step's input or of its last signed message, if the object is that and is unchanged; else null.
RecordPtr unchanged_record(Py object);

/// A message that is not None, converted unless the current context knows its record.
RecordPtr known_record(Py object);

}  // namespace conclave::python
