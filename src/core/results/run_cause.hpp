// The causes of a failure or of undone work, each with the kind of its evidence. run/causes/run_causes.hpp orders them.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// An option that a cause concerns.
struct CauseOption {
  CauseOption(const char* its_name, const char* its_remark = "") : name(its_name), remark(its_remark) {}
  explicit CauseOption(std::string_view its_name) : name(its_name) {}

  std::strong_ordering operator<=>(const CauseOption&) const = default;

  std::string name;
  std::string remark{};  ///< It is printed directly after the name, as in "`retry` of the owner".
};
using CauseOptions = std::vector<CauseOption>;

struct RunCause {
  /// Causes are listed in this order, except that reasons, limits and symptoms keep the order of their outcome.
  enum Kind : std::uint8_t {
    assumption,    ///< The faults exceeded what a component tolerates, or a quorum was lost.
    quorum_gap,    ///< A cut took the quorum away for a time, which explains only a delay.
    waits,         ///< The critical paths of the late units divide their latency.
    resource,      ///< A link, processor or disk delayed the work.
    setting,       ///< A setting does not suit such a resource.
    reason,        ///< A component has recorded why work failed.
    limit,         ///< Work waited for a configured limit.
    symptom,       ///< Something was counted that any fault or overload can produce.
    circumstance,  ///< A fault or the network did something that need not have mattered.
  };

  /// The fault that a cause describes. The test of causes can rule it out.
  enum class Fault : std::uint8_t { none, of_agents, link_limit, link_delay };

  /// Returns the text with the options in brackets, as in "3 views timed out (`timeout`)".
  std::string sentence() const {
    std::string listed;
    for (const CauseOption& option : options)
      listed += (listed.empty() ? " (`" : ", `") + option.name + "`" + option.remark;
    return listed.empty() ? text : text + listed + ")";
  }

  /// Returns this cause with `start` before its text, which must then be the rest of a clause.
  RunCause completing(const std::string& start) const {
    RunCause whole = *this;
    whole.text = start + text;
    return whole;
  }

  std::strong_ordering operator<=>(const RunCause&) const = default;

  std::string text{};  ///< It does not include `options`.
  Kind kind = reason;
  CauseOptions options{};
  Fault fault = Fault::none;
};
using RunCauses = std::vector<RunCause>;

}  // namespace conclave
