// The members that the root's designs may use. With `staffing: fewest` the others are spares, and the staff grows to
// the fewest members with which the open jobs are predicted to meet their deadlines. Otherwise no member is a spare.
//
// This type owns the staff and searches for its size. The predictions and the order in which spares are taken come from
// a Forecast (root_office_staffing.cpp).
#pragma once

#include <cstddef>
#include <set>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "protocols/hierarchy/profile.hpp"

namespace conclave {

class Staff {
 public:
  /// The prediction for one organisation.
  struct Trial {
    /// The time that all open work needs.
    Duration makespan = kLongestDuration;
    bool meets_deadlines = false;
  };

  /// Puts the available members into one order, which begins with the present staff. Each size then has one design.
  class Forecast {
   public:
    virtual std::size_t available() const = 0;
    /// Requires a position below available().
    virtual AgentId member_at(std::size_t position) = 0;
    /// The least size that has the computing power for the deadlines, or available() if none has.
    virtual std::size_t least_size_by_power() = 0;
    /// Predicts the open jobs with the first `size` members.
    virtual Trial try_size(std::size_t size) = 0;

   protected:
    ~Forecast() = default;
  };

  void set_keeps_spares(bool keeps_spares) { keeps_spares_ = keeps_spares; }
  bool keeps_spares() const { return keeps_spares_; }
  bool is_spare(AgentId member) const { return keeps_spares_ && !members_.contains(member); }
  /// These members are taken last, and are not enough for a staff while others can work.
  void set_reserve(AgentRange members) { reserve_ = members; }
  AgentRange reserve() const { return reserve_; }
  /// The profiles of the members that are no spares.
  Profiles without_spares(const Profiles& profiles) const;

  /// The staff becomes exactly these members.
  void reset(const std::vector<AgentId>& members) { members_ = {members.begin(), members.end()}; }
  void remove(AgentId member) { members_.erase(member); }
  /// Adds the first members of the forecast's order: the fewest from `least` on that meet the deadlines, or all if no
  /// size does. Returns the prediction for that size. Requires keeps_spares(), and that `least` members are available.
  Trial grow(Forecast& forecast, std::size_t least);

 private:
  static std::pair<std::size_t, Trial> find_size(Forecast& forecast, std::size_t least);

  bool keeps_spares_ = false;
  AgentRange reserve_;
  std::set<AgentId> members_;
};

}  // namespace conclave
