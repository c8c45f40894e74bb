#include "host/process_state.hpp"

#include "core/protocol.hpp"

namespace conclave {

namespace {

bool erase_one(std::multiset<WorkKey>& keys, WorkKey key) {
  const auto found = keys.find(key);
  if (found == keys.end()) return false;
  keys.erase(found);
  return true;
}

}  // namespace

void ProcessState::track(const Effect& effect) {
  std::visit(Overload{[&](const SetTimer& set) { timers_.insert(set.key); },
                      [&](const CancelTimer& cancel) { timers_.erase(cancel.key); },
                      [&](const Compute& compute) { work_.insert(compute.key); },
                      [&](const Transfer& transfer) { work_.insert(transfer.key); }, [](const auto&) {}},
             effect);
}

bool ProcessState::work_finished(WorkKey key) {
  if (erase_one(orphaned_work_, key)) return false;
  erase_one(work_, key);
  return true;
}

void ProcessState::end(Outbox& out) {
  for (const TimerKey key : timers_) out.cancel_timer(key);
  timers_.clear();
  orphaned_work_.merge(work_);
}

}  // namespace conclave
