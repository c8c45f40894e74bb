// The causes of a failure or of undone work, each with the kind of its evidence. run/causes/run_causes.hpp orders them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"

namespace conclave {

struct RunEnd;

struct RunCause {
  enum Kind : std::uint8_t {
    assumption,    ///< The faults exceeded what a component tolerates, or a quorum was lost.
    quorum_gap,    ///< A cut took the quorum away for a time, which explains only a delay.
    resource,      ///< A link, processor or disk delayed the work.
    setting,       ///< A setting does not suit such a resource.
    reason,        ///< A component has recorded why work failed.
    limit,         ///< Work waited for a configured limit.
    symptom,       ///< Something was counted that any fault or overload can produce.
    circumstance,  ///< A fault or the network did something that need not have mattered.
  };

  /// The options concerned stand in brackets at the end, as in "3 views timed out (`timeout`)".
  std::string text;
  Kind kind = reason;
  Duration timeout{};  ///< If a symptom counts the expiries of a timer, this is its longest value without backoff.
};
using RunCauses = std::vector<RunCause>;

/// A run asks an outcome with this interface instead of calling Outcome::causes(), whose texts count as reasons.
class CauseSource {
 public:
  /// `dissemination` lists the settings of the dissemination layers, such as "`fanout`, `overlay`".
  virtual RunCauses find_causes(const RunEnd& end, std::string_view dissemination) const = 0;

 protected:
  ~CauseSource() = default;
};

}  // namespace conclave
