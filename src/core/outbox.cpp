#include "core/outbox.hpp"

#include <stdexcept>

#include "core/hosting/work_control.hpp"

namespace conclave {

template <class Make>
[[gnu::always_inline]] inline void Outbox::add(const Make& make) {
  if (effects_.size() >= kEffectsPerStepMax)
    throw std::length_error("a protocol asked for more than 2^22 effects in one step");
  // What is made first and then moved is read in other pieces than it was written in, and the processor waits for that.
  using Wanted = decltype(make());
  struct InPlace {
    const Make& make;
    [[gnu::always_inline]] operator Wanted() const { return make(); }
  };
  effects_.emplace_back(std::in_place_type<Wanted>, InPlace{make});
}

void Outbox::send(AgentId to, RecordPtr body) {
  add([&] { return Send{Recipients::one(to), std::move(body)}; });
}
void Outbox::broadcast(AgentRange to, RecordPtr body) {
  add([&] { return Send{Recipients::range(to), std::move(body)}; });
}
void Outbox::multicast(std::vector<AgentId> to, RecordPtr body) {
  add([&] { return Send{Recipients::list(std::move(to)), std::move(body)}; });
}
void Outbox::set_timer(TimerKey key, Duration after) {
  add([&] { return SetTimer{key, after}; });
}
void Outbox::set_timer_after_send(TimerKey key, Duration after) {
  add([&] { return SetTimer{key, after, after - after / 8}; });
}
void Outbox::cancel_timer(TimerKey key) {
  add([&] { return CancelTimer{key}; });
}
void Outbox::compute(WorkKey key, std::uint64_t flops) {
  add([&] { return Compute{key, flops}; });
}
void Outbox::cancel_work(WorkKey key) {
  emit(WorkControl{.key = key});
}
void Outbox::transfer(WorkKey key, AgentId to, std::uint64_t bytes, RecordPtr body) {
  add([&] { return Transfer{key, to, bytes, std::move(body)}; });
}
void Outbox::emit_record(RecordPtr event) {
  add([&] { return Emit{std::move(event)}; });
}

void Outbox::put(const Effect& effect) {
  std::visit([this](const auto& wanted) { add([&] { return wanted; }); }, effect);
}
void Outbox::put(Effect&& effect) {
  std::visit([this](auto& wanted) { add([&] { return std::move(wanted); }); }, effect);
}

void Outbox::clear() {
  effects_.clear();
  spent_ = Duration::zero();
}

}  // namespace conclave
