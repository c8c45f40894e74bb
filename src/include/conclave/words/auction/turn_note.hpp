// An auctioneer's note to the outcome about a sale. It is not an event (core/hosting/work_control.hpp).
#pragma once

#include <string_view>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

/// None of the auctioneer's several `tasks` has the name of the sold work's skill, so the sale takes the next in turn.
struct SaleTurnNote : RecordOf<SaleTurnNote> {
  static constexpr std::string_view kName = "sale_turn_note";
  AgentId seller = kNobody;
  static void fields(auto&, auto&) {}
};

}  // namespace conclave
