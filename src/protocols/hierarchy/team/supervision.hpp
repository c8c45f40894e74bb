// What a manager does about the work of its reports when one of them is lost (Armstrong 2003; the supervisors of OTP):
//
//   one_for_one    the work of the lost one goes to others
//   rest_for_one   so does that of all who were started after it
//   one_for_all    so does that of all reports
//
// The work of those that live is stopped first, the last started one first, and begins again after a pause that doubles
// with each incident; other work goes on. More than `restarts` incidents within `period` are too many: the manager
// gives all its work back to its own manager.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "core/params.hpp"
#include "core/protocol.hpp"

namespace conclave {

enum class SupervisionStrategy { one_for_one, rest_for_one, one_for_all };
template <>
struct Choices<SupervisionStrategy> {
  static constexpr std::pair<SupervisionStrategy, std::string_view> kNames[] = {
      {SupervisionStrategy::one_for_one, "one_for_one"},
      {SupervisionStrategy::rest_for_one, "rest_for_one"},
      {SupervisionStrategy::one_for_all, "one_for_all"}};
};
std::string_view name(SupervisionStrategy strategy);

class Supervision {
 public:
  struct Rules {
    SupervisionStrategy strategy = SupervisionStrategy::one_for_one;
    std::optional<std::uint32_t> restarts{};  ///< if not given, restarts_borne(), or any number for who is above all
    Duration period{};
    Duration backoff{};
  };
  explicit Supervision(Rules rules) : rules_(rules) {}

  /// These, in ascending order, report to the manager from now on. Those that did already keep their place in the order
  /// of starts.
  void set_reports(const std::vector<AgentId>& reports);
  void ended(AgentId report);

  struct Response {
    std::uint64_t incident = 0;
    bool escalate = false;
    std::vector<AgentId> stop;  ///< whose work stops, in this order; the lost one among them
    Duration backoff{};
  };
  /// `above_all`: there is nobody to whom the work could be given back.
  Response lost(Time now, AgentId report, bool above_all = false);
  /// The pause after that incident is over; this is how long it was.
  Duration resume(std::uint64_t incident);
  std::uint32_t order_of(AgentId report) const;
  const Rules& rules() const { return rules_; }

 private:
  const Rules rules_;
  std::vector<AgentId> started_;
  std::deque<Time> incidents_;  ///< within the period
  std::uint64_t total_ = 0;
  std::map<std::uint64_t, Duration> pauses_;  ///< by incident: those that are not over
};

}  // namespace conclave
