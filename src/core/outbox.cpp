#include "core/outbox.hpp"

#include <stdexcept>

namespace conclave {

template <class Wanted>
[[gnu::always_inline]] inline void Outbox::add(Wanted&& effect) {
  if (effects_.size() >= kEffectsPerStepMax)
    throw std::length_error("a protocol asked for more than 2^22 effects in one step");
  effects_.emplace_back(std::forward<Wanted>(effect));
}

void Outbox::send(AgentId to, RecordPtr body) {
  add(Send{Recipients::one(to), std::move(body)});
}
void Outbox::broadcast(AgentRange to, RecordPtr body) {
  add(Send{Recipients::range(to), std::move(body)});
}
void Outbox::multicast(std::vector<AgentId> to, RecordPtr body) {
  add(Send{Recipients::list(std::move(to)), std::move(body)});
}
void Outbox::set_timer(TimerKey key, Duration after) {
  add(SetTimer{key, after});
}
void Outbox::cancel_timer(TimerKey key) {
  add(CancelTimer{key});
}
void Outbox::compute(WorkKey key, std::uint64_t flops) {
  add(Compute{key, flops});
}
void Outbox::transfer(WorkKey key, AgentId to, std::uint64_t bytes, RecordPtr body) {
  add(Transfer{key, to, bytes, std::move(body)});
}
void Outbox::emit_record(RecordPtr event) {
  add(Emit{std::move(event)});
}

void Outbox::put(Effect effect) {
  // Moving a variant looks up what to do; most effects are messages.
  Send* send = std::get_if<Send>(&effect);
  send ? add(std::move(*send)) : add(std::move(effect));
}

void Outbox::clear() {
  effects_.clear();
  spent_ = Duration::zero();
}

}  // namespace conclave
