// The overdue requests of a client that wait because the replicas' queue still moves. A later result overtakes an older
// request first, and a stall concerns all alike. So only the oldest of a line keeps a timer, and the client examines
// the next one when that has left.
#pragma once

#include <compare>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/assert.hpp"
#include "core/time.hpp"

namespace conclave {

/// The requests of one line differ only in their age, as far as the rules for retries are concerned.
struct RequestLine {
  std::optional<std::uint32_t> replica{};  ///< The rank of the replica that the client has chosen, if any.
  bool is_first_try = true;
  bool is_large = false;

  auto operator<=>(const RequestLine&) const = default;
};

class QueuedRequests {
 public:
  /// Adds a session that is in no line. Returns the session that needs no timer any longer, if there is one: this one
  /// or the former oldest of the line.
  std::optional<std::uint32_t> join(const RequestLine& line, Time sent_at, std::uint32_t session) {
    const bool is_new = places_.try_emplace(session, line, sent_at).second;
    CONCLAVE_ASSERT(is_new);

    Line& members = lines_[line];
    const auto joined = members.emplace(sent_at, session).first;
    if (joined != members.begin()) return session;
    return members.size() > 1 ? std::optional(std::next(joined)->second) : std::nullopt;
  }

  /// Removes the session if it is in a line. If it was the oldest there, returns its successor, which has no timer.
  std::optional<std::uint32_t> leave(std::uint32_t session) {
    const auto place = places_.find(session);
    if (place == places_.end()) return std::nullopt;

    Line& members = lines_.at(place->second.first);
    const bool was_oldest = members.begin()->second == session;
    members.erase({place->second.second, session});
    places_.erase(place);
    return was_oldest && !members.empty() ? std::optional(members.begin()->second) : std::nullopt;
  }

  /// True if the session is the oldest of its line.
  bool is_oldest(std::uint32_t session) const {
    const auto place = places_.find(session);
    return place != places_.end() && lines_.at(place->second.first).begin()->second == session;
  }

 private:
  /// The sessions in the order in which their latest copies were sent.
  using Line = std::set<std::pair<Time, std::uint32_t>>;

  std::map<RequestLine, Line> lines_;
  std::map<std::uint32_t, std::pair<RequestLine, Time>> places_;  ///< The key is the session.
};

}  // namespace conclave
