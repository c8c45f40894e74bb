#include "protocols/hierarchy/root/ledger.hpp"

namespace conclave {

TaskLedger::TaskLedger(AgentId owner, HierarchyJobPtr job, Time began, std::vector<Duration> urgency)
    : owner_(owner),
      job_(std::move(job)),
      began_(began),
      urgency_(std::move(urgency)),
      successors_(job_->tasks.size()),
      missing_(job_->tasks.size()),
      state_(job_->tasks.size(), State::open),
      open_(job_->tasks.size()) {
  for (std::uint32_t task = 0; task < job_->tasks.size(); task++) {
    missing_[task] = job_->tasks[task].after.size();
    for (const std::uint32_t before : job_->tasks[task].after) successors_[before].push_back(task);
    if (missing_[task] == 0) ready_.push_back(task);
  }
}

std::vector<std::uint64_t> TaskLedger::input_bytes(std::uint32_t task) const {
  std::vector<std::uint64_t> bytes;
  for (std::size_t i = 0; i < job_->tasks[task].after.size(); i++) bytes.push_back(bytes_taken(job_->tasks, task, i));
  return bytes;
}

std::vector<TaskLedger::Settled> TaskLedger::settle(std::uint32_t task, bool completed, std::uint64_t value,
                                                    std::string reason) {
  std::vector<Settled> settled;
  if (task >= state_.size() || state_[task] != State::open) return settled;
  state_[task] = completed ? State::completed : State::failed;
  open_--;
  settled.push_back({task, completed, std::move(reason)});
  if (completed) {
    sum_ += value;
    for (const std::uint32_t later : successors_[task])
      if (--missing_[later] == 0 && state_[later] == State::open) ready_.push_back(later);
    return settled;
  }
  failed_.insert(task);
  for (const std::uint32_t later : successors_[task]) {
    auto more = settle(later, false, 0, "what it needs has failed");
    settled.insert(settled.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
  }
  return settled;
}

}  // namespace conclave
