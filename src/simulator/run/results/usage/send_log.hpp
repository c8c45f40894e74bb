// Records when messages were sent. The period of the work, in which they count, is known only after the run.
#pragma once

#include <cstdint>
#include <deque>

#include "core/event.hpp"
#include "core/options/time_window.hpp"

namespace conclave {

/// Takes about 6 bytes for each send or broadcast.
class SendLog final : public Observer {
 public:
  struct Totals {
    std::uint64_t messages = 0;
    std::uint64_t bytes = 0;
  };

  EventKinds interests() const override { return {EventKind::sent}; }
  void observe(const Event& event) override;

  /// Includes both ends of the period.
  Totals within(TimeWindow period) const;

 private:
  std::deque<std::uint8_t> varints_;  ///< for each send: the time since the last, its receivers and its size
  Time last_{};
};

}  // namespace conclave
