// Both sides of Agent.ask(). A question and its answer travel in envelopes with one number
// (`conclave/_components/_asks.py`).
//
// Agent.ask() is a coroutine. If it returned a future, gather() would need no task for it, which saved 18% in a
// prototype. But it would then send before it is awaited, which changes the order of events, and create_task() would
// reject it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "python/cpython/object.hpp"

namespace conclave::python {

class EventLoop;

/// The calls of one agent that wait for their answers.
class PendingAsks {
 public:
  /// Sends the question. Returns its number, and a future that gets the answer, or None after the timeout.
  std::pair<std::uint64_t, Object> begin(EventLoop& loop, Py receiver, Py question, Py timeout);
  void take_answer(AgentId sender, std::uint64_t number, Py answer) const;
  /// Call it when the call has stopped waiting, for whichever reason.
  void end(EventLoop& loop, std::uint64_t number);
  void end_all(EventLoop& loop);

 private:
  struct Pending {
    AgentId receiver;
    Object future;
    std::optional<std::uint64_t> timer;
  };
  std::map<std::uint64_t, Pending> pending_;
};

/// The questions that one agent has received and not answered. Several can share one message object.
class OpenQuestions {
 public:
  /// Beyond this number, the oldest question can no longer be answered.
  static constexpr std::size_t kCountMax = std::size_t{1} << 20;

  void add(AgentId asker, const Object& question, std::uint64_t number);
  /// Removes the question with this number, or without a number the oldest with this object. Returns its number.
  std::optional<std::uint64_t> take(AgentId asker, Py question, std::optional<std::uint64_t> number);

 private:
  /// The number of each question, by asker, object and position in the order of arrival.
  std::map<std::tuple<AgentId, Py, std::uint64_t>, std::uint64_t> numbers_;
  std::map<std::uint64_t, std::pair<AgentId, Object>> by_arrival_;
  std::uint64_t arrivals_ = 0;
};

}  // namespace conclave::python
