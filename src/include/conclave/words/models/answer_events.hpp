// Answers of language models, and the events about them. An answer is an opaque number: a protocol can compare two
// answers, but only checkers and outcomes know the right one (answers.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/random.hpp"
#include "core/record.hpp"

namespace conclave {

/// Both types hold values below 2^53, so that readers of JSON keep them exact.
using TaskKey = std::uint64_t;
using Answer = std::uint64_t;
inline constexpr Answer kNoAnswer = 0;

/// The key of task `part` of the `number`-th request of the agent with rank `source` in its group. It does not depend
/// on who works on the task, so two designs with one workload face the same tasks.
constexpr TaskKey task_key(std::uint64_t source, std::uint64_t number, std::uint64_t part = 0) {
  return mix(mix(mix(source + 1) + number) + part) >> 11;
}

struct TaskAnswer {
  TaskKey task = 0;
  Answer answer = kNoAnswer;
  auto operator<=>(const TaskAnswer&) const = default;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("answer", self.answer);
  }
};

/// A task or a job for which an agent has emitted ResultWanted.
struct OwnedTask {
  AgentId owner = kNobody;
  TaskKey task = 0;
};

/// A model has answered a task.
struct AnswerGiven : RecordOf<AnswerGiven> {
  static constexpr std::string_view kName = "answer_given";
  TaskKey task = 0;
  std::uint64_t sample = 0;
  Answer answer = kNoAnswer;
  std::string model;
  std::string kind;
  double accuracy = 1;  ///< The value of the option `accuracy` that applied.
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("sample", self.sample);
    field("answer", self.answer);
    field("model", self.model);
    field("kind", self.kind);
    field("accuracy", self.accuracy);
  }
};

/// A model has reviewed an answer.
struct ReviewGiven : RecordOf<ReviewGiven> {
  static constexpr std::string_view kName = "review_given";
  TaskKey task = 0;
  std::uint64_t sample = 0;
  Answer answer = kNoAnswer;
  bool accepted = false;
  std::string kind;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("sample", self.sample);
    field("answer", self.answer);
    field("accepted", self.accepted);
    field("kind", self.kind);
  }
};

/// The agent needs a result for a task or a job. This begins the task in the results, and ResultAccepted,
/// ResultAbandoned or TaskCompleted ends it. It serves the agent's request n if its key is task_key(rank, n).
struct ResultWanted : RecordOf<ResultWanted> {
  static constexpr std::string_view kName = "result_wanted";
  TaskKey task = 0;
  static void fields(auto& self, auto& field) { field("task", self.task); }
};

/// The agent takes a result as final. It is correct if `answer`, unless that is kNoAnswer, and all `parts` are right.
struct ResultAccepted : RecordOf<ResultAccepted> {
  static constexpr std::string_view kName = "result_accepted";
  static constexpr bool kDecision = true;
  TaskKey task = 0;
  Answer answer = kNoAnswer;
  std::vector<TaskAnswer> parts;  ///< For a job, all its tasks that a model answered.
  bool reviewed = false;          ///< The agent's rule requires that a reviewer has accepted each of these answers.
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("answer", self.answer);
    field("parts", self.parts);
    field("reviewed", self.reviewed);
  }
};

/// The agent has completed a task without an answer that could be judged. The task does not count towards accuracy.
struct TaskCompleted : RecordOf<TaskCompleted> {
  static constexpr std::string_view kName = "task_completed";
  TaskKey task = 0;
  static void fields(auto& self, auto& field) { field("task", self.task); }
};

/// The agent gives up a task or a job without a result.
struct ResultAbandoned : RecordOf<ResultAbandoned> {
  static constexpr std::string_view kName = "result_abandoned";
  TaskKey task = 0;
  std::string reason;
  static void fields(auto& self, auto& field) {
    field("task", self.task);
    field("reason", self.reason);
  }
};

}  // namespace conclave
