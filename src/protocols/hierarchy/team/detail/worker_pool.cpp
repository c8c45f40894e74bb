#include "protocols/hierarchy/team/detail/worker_pool.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "core/assert.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"
#include "words/hierarchy/pool_events.hpp"

namespace conclave {

const ParamTable& ElasticSection::params() {
  static const auto table =
      Params<ElasticSection>()
          .add("least", &ElasticSection::least, "number of workers that are ready at the start and never stop")
          .require("start_up", &ElasticSection::start_up, "time from the request for a worker until it is ready")
          .require("keep_alive", &ElasticSection::keep_alive, "time for which an idle worker stays ready");
  return table;
}

Duration WorkerPool::wait_for(AgentId worker, Time now) const {
  switch (state_of(worker)) {
    case State::off: return rules_.start_up;
    case State::starting: return std::max(Duration(), workers_.at(worker).due.value_or(now) - now);
    default: return {};
  }
}

void WorkerPool::add(const Step& step, AgentId worker, bool is_ready) {
  CONCLAVE_ASSERT(!has(worker));
  workers_[worker] = {is_ready ? State::ready : State::off};
  if (is_ready) announce(step, worker, kWorkerReady);
}

void WorkerPool::start(const Step& step, AgentId worker) {
  CONCLAVE_ASSERT(!is_on(worker));
  workers_.at(worker) = {State::starting, step.now + rules_.start_up};
  announce(step, worker, kWorkerStarting);
  set_timer(step, worker);
}

void WorkerPool::stop(const Step& step, AgentId worker) {
  CONCLAVE_ASSERT(is_on(worker));
  Worker& known = workers_.at(worker);
  if (known.due && !known.has_expired) step.out.cancel_timer(timer_of(worker, known.state));
  known = {};
  announce(step, worker, kWorkerOff);
}

bool WorkerPool::note_restart(const Step& step, AgentId worker, Time restarted) {
  const auto [known, is_first] = restarts_.try_emplace(worker, restarted);
  if (!is_first && std::exchange(known->second, restarted) == restarted) return false;

  if (is_on(worker)) stop(step, worker);
  return true;
}

void WorkerPool::note_idle(const Step& step, AgentId worker, bool is_idle) {
  Worker& known = workers_.at(worker);
  CONCLAVE_ASSERT(known.state == State::ready);
  if (is_idle == known.due.has_value()) return;

  if (is_idle) {
    known.due = step.now + rules_.keep_alive;
    set_timer(step, worker);
  } else {
    step.out.cancel_timer(timer_of(worker, known.state));
    known = {State::ready};
  }
}

void WorkerPool::on_timer(const Step& step, TimerKey key) {
  // The timer may be that of an earlier term's pool.
  const auto known = workers_.find(agent(key.id));
  if (known == workers_.end() || !known->second.due || key.name != timer_of(known->first, known->second.state).name)
    return;

  if (known->second.state == State::ready) {
    known->second.has_expired = true;
  } else {
    known->second = {State::ready};
    announce(step, known->first, kWorkerReady);
  }
}

void WorkerPool::restart(const Step& step) const {
  for (const auto& [worker, known] : workers_)
    if (known.due) set_timer(step, worker);
}

void WorkerPool::set_timer(const Step& step, AgentId worker) const {
  const Worker& known = workers_.at(worker);
  step.out.set_timer(timer_of(worker, known.state), std::max(Duration(), known.due.value_or(step.now) - step.now));
}

TimerKey WorkerPool::timer_of(AgentId worker, State state) {
  return {.name = state == State::starting ? MemberTimer::kStartUp : MemberTimer::kKeepAlive, .id = index(worker)};
}

void WorkerPool::announce(const Step& step, AgentId worker, std::string_view state) {
  step.out.emit(PoolChanged{.epoch = step.epoch, .worker = worker, .state = std::string(state)});
}

}  // namespace conclave
