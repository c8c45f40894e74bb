// The kinds of messages that only show that their sender is alive. Each family registers its own.
#pragma once

#include <string_view>
#include <vector>

namespace conclave {

/// The texts are literals.
struct HeartbeatKind {
  std::string_view family;
  std::string_view message;
  std::string_view option;  ///< The option of the family's components that sets the period.
  /// If the kind has other uses too, the phase that its meaning has as a heartbeat.
  std::string_view phase{};
  bool answered = false;  ///< Each heartbeat causes one reply.
};

inline std::vector<HeartbeatKind>& heartbeat_kinds() {
  static std::vector<HeartbeatKind> kinds;
  return kinds;
}

inline bool add_heartbeat_kind(const HeartbeatKind& kind) {
  heartbeat_kinds().push_back(kind);
  return true;
}

}  // namespace conclave
