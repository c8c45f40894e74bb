#include "simulator/run/judge/split_checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "core/text/join_text.hpp"
#include "simulator/run/judge/advisers.hpp"
#include "simulator/run/judge/case_counts.hpp"

namespace conclave {

namespace {

/// A text names this many parts, and counts the others.
constexpr std::size_t kPartsNamed = 4;

/// Returns the text that explains a result. If no work was counted, the checker's own text says nothing.
template <class Result>
auto& explaining_text(Result& result) {
  return result.unserved && !result.unserved->uncounted.empty() ? result.unserved->uncounted : result.verdict.detail;
}

struct PartVerdict {
  std::string name;
  PartResult result;
  bool required = false;  ///< If it is set and this part's verdict is vacuous, the whole check is vacuous.

  CheckFinding finding() const {
    const CheckFinding own = result.finding();
    return own == CheckFinding::sufficient && !required && result.verdict.judged == 0 ? CheckFinding::nothing : own;
  }
  CheckState state() const {
    if (finding() == CheckFinding::counterexample) return CheckState::violated;
    return finding() == CheckFinding::sufficient ? CheckState::holds : CheckState::vacuous;
  }
  /// An optional part without cases leaves the verdict to the others.
  bool matters() const {
    return required || state() != CheckState::vacuous || finding() == CheckFinding::service_stopped;
  }
};
using PartVerdicts = std::vector<const PartVerdict*>;

std::string listed_parts(std::span<const std::string> names) {
  const std::span<const std::string> named = names.first(std::min(names.size(), kPartsNamed));
  const std::string text = fmt::format("`{}`", join_text(std::vector(named.begin(), named.end()), "`, `"));
  return named.size() == names.size() ? text : fmt::format("{} and {} more", text, names.size() - named.size());
}

std::string labelled_text(const PartVerdict& part) {
  std::string_view text = explaining_text(part.result);
  if (text.starts_with(kVacuousPrefix)) text.remove_prefix(kVacuousPrefix.size());
  return fmt::format("`{}`: {}", part.name, text);
}

/// The result of the first part, with the names of all.
PartResult result_of_first(const PartVerdicts& parts) {
  std::vector<std::string> names;
  for (const PartVerdict* part : parts) names.push_back(part->name);
  const std::string others = names.size() > 1 ? "; likewise " + listed_parts(std::span(names).subspan(1)) : "";

  PartResult result = parts.front()->result;
  explaining_text(result) = labelled_text(*parts.front()) + others;
  result.verdict.values.emplace_back("instances", std::move(names));
  return result;
}

/// A part whose verdict has a subject has something to show, such as whom it convicts, so it comes first.
Verdict verdict_of_all(PartVerdicts parts) {
  std::stable_partition(parts.begin(), parts.end(),
                        [](const PartVerdict* part) { return !part->result.verdict.subject.events.empty(); });

  std::vector<std::string> texts;
  for (std::size_t i = 0; i < std::min(parts.size(), kPartsNamed); i++) texts.push_back(labelled_text(*parts[i]));
  if (parts.size() > kPartsNamed) texts.push_back(fmt::format("holds in {} more", parts.size() - kPartsNamed));

  Verdict verdict = parts.front()->result.verdict;
  verdict.detail = join_text(texts, " · ");
  if (verdict.subject.events.empty()) verdict.values.clear();
  return verdict;
}

/// Requires a part. Unless `named`, the result of the only part that matters stays as it is.
PartResult combined_result(const std::vector<PartVerdict>& parts, bool named) {
  CheckFinding worst = CheckFinding::sufficient;
  std::optional<std::uint64_t> judged;
  CaseCounts cases;
  for (const PartVerdict& part : parts) {
    const Verdict& verdict = part.result.verdict;
    if (part.matters()) worst = std::max(worst, part.finding());
    if (verdict.judged) judged = judged.value_or(0) + *verdict.judged;
    add_cases(cases, cases_of(verdict).value_or(CaseCounts()));
  }

  PartVerdicts deciding;
  for (const PartVerdict& part : parts)
    if (part.matters() && part.finding() == worst) deciding.push_back(&part);
  if (deciding.empty()) return std::ranges::min_element(parts, {}, &PartVerdict::finding)->result;

  PartResult result = !named && deciding.size() == 1      ? deciding.front()->result
                      : worst == CheckFinding::sufficient ? PartResult{verdict_of_all(deciding)}
                                                          : result_of_first(deciding);
  if (judged && deciding.front()->state() != CheckState::vacuous) {
    result.verdict.judged = judged;
    result.verdict.cases = cases;
  }
  return result;
}

}  // namespace

SplitChecker::SplitChecker(const CheckerCatalog::Chosen& check, const FamilyInstances& instances,
                           std::span<RunPart* const> parts, RunContexts& contexts)
    : name_(check.name),
      instances_(instances),
      is_own_check_(std::ranges::any_of(
          instances.all, [&](const FamilyInstance& instance) { return instance.own_checks.contains(check.name); })) {
  JointDemand& demand = contexts.add_demand();
  for (RunPart* part : parts) {
    const auto waits = applies_to(part->instance()) ? JointDemand::Waits::honoured : JointDemand::Waits::ignored;
    const RunFacts& facts = contexts.add(part->observer_facts().of(CheckerKind::kName, check.name), &demand, waits);
    part->add(*pieces_.emplace_back(Piece{part, check.make(facts)}).checker);
  }
}

bool SplitChecker::applies_to(const FamilyInstance* instance) const {
  return instance && (instance->own_checks.contains(name_) || (!is_own_check_ && !instance->only_own_checks));
}

PartResult SplitChecker::combine(const std::function<PartResult(Checker&, const Roster& part)>& conclude_part) {
  const bool several = instances_.has_several();
  const bool needs_faults = traits_of(CheckerKind::kName, name_).instance.examines_faults;

  std::vector<PartVerdict> instances;
  for (auto piece = pieces_.begin(); piece != pieces_.end();) {
    const FamilyInstance* instance = piece->part->instance();
    std::vector<PartVerdict> groups;
    for (; piece != pieces_.end() && (!several || piece->part->instance() == instance); ++piece)
      groups.push_back({piece->part->facts().roster.groups().front().name,
                        conclude_part(*piece->checker, piece->part->facts().roster)});
    if (!several) return combined_result(groups, false);

    PartVerdict own{instance ? instance->name : "other groups", combined_result(groups, false), applies_to(instance)};
    if (!own.required && own.state() == CheckState::holds && !own.result.verdict.judged) continue;
    if (instance && own.matters())
      verdicts_.push_back({own.name, own.state(), own.result.verdict.judged, explaining_text(own.result)});
    own.required = own.required && !(needs_faults && own.state() == CheckState::vacuous);
    instances.push_back(std::move(own));
  }
  return instances.empty() ? PartResult{{.detail = "it applies to no instance", .judged = 0}}
                           : combined_result(instances, true);
}

Advisories SplitChecker::advisories() const {
  using Sources = std::vector<std::pair<Advisory, std::vector<std::string>>>;
  Sources warnings, notes;
  for (const auto& [part, checker] : pieces_) {
    const Advisories own = advisories_of(*checker);
    for (const auto& [list, sources] : {std::pair(&own.warnings, &warnings), std::pair(&own.notes, &notes)})
      for (const Advisory& advisory : *list) {
        auto same = std::ranges::find(*sources, advisory.text, [](const auto& each) { return each.first.text; });
        if (same == sources->end()) same = sources->insert(same, {advisory, {}});
        if (instances_.has_several() && part->instance()) same->second.push_back(part->instance()->name);
      }
  }

  const auto labelled = [](Sources& sources) {
    std::vector<Advisory> all;
    for (auto& [advisory, names] : sources) {
      if (!names.empty()) {
        advisory.text = fmt::format("{}: {}", listed_parts(names), advisory.text);
        advisory.values.emplace_back("instances", std::move(names));
      }
      all.push_back(std::move(advisory));
    }
    return all;
  };
  return {labelled(warnings), labelled(notes)};
}

}  // namespace conclave
