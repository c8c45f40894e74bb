// The requests that leaders have put into slots. The event of a proposal has only a digest, so they are read from the
// leader's message.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "core/event.hpp"
#include "core/roster.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

/// Returns the digests of the requests inside a record, at any depth.
std::vector<Digest> enclosed_requests(const Record& record);

class ProposedRequests {
 public:
  /// Borrows the roster.
  explicit ProposedRequests(const Roster& roster) : roster_(roster) {}

  /// Takes emitted and sent events.
  void observe(const Event& event);

  /// Returns the latest slot for which a leader has proposed the request.
  std::optional<std::uint64_t> slot_of(const Digest& request) const;
  /// Returns the number of requests in a proposal, if any were seen. `group` is the first replica.
  std::optional<std::uint64_t> count(AgentId group, std::uint64_t slot, std::uint64_t view) const;

 private:
  using Attempt = std::tuple<AgentId, std::uint64_t, std::uint64_t>;  ///< The group, the slot and the view.

  void on_sent(const Event& event);

  const Roster& roster_;
  std::set<Digest> issued_;
  std::set<Digest> proposed_alone_;  ///< The requests whose own digest was the value of a slot.
  std::map<Digest, std::uint64_t> slots_;
  std::map<Attempt, std::uint64_t> counts_;
};

}  // namespace conclave
