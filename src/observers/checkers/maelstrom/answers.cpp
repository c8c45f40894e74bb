// Checks of single answers: each echo equals its request, and each generated id is unique.

#include <set>

#include "core/text/wording.hpp"
#include "observers/checkers/maelstrom/history.hpp"

namespace conclave {
namespace {

class Echoes final : public HistoryChecker {
 public:
  Echoes(const NoOptions&, const RunFacts& facts) : HistoryChecker(facts) {}

 protected:
  Verdict judge(const OperationHistory& operations) override {
    std::size_t echoes = 0, excused = 0;
    for (const HistoryOperation& operation : operations) {
      if (operation.function != "echo") continue;
      std::size_t& count = operation.ok() ? echoes : excused;
      count++;
      if (operation.ok() ? operation.answered == operation.asked : operation.excused) continue;

      const std::string result = operation.ok()              ? "was answered by " + exact_json_line(operation.answered)
                                 : operation.problem.empty() ? "got no answer until the end"
                                                             : "failed: " + operation.problem;
      return violated(
          fmt::format("{} at {:.6f} s {}", exact_json_line(operation.asked), seconds(operation.begun), result),
          {&operation});
    }

    return with_cases({true, counted(echoes, "echo", "echoes") + ", each as it was said", echoes},
                      {.held = echoes, .excused = excused});
  }
};

class UniqueIds final : public HistoryChecker {
 public:
  UniqueIds(const NoOptions&, const RunFacts&) {}

 protected:
  Verdict judge(const OperationHistory& operations) override {
    std::map<std::string, const HistoryOperation*> seen;
    for (const HistoryOperation& operation : operations) {
      if (operation.function != "generate" || !operation.ok()) continue;
      const auto [first, fresh] = seen.emplace(exact_json_line(operation.answered), &operation);
      if (!fresh)
        return violated(fmt::format("the id {} was given twice, at {:.6f} s and {:.6f} s", first->first,
                                    seconds(std::min(first->second->ended, operation.ended)),
                                    seconds(std::max(first->second->ended, operation.ended))),
                        {first->second, &operation});
    }

    return with_cases({true, counted(seen.size(), "id") + ", none twice", seen.size()},
                      {.held = seen.empty() ? 0 : seen.size() - 1});
  }
};

const bool registered =
    CheckerCatalog::add<Echoes>({.name = "echoes",
                                 .family = "maelstrom",
                                 .summary = "every reply echoes its request",
                                 .about = "A case is a request for an echo that was answered. It needs no reply if its "
                                          "node or client was down or Byzantine.",
                                 .traits = {.applies_if = "maelstrom_client.workload is echo or python is given",
                                            .checker = {.property = PropertyKind::safety},
                                            .idle_when_silent = true}}) &&
    CheckerCatalog::add<UniqueIds>(
        {.name = "unique_ids",
         .family = "maelstrom",
         .summary = "no ID is issued twice",
         .about = "A case is an ID after the first.",
         .traits = {.applies_if = "maelstrom_client.workload is unique-ids or python is given",
                    .checker = {.property = PropertyKind::safety},
                    .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
