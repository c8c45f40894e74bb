// Checks that a counter converges: each final read equals the sum of all additions that succeeded, plus some of those
// whose outcome is unknown.

#include <set>

#include "observers/checkers/maelstrom/history.hpp"

namespace conclave {
namespace {

class Counter final : public HistoryChecker {
 public:
  Counter(const NoOptions&, const RunFacts&) {}

 protected:
  Verdict judge(const OperationHistory& operations) override {
    std::int64_t sum = 0;
    const HistoryOperation* last_addition = nullptr;
    std::set<std::int64_t> possible{0};  // the possible sums of the additions whose outcome is unknown
    for (const HistoryOperation& operation : operations) {
      if (operation.function != "add" || !operation.asked.is_number() || operation.end == kFail) continue;
      const auto delta = operation.asked.get<std::int64_t>();
      if (operation.ok()) {
        sum += delta;
        if (delta != 0) last_addition = &operation;
        continue;
      }
      for (const std::int64_t known : std::set<std::int64_t>(possible)) possible.insert(known + delta);
    }

    std::size_t reads = 0;
    for (const HistoryOperation& operation : operations) {
      if (!operation.final || !operation.ok()) continue;
      reads++;
      const Json& value = operation.answered;
      const bool whole = value.is_number() && value.get<double>() == static_cast<double>(value.get<std::int64_t>());
      if (whole && possible.contains(value.get<std::int64_t>() - sum)) continue;

      const std::string expected = possible.size() == 1
                                       ? std::to_string(sum)
                                       : fmt::format("{} to {}", sum + *possible.begin(), sum + *possible.rbegin());
      return violated(fmt::format("process {} read {} at the end, where {} was expected", operation.process,
                                  exact_json_line(value), expected),
                      {last_addition, &operation});
    }

    if (reads == 0) return unknown_verdict("no last read succeeded");
    return {true, fmt::format("{} last reads, each a sum of what was added, {}", reads, sum), reads};
  }
};

const bool registered = CheckerCatalog::add<Counter>(
    {.name = "counter",
     .family = "maelstrom",
     .summary = "every final read returns the sum of all additions",
     .about = "A case is a final read that succeeded.",
     .traits = {.applies_if = "maelstrom_client.workload is g-counter|pn-counter or python is given",
                .checker = {.property = PropertyKind::safety},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
