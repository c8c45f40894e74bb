// The consistency models for transactions, by the anomalies that Elle reports for each (Kingsbury and Alvaro, VLDB
// 2020). Every model forbids G0.
#pragma once

#include <cstdint>

namespace conclave {

/// The first five are ordered from the weakest to the strongest.
enum class Isolation : std::uint8_t {
  read_uncommitted,
  read_committed,
  snapshot_isolation,
  serializable,
  strict_serializable,
  monotonic_atomic_view,
  read_atomic,
  cursor_stability,
  consistent_view,
  repeatable_read,
  strong_session_read_committed,
  strong_session_snapshot_isolation,
  strong_session_serializable,
  strong_snapshot_isolation,
  strong_serializable,
};

struct IsolationRules {
  /// The widest class of forbidden cycles. Each includes those before it.
  enum class Cycles : std::uint8_t { g0, g1c, g_single, g_nonadjacent, g2 };
  /// The order that counts as a dependency.
  enum class Order : std::uint8_t { none, process, real_time };

  Cycles cycles = Cycles::g0;
  Order order = Order::none;
  bool forbids_internal = false;  ///< a read that contradicts an earlier step of its transaction
  bool forbids_lost_update = false;

  /// Whether aborted, intermediate and future reads are forbidden.
  bool forbids_dirty_reads() const { return cycles != Cycles::g0; }
};

constexpr IsolationRules rules_of(Isolation isolation) {
  using enum IsolationRules::Cycles;
  using enum IsolationRules::Order;
  switch (isolation) {
    case Isolation::read_uncommitted: return {g0, none, false, false};
    case Isolation::read_committed:
    case Isolation::monotonic_atomic_view: return {g1c, none, false, false};
    case Isolation::strong_session_read_committed: return {g1c, process, false, false};
    case Isolation::read_atomic: return {g1c, none, true, false};
    case Isolation::cursor_stability: return {g1c, none, false, true};
    case Isolation::consistent_view: return {g_single, none, false, true};
    case Isolation::snapshot_isolation: return {g_nonadjacent, none, true, true};
    case Isolation::strong_session_snapshot_isolation: return {g_nonadjacent, process, true, true};
    case Isolation::strong_snapshot_isolation: return {g_nonadjacent, real_time, true, true};
    case Isolation::repeatable_read: return {g2, none, false, true};
    case Isolation::serializable: return {g2, none, true, true};
    case Isolation::strong_session_serializable: return {g2, process, true, true};
    case Isolation::strict_serializable:
    case Isolation::strong_serializable: break;
  }
  return {g2, real_time, true, true};
}

}  // namespace conclave
