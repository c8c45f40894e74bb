// Mysticeti with a disk, under the rules of consensus/persistence.hpp. A validator writes each of its blocks together
// with the blocks that it has accepted since the last one, and syncs once per round. So a block that anybody has seen
// is on its author's disk with all its history.
//
// Decisions are not written, because the blocks imply them. A snapshot replaces the collected rounds.

#include "protocols/consensus/persistence.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/consensus/mysticeti/validator.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {

namespace {

struct MysticetiStoredBlocks : RecordOf<MysticetiStoredBlocks> {
  static constexpr std::string_view kName = "mysticeti_stored_blocks";
  std::vector<MysticetiBlockPtr> accepted;  ///< the blocks in the order of acceptance
  MysticetiBlockPtr own;                    ///< the validator's latest block, if it has made one
  std::vector<MysticetiBundle> bundles;     ///< the bundles of the validator's own transactions
  static void fields(auto& self, auto& field) {
    field("accepted", self.accepted);
    field("own", self.own);
    field("bundles", self.bundles);
  }
};

struct MysticetiStoredHeaders : RecordOf<MysticetiStoredHeaders> {
  static constexpr std::string_view kName = "mysticeti_stored_headers";
  std::vector<MysticetiHeader> headers;
  static void fields(auto& self, auto& field) { field("headers", self.headers); }
};

/// Removes the blocks whose operations the validator lacks, and returns their headers; nullptr if there are none.
RecordPtr take_headers(MysticetiStoredBlocks& blocks) {
  MysticetiStoredHeaders stored;
  for (const MysticetiBlockPtr& block : blocks.accepted)
    if (block->header_only) stored.headers.push_back(MysticetiHeader::of(*block));
  std::erase_if(blocks.accepted, [](const MysticetiBlockPtr& block) { return block->header_only; });
  if (blocks.own && blocks.own->header_only) blocks.own = nullptr;
  return stored.headers.empty() ? nullptr : share(std::move(stored));
}

}  // namespace

// Writing. Each function requires a disk.

void Mysticeti::store_own_block(const View& view, const MysticetiBundle* bundle, Outbox& out) {
  MysticetiStoredBlocks stored{.accepted = std::exchange(unstored_, {}), .own = own_};
  if (bundle) stored.bundles.push_back(*bundle);
  Disk disk(view, out);
  if (const RecordPtr headers = take_headers(stored)) disk.write(headers);
  disk.write(std::move(stored));
}

/// A compaction writes the last `gc_depth` rounds again, so it waits until it frees at least as many.
void Mysticeti::compact_log(const View& view, bool transferred, Outbox& out) {
  if (!transferred && dag_.collected() < compacted_round_ + options_.gc_depth) return;
  compacted_round_ = dag_.collected();
  unstored_.clear();

  MysticetiStoredBlocks stored{
      .accepted = dag_.uncollected_blocks(), .own = own_, .bundles = transactions_.open_bundles()};
  std::vector<RecordPtr> records{transfer_.stored_snapshot(transferred)};
  if (RecordPtr headers = take_headers(stored)) records.push_back(std::move(headers));
  records.push_back(share(std::move(stored)));
  Disk(view, out).compact(std::move(records));
}

/// Holds all later messages back until the latest block is durable.
void Mysticeti::await_sync(const View& view, Outbox& out) {
  unsynced_ = true;
  Disk disk(view, out);
  disk.barrier();
  disk.sync({.id = own_round_});
}

void Mysticeti::on_synced(const View& view, const WorkFinished& sync, Outbox& out) {
  if (!unsynced_ || sync.key.id != own_round_) return;
  if (!sync.completed) return publish(view, out);
  unsynced_ = false;
  own_sent_at_ = view.now;
  admit(view, MysticetiBlockPtr(own_), view.self, false, out);
}

// Recovery.

/// The last own block may not be durable after a process kill, so it is published again like a new one.
void Mysticeti::recover(const View& view, Outbox& out) {
  MysticetiBlockPtr last_own;
  replay_without_output(view, out, [&](const View& diskless, Outbox& effects) {
    for (const RecordPtr& record : view.disk->recovered()) {
      if (const auto* stored = record->as<StateContent>()) {
        transfer_.restore(stored->snapshot, effects);
        install(diskless, *stored->snapshot, effects);
        compacted_round_ = dag_.collected();
      } else if (const auto* headers = record->as<MysticetiStoredHeaders>()) {
        for (const MysticetiHeader& header : headers->headers)
          admit(diskless, header.block(), validators_[header.author], true, effects);
      } else if (const auto* blocks = record->as<MysticetiStoredBlocks>()) {
        if (last_own) admit(diskless, last_own, view.self, true, effects);
        for (const MysticetiBlockPtr& block : blocks->accepted)
          admit(diskless, block, validators_[block->author], true, effects);
        for (const MysticetiBundle& bundle : blocks->bundles) transactions_.reopen(bundle, service_);
        last_own = blocks->own;
      }
    }
  });

  if (last_own && last_own->round >= own_round_) {
    own_ = last_own;
    own_round_ = last_own->round;
  }
  out.emit(LogRecovered{.sequence = std::max(height(), schedule_.last_slot(std::max(dag_.highest(), own_round_)))});
  if (own_ && !own_->header_only) publish(view, out);
}

}  // namespace conclave
