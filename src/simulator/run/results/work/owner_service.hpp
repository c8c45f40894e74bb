// Finds the owners that a system has stopped serving. An outage of some owners leaves no gap in the totals of the work.
#pragma once

#include <bitset>
#include <cstddef>
#include <map>

#include "observers/ledgers/work_account.hpp"

namespace conclave {

class OwnerService {
 public:
  /// Requires a period of the offers that is not empty.
  OwnerService(const WorkAccount& account, Time end, TimeWindow offers);

  /// True if the owner has completed a unit that was offered no earlier than this one.
  bool has_served_since(const WorkUnit& unit) const;
  /// True if the owner was offered work again and again for a quarter of the period, and completed none meanwhile.
  bool had_outage(AgentId owner) const;

 private:
  static constexpr std::size_t kSlices = 64;

  struct Owner {
    std::bitset<kSlices> offered{}, completed{};  ///< Each bit stands for an equal part of the period.
    Time last_served_offer = Time::min();
    bool had_outage = false;
  };

  static bool shows_outage(const Owner& owner);

  std::map<AgentId, Owner> owners_;
};

}  // namespace conclave
