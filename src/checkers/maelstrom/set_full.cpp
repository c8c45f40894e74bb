// Elements that are added once must then be read forever (Jepsen's set-full). An element is lost if a read that began
// after it was known lacks it, and no later read has it. Stale reads are allowed and count towards the time until the
// element is stable. The final reads, which follow a recovery period, must not be stale.

#include "checkers/maelstrom/history.hpp"
#include "core/units.hpp"
#include "observe/maelstrom/final_reads.hpp"
#include "observe/maelstrom/set_history.hpp"

namespace conclave {
namespace {

class SetFull final : public Checker {
 public:
  SetFull(const NoOptions&, const RunFacts&) {}

  void observe(const Event& event) override {
    history_.observe(event);
    final_reads_.observe(event);
  }

  Verdict conclude(const RunEnd&) override {
    Verdict verdict = judge();
    verdict.judged = history_.elements().size();
    return verdict;
  }

 private:
  Verdict judge() {
    if (history_.reads() == 0) return unknown_verdict("no read succeeded");

    std::vector<const SetHistory::Element*> lost;
    for (const SetHistory::Element& element : history_.elements())
      if (element.lost_in()) lost.push_back(&element);
    if (!lost.empty()) {
      const SetHistory::Operation &known = *lost.front()->known_by, &read = *lost.front()->lost_in();
      return {
          .holds = false,
          .detail = fmt::format("{} of {} elements lost, the first is {}: known at {:.6f} s, missing in the read of "
                                "process {} at {:.6f} s",
                                lost.size(), history_.elements().size(), lost.front()->name, seconds(known.ended.time),
                                read.process, seconds(read.begun.time)),
          .subject = {.agents = {}, .things = {}, .events = {known.begun, known.ended, read.begun, read.ended}}};
    }

    const std::vector<Duration> latencies = history_.stable_latencies();
    if (latencies.empty()) return unknown_verdict("no element was read by all in the end");
    const CaseCounts cases{.held = latencies.size(), .undecided = history_.elements().size() - latencies.size()};
    if (final_reads_.all_failed())  // Maelstrom accepts this history too
      return with_cases({true, fmt::format("{} elements, none lost in the earlier reads, but no final read succeeded",
                                           latencies.size())},
                        cases);

    const auto at = [&](std::size_t percent) { return rounded(SetHistory::percentile(latencies, percent)); };
    std::string detail =
        fmt::format("{} elements, none lost; readable by all after {} median, {} p95, {} p99, {} worst",
                    latencies.size(), at(50), at(95), at(99), at(100));
    if (final_reads_.succeeded() < final_reads_.begun())
      detail += fmt::format("; only {} of {} final reads succeeded", final_reads_.succeeded(), final_reads_.begun());
    return with_cases({true, detail}, cases);
  }

  SetHistory history_;
  FinalReads final_reads_;
};

const bool registered = CheckerCatalog::add<SetFull>(
    {.name = "set_full",
     .family = "maelstrom",
     .summary = "every added element is eventually read at every node",
     .about = "A case is an element. It is undecided if no read shows whether it has stayed.",
     .traits = {.applies_if = "maelstrom_client.workload is broadcast|g-set or python is given",
                .checker = {.property = PropertyKind::safety},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
