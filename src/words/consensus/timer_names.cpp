#include "words/consensus/timer_names.hpp"

#include <map>

namespace conclave {

namespace {

std::map<std::string_view, RetryTimer>& retry_timers() {
  static std::map<std::string_view, RetryTimer> by_protocol;
  return by_protocol;
}

}  // namespace

bool declare_retry_timer(std::string_view protocol, RetryTimer timer) {
  return retry_timers().emplace(protocol, timer).second;
}

const RetryTimer* retry_timer_of(std::string_view protocol) {
  const auto found = retry_timers().find(protocol);
  return found == retry_timers().end() ? nullptr : &found->second;
}

}  // namespace conclave
