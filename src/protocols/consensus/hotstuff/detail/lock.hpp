// The lock of a HotStuff replica: the paper's b_lock, and the view of that block.
#pragma once

#include <cstdint>

#include "protocols/consensus/hotstuff/messages.hpp"
#include "protocols/consensus/hotstuff/tree.hpp"

namespace conclave {

/// Guarantees that the lock moves only to a block of a higher view, whether a certificate, a snapshot or the disk
/// brings that block. It starts at the genesis block.
class HotStuffLock {
 public:
  const BlockName& block() const { return block_; }
  std::uint64_t view() const { return view_; }

  /// The paper's safeNode: true if the block extends the lock, which keeps the protocol safe, or if its certificate is
  /// of a view above the lock, which keeps it live.
  bool allows(const HotStuffTree& tree, const BlockName& block, std::uint64_t certificate_view) const {
    return tree.extends(block, block_) || certificate_view > view_;
  }

  /// Locks this block if its view is above that of the lock.
  void raise(const BlockName& block, std::uint64_t view) {
    if (view <= view_) return;
    block_ = block;
    view_ = view;
  }

 private:
  BlockName block_;
  std::uint64_t view_ = 0;
};

}  // namespace conclave
