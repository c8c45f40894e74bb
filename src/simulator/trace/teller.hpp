// Tells observers what happened, in canonical order: by time, then by agent, then by the agent's own event number.
#pragma once

#include <array>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <mutex>
#include <thread>
#include <vector>

#include "core/results/observer_list.hpp"
#include "simulator/trace/ordered_events.hpp"

namespace conclave {

class Teller {
 public:
  /// Requires that `observer` outlives the last call of tell().
  void subscribe(Observer& observer) { observers_.add(observer); }
  /// Tells of the events before `until` and keeps the others for the next call; `events` is empty then. Requires that
  /// nothing told before came later.
  void tell(PackedEvents& events, Time until);

  // The same in two steps. The second may be on another thread, in the order of the first ones. The first frees what
  // `taken` has held, so records are freed by the thread that has allocated them.
  void take(PackedEvents& events, Time until, OrderedEvents& taken);
  void tell(OrderedEvents& events);

  /// The number of events that are kept for the next call.
  std::size_t postponed() const { return later_.size(); }

 private:
  ObserverList observers_;
  PackedEvents later_;
  OrderedEvents here_;  ///< room for those that are told at once
};

/// A teller on a thread of its own: observers write the trace of some events while the next ones happen.
class TellerThread {
 public:
  explicit TellerThread(Teller& teller) : teller_(teller) {}
  /// Waits until all is told.
  ~TellerThread();
  TellerThread(const TellerThread&) = delete;
  TellerThread& operator=(const TellerThread&) = delete;

  /// As Teller::tell(), which may go on after it returns. Rethrows what an observer has thrown before.
  void tell(PackedEvents& events, Time until);
  /// Returns when all is told. Rethrows likewise.
  void finish();

 private:
  /// So few are told at once: short runs need no thread.
  static constexpr std::size_t kFew = 4096;
  /// Batches that wait or are being told: who is faster for a while need not stop.
  static constexpr std::size_t kBatchesMax = 4;

  void serve();
  std::exception_ptr tell(OrderedEvents& batch);
  std::size_t wait_for(std::size_t most);

  Teller& teller_;
  std::array<OrderedEvents, kBatchesMax> batches_;
  std::mutex mutex_;  ///< of what follows
  std::condition_variable changed_;
  std::size_t given_ = 0;
  std::size_t told_ = 0;
  bool over_ = false;
  std::exception_ptr error_;
  std::thread thread_;
};

}  // namespace conclave
