#include "process/in_child.hpp"

#include <chrono>
#include <stdexcept>
#include <utility>

#include "process/interrupt.hpp"

namespace conclave {

namespace {

/// Such jobs end by themselves; this only stops one that hangs.
constexpr std::chrono::hours kJobLimit{24 * 30};

}  // namespace

std::optional<std::string> in_child(const Workers::Job& job) {
  Workers worker(1, kJobLimit);
  worker.start(0, job);
  bool told = false;
  while (!worker.idle()) {
    if (interrupt_asked && !std::exchange(told, true)) worker.interrupt();
    for (Workers::Ended& ended : worker.wait()) {
      if (ended.crash.empty()) return std::move(ended.output);
      if (interrupt_asked) return std::nullopt;
      throw std::runtime_error(ended.crash);
    }
  }
  throw std::logic_error("a job has ended without a word");
}

}  // namespace conclave
