// Both sides of Agent.ask(). A question and its answer travel in envelopes with one number
// (`conclave/_components/_asks.py`).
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
  /// The call has stopped waiting, for whichever reason.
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
  /// Beyond it, the oldest can no longer be answered.
  static constexpr std::size_t kCountMax = std::size_t{1} << 20;

  void add(AgentId asker, const Object& question, std::uint64_t number);
  /// Removes the one with this number, or without a number the oldest with this object. Returns its number.
  std::optional<std::uint64_t> take(AgentId asker, Py question, std::optional<std::uint64_t> number);

 private:
  /// By asker, question and position in the order of arrival.
  std::map<std::tuple<AgentId, Py, std::uint64_t>, std::uint64_t> numbers_;
  std::map<std::uint64_t, std::pair<AgentId, Object>> by_arrival_;
  std::uint64_t arrivals_ = 0;
};

}  // namespace conclave::python
