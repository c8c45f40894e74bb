#include "performance/bench/three_phases.hpp"

#include <fmt/format.h>

#include <cmath>
#include <ctime>
#include <stdexcept>

namespace conclave::bench {

double ThreePhases::next_gap() {
  constexpr double kMeanSeconds = 1e-3;
  constexpr int kBits = 53;
  return -kMeanSeconds * std::log1p(-std::ldexp(static_cast<double>(random_.next() >> (64 - kBits)), -kBits));
}

bool ThreePhases::issue() {
  const auto slot = static_cast<std::uint32_t>(issued_seconds_.size());
  issued_seconds_.push_back(now_seconds());
  send(kClient, 0, {Kind::request, slot});
  return slot + 1 < kRequests;
}

void ThreePhases::handle(std::uint32_t self, Message message) {
  constexpr std::uint8_t kQuorum = 4, kEqualReplies = 2;
  delivered_++;
  Slot& slot = slots_[message.slot][self];
  switch (message.kind) {
    case Kind::request: return broadcast(self, {Kind::propose, message.slot});
    case Kind::reply:
      if (++slot.replies == kEqualReplies) latency_sum_seconds_ += now_seconds() - issued_seconds_[message.slot];
      return;
    case Kind::propose: broadcast(self, {Kind::prepare, message.slot}); [[fallthrough]];
    case Kind::prepare: slot.prepares++; break;
    case Kind::commit: slot.commits++; break;
  }
  if (!slot.prepared && slot.prepares >= kQuorum - 1) {
    slot.prepared = true;
    slot.commits++;
    broadcast(self, {Kind::commit, message.slot});
  }
  if (slot.prepared && !slot.committed && slot.commits >= kQuorum) {
    slot.committed = true;
    send(self, kClient, {Kind::reply, message.slot});
  }
}

void ThreePhases::broadcast(std::uint32_t from, Message message) {
  for (std::uint32_t to = 0; to < kReplicas; to++)
    if (to != from) send(from, to, message);
}

Measurement ThreePhases::result() const {
  check_three_phases_latency(latency_sum_seconds_ / kRequests);
  return {static_cast<double>(std::clock()) / CLOCKS_PER_SEC, static_cast<double>(delivered_)};
}

void check_three_phases_latency(double seconds) {
  if (seconds < 5.0e-3 || seconds > 5.1e-3)
    throw std::runtime_error(fmt::format("a request takes {} s; expected 5.0 ms to 5.1 ms", seconds));
}

}  // namespace conclave::bench
