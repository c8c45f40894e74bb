// Takes the copies of batches (segment_batch.hpp) through the core links, in the order of their events as bursts.
//
// Each hop of each route has one entry, for the next copy that has passed the hop before. A sender's copies follow each
// other at a fixed interval, so the entry for the next one usually comes after all others. Such entries form a sorted
// list, and only the remaining ones need a heap.
#pragma once

#include <cstdint>
#include <vector>

#include "simulator/engine/event_queue.hpp"
#include "simulator/engine/pool.hpp"
#include "simulator/engine/simulation.hpp"
#include "simulator/engine/tcp/segment_batch.hpp"

namespace conclave {

class BatchQueue {
 public:
  /// The time at which a copy reaches its receiver's link.
  struct Arrival {
    Time at;
    AgentId to;
    std::uint32_t slot;
  };
  /// What has left the core links since the caller last emptied these lists.
  struct Output {
    std::vector<Arrival> arrivals;  ///< It leaves out the copies that arrive after `stop_at`.
    std::vector<Arrival> last;      ///< The latest arrival of each batch that has no copy left in the core links.
  };

  /// Borrows the simulation. Requires `simulation.network.tcp`.
  explicit BatchQueue(Simulation& simulation) : simulation_(simulation) {}

  /// `slot` identifies the batch in the output. Requires that no copy is due before any that has been run.
  void accept(SegmentBatch&& batch, std::uint32_t slot);
  /// When a copy next reaches a core link, or kNever.
  Time next_due() const;
  /// Runs all copies whose events would precede this one. The scheduler gets the acknowledgements that connections have
  /// adopted. Requires that no agent is running.
  void run_before(const QueueEntry& event, TcpScheduler& scheduler);
  Output& output() { return output_; }

 private:
  struct Batch {
    CopyId id;
    std::uint64_t bytes = 0;
    std::uint64_t number = 0;
    std::size_t open_routes = 0;
    Arrival last{};
  };
  /// One hop of a route. Its entry is queued if and only if `passed` is below that of the hop before.
  struct Stage {
    std::uint32_t route = 0;
    std::uint32_t hop = 0;
    std::size_t passed = 0;  ///< The number of copies that have passed this hop.
  };
  struct Route {
    SegmentBatch::Route way;
    std::uint32_t batch = 0;
    std::vector<std::uint32_t> stages;  ///< The slot of each hop's stage.
  };

  void open_route(SegmentBatch::Route&& way, std::uint32_t batch);
  void close_route(std::uint32_t slot);
  void close_batch(std::uint32_t slot);
  bool is_list_next() const { return !list_.empty() && (heap_.empty() || list_.front().before(heap_.top())); }
  QueueEntry entry_of(std::uint32_t slot) const;
  void pass_next_copy(std::uint32_t slot, TcpScheduler& scheduler);
  Time leave(Batch& batch, const SegmentBatch::Route& way, const SegmentBatch::Copy& copy);

  Simulation& simulation_;
  Pool<Batch> batches_;
  Pool<Route> routes_;
  Pool<Stage> stages_;
  Fifo<QueueEntry> list_;  ///< The entries ascend.
  EventQueue heap_;
  Output output_;
};

}  // namespace conclave
