#include "protocols/consensus/reconnection_watch.hpp"

namespace conclave {

void ReconnectionWatch::on_reconnected(std::uint64_t height, Outbox& out) {
  height_ = height;
  out.set_timer(timer_, kRest);
}

bool ReconnectionWatch::on_timer(std::uint64_t height, bool is_idle, Outbox& out) {
  if (is_idle && height == height_) return true;

  height_ = height;
  out.set_timer(timer_, kRest);
  return false;
}

}  // namespace conclave
