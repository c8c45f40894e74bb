// Elements that are added once and must then be read for ever (Jepsen's set-full). An element is known when its
// addition has succeeded or a read has shown it. It is lost when a read that began later lacks it and no read after
// that has it; it is stable after the last read that lacks it. Stale reads are allowed, and counted in the time until
// it is stable; but not at the end, when all has been calm for a while and everybody reads once more.

#include <algorithm>

#include "checkers/maelstrom/history.hpp"
#include "core/json.hpp"
#include "core/units.hpp"

namespace conclave {
namespace {

class SetFull final : public HistoryChecker {
 public:
  SetFull(const NoOptions&, const RunFacts&) {}

 protected:
  struct Element {
    std::string name;
    Time known = kNever;
    const HistoryOperation* known_by = nullptr;
    Time lacked = Time::min();  ///< when the last read that lacks it began
    const HistoryOperation* lacked_by = nullptr;
    Time read = Time::min();  ///< when the last read that has it began
    std::size_t seen_by = 0;  ///< number of the latest read that has it, from 1
    bool lacked_at_end = false;
    bool lost() const { return known != kNever && lacked >= known && (lacked > read || lacked_at_end); }
    void show(const HistoryOperation& by) {
      if (by.ended < known) known = by.ended, known_by = &by;
    }
    bool stable() const { return known != kNever && read != Time::min() && read > lacked; }
  };

  Verdict judge(const std::vector<HistoryOperation>& operations) override {
    std::vector<Element> elements;
    std::map<std::string, std::size_t> places;
    const auto element = [&](const Json& value) -> Element& {
      const auto [place, fresh] = places.try_emplace(json_line(value), elements.size());
      if (fresh) elements.push_back({.name = place->first});
      return elements[place->second];
    };
    std::size_t reads = 0;
    for (const HistoryOperation& operation : operations)
      if (operation.function != "read") {
        Element& added = element(operation.asked);
        if (operation.ok()) added.show(operation);
      }
    for (const HistoryOperation& operation : operations) {
      if (operation.function != "read" || !operation.ok()) continue;
      reads++;
      for (const Json& value : operation.answered) {
        Element& read = element(value);
        read.show(operation);
        read.read = operation.begun;
        read.seen_by = reads;
      }
      for (Element& each : elements)
        if (each.seen_by != reads)
          each.lacked = operation.begun, each.lacked_by = &operation, each.lacked_at_end = operation.final;
    }
    return reads == 0 ? unknown_verdict("no read succeeded") : story(elements);
  }

 private:
  static Verdict story(const std::vector<Element>& elements) {
    std::vector<const Element*> lost;
    std::vector<Duration> latencies;
    for (const Element& element : elements) {
      if (element.lost()) lost.push_back(&element);
      if (element.stable()) latencies.push_back(std::max(element.lacked, element.known) - element.known);
    }
    if (!lost.empty()) {
      const Element& first = *lost.front();
      return violated(fmt::format("{} of {} elements lost, the first is {}: known at {:.6f} s, missing in the read of "
                                  "process {} at {:.6f} s",
                                  lost.size(), elements.size(), first.name, seconds(first.known),
                                  first.lacked_by->process, seconds(first.lacked)),
                      {first.known_by, first.lacked_by});
    }
    if (latencies.empty()) return unknown_verdict("no element was read by all in the end");
    std::sort(latencies.begin(), latencies.end());
    const auto at = [&](std::size_t percent) { return rounded(latencies[(latencies.size() - 1) * percent / 100]); };
    return {true, fmt::format("{} elements, none lost; readable by all after {} median, {} p95, {} p99, {} worst",
                              latencies.size(), at(50), at(95), at(99), at(100))};
  }
};

const bool registered = CheckerCatalog::add<SetFull>(
    {.name = "set_full", .family = "maelstrom", .summary = "every added element is eventually read at every node"});

}  // namespace
}  // namespace conclave
