// Follows each element of a set workload through the history, as Jepsen's set-full checker does. An element is known
// once its addition has succeeded or a read has returned it. It is stable after the last read that lacks it.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "core/checker.hpp"
#include "words/maelstrom/events.hpp"

namespace conclave {

class SetHistory {
 public:
  struct Operation {
    std::uint64_t process = 0;
    bool final = false;
    EventPlace begun{}, ended{};
  };
  struct Element {
    std::string name;
    const Operation* known_by = nullptr;   ///< the first operation to end that shows the element
    const Operation* read_by = nullptr;    ///< the last read to begin that has it
    const Operation* lacked_by = nullptr;  ///< the last read to begin that lacks it
    const Operation* lacked_by_final = nullptr;

    /// The read that shows the loss, or null. A stale read is allowed unless it is a final one.
    const Operation* lost_in() const;
    bool stable() const {
      return read_by && !lost_in() && (!lacked_by || lacked_by->begun.time <= read_by->begun.time);
    }
  };

  /// Takes emitted events. Ignores the operations of other workloads.
  void observe(const Event& event);

  const std::vector<Element>& elements() const { return elements_; }
  std::size_t reads() const { return reads_; }
  /// For each stable element, the time from known to stable. Sorted.
  std::vector<Duration> stable_latencies() const;
  /// Requires sorted values, at least one.
  static Duration percentile(const std::vector<Duration>& sorted, std::size_t percent);

 private:
  struct Open {
    Operation operation;
    bool reads = false;
    JsonText value;
  };
  std::size_t place_of(const Json& value);
  void read(const Operation& operation, const Json& values);

  std::map<std::pair<AgentId, std::uint64_t>, Open> open_;
  std::deque<Operation> succeeded_;
  std::vector<Element> elements_;
  std::map<std::string, std::size_t> places_;
  std::size_t reads_ = 0;
};

}  // namespace conclave
