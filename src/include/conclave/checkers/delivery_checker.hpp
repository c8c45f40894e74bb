// What checkers of delivery share: whom they judge, and how they tell of the first violation.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/faults/agent_excuses.hpp"
#include "words/delivery/events.hpp"

namespace conclave {

struct DeliveryCheckerOptions {
  bool faulty = false;
  std::optional<std::string> group;
};

template <class Options>
Params<Options> delivery_checker_params() {
  return Params<Options>()
      .add("faulty", &Options::faulty,
           "also check Byzantine agents, and excuse no downtime or lost state, to show the effect of a fault")
      .add("group", &Options::group, "check only messages between members of this group; all agents if not given");
}

class DeliveryChecker : public Checker {
 public:
  static void check(const DeliveryCheckerOptions& options, const RunFacts& facts, const Value& written,
                    Diagnostics& diagnostics) {
    if (!options.group || facts.roster.find(*options.group)) return;
    std::vector<std::string> names;
    for (const Group& known : facts.roster.groups()) names.push_back(known.name);
    diagnostics.error(written.find("group")->at, fmt::format("there is no group `{}`", *options.group),
                      suggestion(*options.group, names));
  }

 protected:
  DeliveryChecker(const DeliveryCheckerOptions& options, const RunFacts& facts)
      : roster_(facts.roster),
        prefix_(options.group ? *options.group + ": " : ""),
        judged_(options.group ? roster_.find(*options.group)->agents : AgentRange{agent(0), roster_.size()}),
        faulty_(options.faulty) {}

  bool judges(AgentId id) const { return judged_.contains(id) && (faulty_ || roster_.truthful(id)); }
  /// The same for an author at the time of a submission. It may have become Byzantine since.
  bool judged_author(AgentId id, bool was_byzantine) const {
    return judged_.contains(id) && (faulty_ || !was_byzantine);
  }
  /// Whether a liveness property applies to a message between these two agents that was missing in this period.
  bool is_owed(AgentId author, AgentId to, TimeWindow missing) const {
    const AgentExcuses excuses(roster_);
    return judged_author(author, static_cast<bool>(excuses.for_work(author, missing))) &&
           judged_author(to, static_cast<bool>(excuses.for_work(to, missing, author)));
  }
  /// Whether a message that was submitted at this time can have a deadline, possibly after an excuse has ended.
  bool is_promised(AgentId author, AgentId to, Time submitted) const {
    const AgentExcuses excuses(roster_);
    return judged_author(author, excuses.for_work(author, {submitted, submitted}).is_permanent) &&
           judged_author(to, excuses.for_work(to, {submitted, submitted}, author).is_permanent);
  }
  const Roster& roster() const { return roster_; }
  /// What happened to somebody's message in this event.
  static Subject about(const Event& event, const MessageName& message) {
    return {{event.agent, message.author}, {{"message", message.number}}, {event}};
  }
  std::string text(const MessageName& message) const {
    const std::string author = index(message.author) < roster_.size() ? roster_.name(message.author) : "nobody";
    if (message.life == 0) return fmt::format("message {} of {}", message.number, author);
    return fmt::format("message {} of {} (alive since {:.6f} s)", message.number, author,
                       static_cast<double>(message.life) * 1e-9);
  }
  void fail(std::string what, Subject about = {}) {
    violations_++;
    violation_.note(std::move(what), std::move(about));
  }
  void fail(std::string what, Subject about, std::string_view kind, NamedValues values = {}) {
    violations_++;
    violation_.note(std::move(what), std::move(about), kind, std::move(values));
  }
  bool failed() const { return violations_ > 0; }
  /// The verdict on a run of so many cases: the first violation, or `holds` if there was none.
  Verdict verdict(std::string holds, std::optional<std::uint64_t> judged = {}) const {
    if (violations_ == 0) return {.detail = prefix_ + std::move(holds), .judged = judged};
    Verdict verdict = violation_.verdict(judged);
    verdict.detail = prefix_ + verdict.detail;
    verdict.values.emplace_back("violations", violations_);
    if (violations_ > 1) verdict.detail += fmt::format("; {} violations in all", violations_);
    return verdict;
  }
  /// Adds the counts to a verdict. `cases.held` includes the comparisons that have failed.
  Verdict with_comparisons(Verdict result, CaseCounts cases) const {
    cases.violated = violations_;
    cases.held -= std::min(cases.held, violations_);
    return with_cases(std::move(result), cases);
  }

 private:
  const Roster& roster_;
  const std::string prefix_;  ///< of verdicts: the group that is judged
  const AgentRange judged_;
  const bool faulty_;
  std::uint64_t violations_ = 0;
  Violation violation_;
};

}  // namespace conclave
