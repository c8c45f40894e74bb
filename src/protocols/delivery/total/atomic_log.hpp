// One member's bundles in `atomic_broadcast`: those that wait for their turn, and the history of delivered ones.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "protocols/delivery/total/atomic_messages.hpp"

namespace conclave::atomic {

class BundleLog {
 public:
  /// Keeps the last `history` delivered bundles.
  explicit BundleLog(std::uint32_t history) : history_max_(history) {}

  /// Every index up to this one has been delivered or skipped.
  std::uint64_t delivered() const { return delivered_; }
  /// The history has all delivered bundles above this index.
  std::uint64_t floor() const { return floor_; }
  const std::deque<OrderedBundle>& history() const { return history_; }

  void store(const BundlePtr& bundle);
  /// A bundle that is undelivered or in the history, or nullptr.
  BundlePtr find(const BundleName& name) const;
  /// The undelivered bundles, in ascending order.
  std::vector<BundleRange> held() const;
  /// True if the bundle is stored, or if it or a later one of its author has been delivered.
  bool has(const BundleName& name) const;

  /// The replica has applied this index. Indices ascend; a snapshot leaves a gap.
  void decide(std::uint64_t index);
  /// The index that was decided last holds this bundle.
  void assign(std::uint64_t index, const BundleName& name, const Digest& result);
  /// Passes over decided indices without a bundle. Returns the next bundle if it is both decided and stored.
  std::optional<OrderedBundle> next();
  /// True if the replica has applied an index that is not delivered.
  bool has_decisions() const { return !decided_.empty(); }
  /// The bundle of the next index, if that is decided.
  std::optional<BundleName> next_name() const {
    return has_decisions() && decided_.front().index == delivered_ + 1 ? decided_.front().name : std::nullopt;
  }
  /// The decided bundles that are not stored, in their order. Empty if they outnumber the stored ones, or if the next
  /// index is not decided.
  std::vector<BundleName> isolated_gaps() const;

  /// Moves a bundle to the history. Requires that no undelivered bundle has a lower index.
  void deliver(const OrderedBundle& ordered);
  /// Requires that no undelivered bundle has an index up to this one.
  void advance_to(std::uint64_t index);
  /// Continues after this index, without the bundles before it.
  void skip_to(std::uint64_t index);

 private:
  struct Slot {
    std::uint64_t index = 0;
    std::optional<BundleName> name;
    Digest result;
  };

  std::uint32_t history_max_;
  std::uint64_t delivered_ = 0;
  std::uint64_t floor_ = 0;
  std::map<BundleName, BundlePtr> stored_;   ///< the undelivered bundles
  std::map<AgentId, std::uint64_t> latest_;  ///< the number of each author's last delivered bundle
  std::deque<Slot> decided_;
  std::deque<OrderedBundle> history_;
  /// Each author's bundles are in the order of their numbers.
  std::map<AgentId, std::deque<BundlePtr>> history_by_author_;
};

}  // namespace conclave::atomic
