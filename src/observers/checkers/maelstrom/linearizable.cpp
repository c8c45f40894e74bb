// Checks that a key-value store behaves as if there were one copy of each key: the reads, writes and compare-and-sets
// of every key are linearizable (register_search.hpp).

#include <algorithm>

#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/maelstrom/history.hpp"
#include "observers/checkers/maelstrom/register_search.hpp"

namespace conclave {
namespace {

class Linearizable final : public HistoryChecker {
 public:
  Linearizable(const NoOptions&, const RunFacts&) {}

  /// Without a history the verdict could only be "unknown".
  static void check(const NoOptions&, const RunFacts& facts, const Value& written, Diagnostics& diagnostics) {
    const auto may_record_history = [](const Group& group) {
      const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
      return !protocol || !protocol->source.empty() || protocol->family == "maelstrom" || protocol->family == "any";
    };
    if (std::ranges::none_of(facts.roster.groups(), may_record_history))
      diagnostics.error(written.at, "`linearizable` needs the operations of a Maelstrom workload, and no group has one",
                        "for a consensus protocol use `belief`, which also finds stale reads");
  }

 protected:
  /// The history of one key; values are numbered in the order in which they are met.
  struct Key {
    std::vector<RegisterOperation> operations{};
    std::vector<const HistoryOperation*> told{};
    std::vector<std::string> values{"nothing"};

    std::uint32_t number(const Json& value) {
      const std::string name = value.is_null() ? values[0] : exact_json_line(value);
      const auto place = static_cast<std::size_t>(std::find(values.begin(), values.end(), name) - values.begin());
      if (place == values.size()) values.push_back(name);
      return static_cast<std::uint32_t>(place);
    }
  };

  Verdict judge(const OperationHistory& operations) override {
    std::map<std::string, Key> keys;
    std::size_t judged = 0;
    CaseCounts cases;
    for (const HistoryOperation& operation : operations) {
      const bool of_register =
          operation.function == "read" || operation.function == "write" || operation.function == "cas";
      if (operation.end == kFail || !of_register || !operation.asked.is_array()) continue;

      Key& key = keys[exact_json_line(operation.asked[0])];
      const Json& value = operation.ok() ? operation.answered[1] : operation.asked[1];
      RegisterOperation told{.begun = operation.begun, .ended = operation.ended};
      if (operation.function == "cas") {
        told.kind = RegisterOperation::Kind::compare_and_set;
        told.expected = key.number(value[0]);
        told.value = key.number(value[1]);
      } else {
        told.kind = operation.function == "write" ? RegisterOperation::Kind::write : RegisterOperation::Kind::read;
        told.value = key.number(value);
      }

      key.operations.push_back(told);
      key.told.push_back(&operation);
      judged++;
      cases.held += operation.ok() && told.kind != RegisterOperation::Kind::write;
      cases.undecided += !operation.ok();
    }

    if (judged == 0) return unknown_verdict("no operation succeeded");
    if (cases.undecided == judged) {
      Verdict untested = with_cases(unknown_verdict("no operation succeeded"), cases);
      untested.judged = 0;
      return untested;
    }

    const std::string* undecided = nullptr;
    for (const auto& [name, key] : keys) {
      const RegisterVerdict found = search_register(key.operations);
      if (found.gave_up && !undecided) undecided = &name;
      if (!found.linearizable && !found.gave_up) return verdict(name, key, found);
    }

    if (undecided)
      return unknown_verdict(fmt::format("too many operations on key {} have no end that anybody knows", *undecided));
    return with_cases(
        {true, fmt::format("{} on {}, linearizable", counted(judged, "operation"), counted(keys.size(), "key")),
         judged},
        cases);
  }

 private:
  static std::string text(const HistoryOperation& operation) {
    const Json& value = operation.ok() ? operation.answered[1] : operation.asked[1];
    return fmt::format("{} {} by process {} from {:.6f} s to {:.6f} s", operation.function, exact_json_line(value),
                       operation.process, seconds(operation.begun), seconds(operation.ended));
  }

  static Verdict verdict(const std::string& name, const Key& key, const RegisterVerdict& found) {
    const HistoryOperation& last = *key.told[found.operation];
    std::vector<std::string> possible;
    for (const std::uint32_t value : found.values) possible.push_back(key.values[value]);
    std::string out = fmt::format("key {}: {} fits no order of the operations: the key held {}", name, text(last),
                                  join_text(possible, " or "));

    const HistoryOperation* written = nullptr;  // the last change that had ended before
    for (const HistoryOperation* each : key.told)
      if (each->function != "read" && each->ok() && each->ended < last.begun &&
          (!written || each->ended > written->ended))
        written = each;
    return violated(written ? out + "; before it: " + text(*written) : out, {written, &last});
  }
};

const bool registered = CheckerCatalog::add<Linearizable>(
    {.name = "linearizable",
     .family = "maelstrom",
     .summary = "the reads, writes and compare-and-sets of each key are linearizable",
     .about = "A case is a read or compare-and-set that succeeded. An operation whose end is unknown is undecided.",
     .traits = {.applies_if = "maelstrom_client.workload is lin-kv or python is given",
                .checker = {.property = PropertyKind::safety},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
