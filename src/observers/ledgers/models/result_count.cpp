#include "observers/ledgers/models/result_count.hpp"

#include <cmath>

#include "words/models/truncated_answer.hpp"

namespace conclave {

ShareInterval wilson_interval(std::uint64_t successes, std::uint64_t trials, double weight) {
  constexpr double kZ = 1.959963984540054;
  const auto n = static_cast<double>(trials) * weight;
  const auto hits = static_cast<double>(successes) * weight;
  const double centre = (hits + kZ * kZ / 2) / (n + kZ * kZ);
  const double half = kZ * std::sqrt(hits * (n - hits) / n + kZ * kZ / 4) / (n + kZ * kZ);
  return {successes == 0 ? 0 : centre - half, successes == trials ? 1 : centre + half};
}

bool ResultCount::observe(const Event& event) {
  if (!roster_.truthful(event.agent)) return false;
  if (const auto* wanted = event.record->as<ResultWanted>()) {
    announces_[index(event.agent)] = true;
    if (!open_.insert({index(event.agent), wanted->task}).second) return false;
    unfinished_++;
    add_result(wanted->task);
  } else if (const auto* done = event.record->as<TaskCompleted>(); done && close(event.agent, done->task)) {
    remove_result(done->task);
    has_plain_completion_ = true;
  } else if (const auto* accepted = event.record->as<ResultAccepted>();
             accepted && close(event.agent, accepted->task)) {
    if (has_truncated_answer(*accepted)) {
      truncated_++;
    } else if (key_.is_right(*accepted)) {
      correct_++;
    } else {
      wrong_++;
    }
    return true;
  } else if (const auto* lost = event.record->as<ResultAbandoned>(); lost && close(event.agent, lost->task)) {
    abandoned_++;
    return true;
  }
  return false;
}

void ResultCount::add_result(TaskKey task) {
  sum_of_squares_ += 2 * std::uint64_t{results_of_task_[{task}]++} + 1;
}

void ResultCount::remove_result(TaskKey task) {
  const std::uint32_t left = --results_of_task_[{task}];
  sum_of_squares_ -= 2 * std::uint64_t{left} + 1;
  if (left == 0) results_of_task_.erase({task});
}

bool ResultCount::close(AgentId owner, TaskKey task) {
  if (!announces_[index(owner)]) {
    add_result(task);
    return true;
  }
  if (!open_.erase({index(owner), task})) return false;
  unfinished_--;
  return true;
}

}  // namespace conclave
