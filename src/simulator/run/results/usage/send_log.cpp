#include "simulator/run/results/usage/send_log.hpp"

namespace conclave {

void SendLog::observe(const Event& event) {
  const auto elapsed_ns = static_cast<std::uint64_t>((event.time - last_).count());
  last_ = event.time;
  for (std::uint64_t number : {elapsed_ns, std::uint64_t{event.copy} + 1, event.amount}) {
    for (; number >= 0x80; number >>= 7) varints_.push_back(static_cast<std::uint8_t>(number | 0x80));
    varints_.push_back(static_cast<std::uint8_t>(number));
  }
}

SendLog::Totals SendLog::within(TimeWindow period) const {
  auto next = varints_.begin();
  const auto take = [&next] {
    std::uint64_t number = 0;
    for (unsigned shift = 0;; shift += 7) {
      number |= std::uint64_t{*next & 0x7fU} << shift;
      if (*next++ < 0x80) return number;
    }
  };

  Totals totals;
  for (Time time{}; next != varints_.end();) {
    time += Duration(static_cast<std::int64_t>(take()));
    const std::uint64_t receivers = take(), bytes = take();
    if (time < period.from || time > period.until) continue;
    totals.messages += receivers;
    totals.bytes += receivers * bytes;
  }
  return totals;
}

}  // namespace conclave
