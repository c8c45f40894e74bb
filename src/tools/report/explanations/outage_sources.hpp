// Finds the outage behind a stop or a lost message, which the events of a trace do not name.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/options/time_window.hpp"
#include "tools/report/causality/causal_rows.hpp"

namespace conclave {

class OutageSources {
 public:
  struct Outage {
    std::size_t position = 0;  ///< The functions return this number for the outage.
    TimeWindow window;
    bool is_of_host = false;
    /// The agents that it can have stopped, or whose access link it cuts, in ascending order. Empty for another link.
    std::vector<std::uint32_t> agents{};
  };

  void add(Outage outage) { outages_.push_back(std::move(outage)); }

  /// The outages that keep the agent's host off at this time.
  std::vector<std::size_t> of_agent(std::uint32_t number, Time at) const;
  /// The outages that can have caused the row. A message with an outage at both ends counts for its receiver's. There
  /// are several if they overlap on one host or link, or if one is of a link without agents: a trace has no routes.
  std::vector<std::size_t> of_row(const CausalTraceRow& row) const;

 private:
  std::vector<Outage> outages_;
};

}  // namespace conclave
